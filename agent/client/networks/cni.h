// SPDX-License-Identifier: MPL-2.0
// Runs the plugins of a CNI network list as version 0.4.0 of the specification requires: in order to add a
// network, in reverse order to remove it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "agent/client/networks/cni_list.h"
#include "core/base/fields.h"
#include "core/client/firewall/rules.h"

namespace agent::client {

using core::client::firewall::PortMapping;

// Which network namespace is connected, and its parameters.
struct Attachment {
  std::string id;          // allocation id
  std::string name_space;  // path of the namespace's file
  std::vector<PortMapping> ports;
  std::map<std::string, std::string> args;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Attachment::id);
    visit("NameSpace", &Attachment::name_space);
    visit("Ports", &Attachment::ports);
    visit("Args", &Attachment::args);
  }
};

// The part of the plugins' result that tasks need.
struct CniAddress {
  std::string interface, gateway;
  std::string ip, ipv6;                    // `ip` is the IPv6 address too if there is no other
  std::vector<std::string> dns, searches;  // DNS servers and search domains
};
core::Result<CniAddress> address_of(const core::json::Raw& result);

// Whether a plugin of the list publishes ports on the node.
bool publishes_ports(const CniList& list);

class Cni {
 public:
  // `paths`: directories with plugins, in search order.
  explicit Cni(std::vector<std::string> paths) : paths_(std::move(paths)) {}

  bool has(const std::string& plugin) const { return !find(plugin).empty(); }
  // For example "1.1.1"; empty if the plugin does not report one.
  std::string version_of(const std::string& plugin) const;
  // Returns the result of the last plugin. `result`: what the first one is given as that of its predecessor.
  core::Result<core::json::Raw> add(const CniList& list, const Attachment& who,
                                    core::json::Raw result = {}) const;
  // No error if parts are removed already. `result`: the result of add(), if it succeeded.
  core::Status remove(const CniList& list, const Attachment& who, const core::json::Raw& result) const;

 private:
  std::string find(const std::string& plugin) const;
  core::Result<std::string> call(const char* command, const CniList& list, const CniPlugin& plugin,
                                 const Attachment& who, const core::json::Raw& before) const;

  std::vector<std::string> paths_;
};

}  // namespace agent::client
