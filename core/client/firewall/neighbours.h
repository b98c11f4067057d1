// SPDX-License-Identifier: MPL-2.0
// Rules in the chains of other firewalls. A packet must pass every table, so an accept in ours does not help
// where firewalld, ufw, Docker or the operator refuses what no rule allows.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/client/firewall/cluster_part.h"

namespace core::client::firewall {

// What other firewalls must let through.
struct Passage {
  bool bridge = false;                      // published ports, and connections that endpoints open
  std::string dns_address = {};             // port 53 of this address of the node; empty: none
  std::vector<Endpoint> taken_over = {};    // our table serves these, so the rules of their plugins can go
  std::optional<ClusterSite> cluster = {};  // all that crosses its devices; our own table filters that
  std::uint16_t tunnel_port = 0;            // UDP; 0: none
  bool empty() const { return !bridge && dns_address.empty() && !cluster && tunnel_port == 0; }
  friend bool operator==(const Passage&, const Passage&) = default;
};

// A filter chain of nftables at the input or forward hook that is neither ours nor iptables'.
struct ForeignChain {
  struct Rule {
    std::uint64_t handle = 0;
    std::string comment;
  };
  std::string family, table, name;            // family: "inet", "ip" or "ip6"
  bool forward = false;                       // else input
  bool drops = false;                         // by its policy
  std::optional<std::uint64_t> refusal = {};  // the handle of its first rule that refuses every packet
  bool locked = false;                        // only the program that made the table can change it
  bool names_bridge = false;                  // some rule of its table does
  std::vector<Rule> commented = {};
  std::uint64_t digest = 0;  // of a locked table; changes with its rules
};

// The nft commands that add the missing rules, and delete those that are no longer wanted. Empty: none.
std::string nft_openings(const Settings& settings, const Passage& passage,
                         const std::vector<ForeignChain>& chains);
// Whether firewalld has locked its table, as it does from version 2.2 on, and has the bridge in no zone.
bool needs_firewalld_zone(const Passage& passage, const std::vector<ForeignChain>& chains);
// The digest of firewalld's table, if that is locked.
std::optional<std::uint64_t> locked_firewalld(const std::vector<ForeignChain>& chains);

// The input for `iptables-restore --noflush` that mends what `iptables -S` lists for the table filter or nat.
// Empty: nothing is to do.
std::string iptables_filter_changes(const Settings& settings, const Passage& passage, Family family,
                                    std::string_view listing);
std::string iptables_nat_changes(const Settings& settings, const Passage& passage, Family family,
                                 std::string_view listing);

}  // namespace core::client::firewall
