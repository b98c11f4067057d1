// SPDX-License-Identifier: MPL-2.0
// The rule of a Traefik router, such as "Host(`a.example`) && PathPrefix(`/api`)". It is parsed to learn
// which hosts it can match, and written anew, so that Traefik reads the same rule as this code.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace core::ingress {

enum class Protocol : bool { http, tcp };

struct Rule {
  std::string text;             // in the syntax of Traefik 3
  std::set<std::string> hosts;  // the hosts that the rule names
  bool bounded = false;         // it matches no other host
  std::string path = {};        // a path that the rule names; only for display
  std::string fault = {};       // a value that Traefik would reject; the rule then matches all of its hosts
};

// Also reads the lists of Traefik 2, as in "Host(`a`, `b`)".
Result<Rule> parse_rule(std::string_view text, Protocol protocol);
// The matcher for one host, which may be a wildcard. REQUIRES: model::is_ingress_host(host).
std::string host_matcher(const std::string& host, Protocol protocol = Protocol::http);

}  // namespace core::ingress
