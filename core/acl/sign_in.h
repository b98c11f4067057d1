// SPDX-License-Identifier: MPL-2.0
// The rights of a user who signs in: claims of the provider get the names that the auth method gives them,
// and binding rules turn them into roles and policies.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/access/auth_method.h"

namespace core::acl {

// The values that selectors and names in binding rules can use.
struct Claims {
  std::map<std::string, std::string> value;
  std::map<std::string, std::vector<std::string>> list;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("value", &Claims::value);
    visit("list", &Claims::list);
  }
};

// The claim of exactly this name, or at this path: "/address/country". Null counts as missing.
std::optional<json::Value> claim_of(json::Value claims, std::string_view name);
// The name by which the history calls the user: the first of the usual claims that the provider has made.
std::string user_name(json::Value claims);

// Claims that the token lacks are left out. Errc::denied: a claim is of a type that its mapping cannot use.
Result<Claims> mapped(const model::AuthConfig& config, json::Value claims);

// The names of what the rules give.
struct Bindings {
  bool manages = false;  // a management token, which needs nothing else
  std::set<std::string> policies, roles;
};
// `rules` are those of the method. A rule whose selector, or whose name, needs a claim that is missing gives
// nothing.
Bindings bind(const std::vector<model::BindingRule>& rules, const Claims& claims);

// The name of the token, by the method's format.
std::string token_name(const model::AuthMethod& method, const Claims& claims);

}  // namespace core::acl
