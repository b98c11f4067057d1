// SPDX-License-Identifier: MPL-2.0
// The rules that a node's networks need, and their text as one nftables table. Names and addresses are
// written into that text as they are, so the caller has checked them.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"

namespace core::client::firewall {

enum class Family : std::uint8_t { ipv4, ipv6 };
inline constexpr std::array kFamilies{Family::ipv4, Family::ipv6};
inline Family family_of(const std::string& ip) {
  return ip.find(':') == std::string::npos ? Family::ipv4 : Family::ipv6;
}

template <class T>
struct ByFamily {
  T ipv4 = {}, ipv6 = {};
  T& operator[](Family family) { return family == Family::ipv4 ? ipv4 : ipv6; }
  const T& operator[](Family family) const { return family == Family::ipv4 ? ipv4 : ipv6; }
  friend bool operator==(const ByFamily&, const ByFamily&) = default;
};

// The names of the fields are those of CNI's port mappings.
struct PortMapping {
  std::int64_t host = 0, inside = 0;
  std::string protocol;    // "tcp" or "udp"
  std::string ip;          // address of the host; empty: all
  std::int64_t count = 1;  // of consecutive ports
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("hostPort", &PortMapping::host);
    visit("containerPort", &PortMapping::inside);
    visit("protocol", &PortMapping::protocol);
    visit("hostIP", &PortMapping::ip);
    visit("count", &PortMapping::count);
  }
  friend bool operator==(const PortMapping&, const PortMapping&) = default;
};
// Whether some packet is meant for both.
bool overlap(const PortMapping& a, const PortMapping& b);

// The addresses of resolvers that serve only the node and its tasks: the agent's, and the two of
// systemd-resolved. They keep their port when a task publishes it on all addresses.
inline constexpr std::int64_t kDnsPort = 53;
inline constexpr std::array kLocalResolvers{"169.254.53.53", "127.0.0.53", "127.0.0.54"};
inline bool spares_local_resolvers(const PortMapping& port) {
  return port.ip.empty() && port.host <= kDnsPort && kDnsPort < port.host + port.count;
}

// The network namespace of a group or of a container.
struct Endpoint {
  enum class Origin : std::uint8_t {
    bridge,
    inherited,   // on the bridge, with rules that the CNI plugins of release 0.3 made
    plugins,     // in a network of the operator, whose plugins publish its ports
    cluster,     // cluster_part.h
    closed_host  // no namespace: ports of the node that only the node itself reaches
  };
  std::string id;
  Origin origin = Origin::bridge;
  ByFamily<std::string> address = {};
  std::vector<PortMapping> ports = {};
  bool closed = false;  // only the node itself reaches it
  bool on_bridge() const { return origin == Origin::bridge || origin == Origin::inherited; }
  bool needs_table() const { return origin != Origin::plugins; }
  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

struct Settings {
  std::string bridge = "nomad";
  ByFamily<std::string> subnet = {"172.26.64.0/20", ""};  // empty: the bridge lacks that family
  bool direct_routing = false;              // other machines may reach every port of an endpoint
  std::vector<PortMapping> own_ports = {};  // the agent's; never forwarded
  std::string table = "nomad";
  std::string former_table = {};  // another name that this agent may have used; that table is removed
  bool secondary = false;         // another agent of this host has the usual table
  friend bool operator==(const Settings&, const Settings&) = default;
};

// The interface group of our devices. The rules of one agent do not stop the traffic of another's bridge.
inline constexpr std::uint32_t kInterfaceGroup = 4646;
// Set on a packet that a rule of the operator in the iptables chain NOMAD-ADMIN has accepted.
inline constexpr std::uint32_t kAdmittedMark = 0x1000;

// By the name of a set or a map, then by key. The values of a set are empty.
using Elements = std::map<std::string, std::map<std::string, std::string>>;
struct ClusterPart;

struct Table {
  std::string script;     // for `nft -f`; replaces the table in one transaction, with empty sets
  std::size_t rules = 0;  // in all its chains
  std::shared_ptr<const ClusterPart> cluster = {};
  std::string held_script = {};  // likewise for held_table(); empty if none is needed
  friend bool operator==(const Table&, const Table&) = default;
};
// `endpoints`: newest first, because the first one gets a port that two have. `guarded`: forwarding is on
// only for the sake of tasks, so the node must not route between its other networks.
Table table_of(const Settings& settings, const std::vector<Endpoint>& endpoints, ByFamily<bool> guarded,
               const std::shared_ptr<const ClusterPart>& cluster = {});
// The script that removes the table.
Table no_table(const Settings& settings);
// The commands that turn `before` into `now`: only changes of elements, if that is possible. `before` is null
// if the kernel may have anything. Empty: nothing is to do.
std::string table_changes(const Settings& settings, const Table* before, const Table& now);

// A copy of the table that only its maker can change, and that ends with its maker. So `nft flush ruleset`
// neither opens the cluster network nor interrupts a connection, until the table is restored.
std::string held_table(const Settings& settings);
std::string held_table_changes(const Settings& settings, const Table* before, const Table& now);

// `hook` is empty for a chain to which others jump.
std::string chain_text(std::string_view name, std::string_view hook, const std::vector<std::string>& rules);

}  // namespace core::client::firewall
