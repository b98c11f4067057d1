// SPDX-License-Identifier: MPL-2.0
// Vault's answers about tokens.
#pragma once

#include <string>
#include <string_view>

#include "core/base/fields.h"

namespace core::vault {

// A grant is also the answer of the RPC Node.DeriveVaultToken.
struct Grant {
  std::string token;
  Duration lease{};  // zero: the token does not expire
  bool renewable = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Token", &Grant::token);
    visit("Lease", &Grant::lease);
    visit("Renewable", &Grant::renewable);
  }
};
// Parses the answer to a login, a renewal or the creation of a token.
Result<Grant> parse_grant(std::string_view json);

struct TokenLookup {
  Duration left{}, first_lease{};  // both zero: the token does not expire
  bool renewable = false;
};
// Parses the answer to auth/token/lookup-self.
Result<TokenLookup> parse_lookup(std::string_view json);

}  // namespace core::vault
