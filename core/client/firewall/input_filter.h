// SPDX-License-Identifier: MPL-2.0
// Works out from the listings of the host's firewall whether a visitor can open a TCP connection over IPv4.
// A condition that is not understood may hold or not, so a port is called closed only if that is certain.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace core::client::firewall {

// The rules, as they bear on the first packet to one port.
struct InputFilter {
  enum class Match : std::uint8_t { no, maybe, yes };  // of several conditions, the least counts
  enum class Verdict : std::uint8_t { none, accept, refuse, leave, jump, go_to };
  struct Rule {
    Match match = Match::yes;
    Verdict verdict = Verdict::none;
    std::string target = {};
  };
  std::map<std::string, std::vector<Rule>> chains;
  std::map<std::string, bool> hooked;  // the chains that a packet must pass, and whether their policy accepts

  static Match negated(Match match) {
    return match == Match::no ? Match::yes : match == Match::yes ? Match::no : match;
  }
  // No visitor comes from loopback or from the devices of tasks.
  static Match from_device(std::string_view name);
};
InputFilter nft_input_filter(std::string_view listing, std::int64_t port);
InputFilter iptables_input_filter(std::string_view listing, std::int64_t port);

struct FilterListings {
  std::string nft = {};                    // of `nft -j list ruleset`
  std::vector<std::string> iptables = {};  // of `iptables -S`, for each implementation
};
// The ports that are closed to everybody, each with the chain that closes it. None if one of the ports is
// open to some sources only: a CDN may need just that one.
std::map<std::int64_t, std::string> closed_ports(const FilterListings& listings,
                                                 const std::set<std::int64_t>& ports);

}  // namespace core::client::firewall
