// SPDX-License-Identifier: MPL-2.0
// Verifies tokens (JWT) of other systems: who signed them, when, where and for whom they are valid.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/access/auth_method.h"
#include "net/tls/public_key.h"

namespace agent::sign_in {

struct SigningKey {
  std::string id;  // empty: any token may be signed with it
  net::tls::PublicKey key;
};
using SigningKeys = std::vector<SigningKey>;

// From a JSON Web Key Set (RFC 7517), without keys for other purposes and of unknown types. Errc::invalid if
// there are none.
core::Result<SigningKeys> keys_in(std::string_view key_set);

struct Demands {
  std::vector<std::string> algorithms;                   // empty: RS256
  std::vector<std::string> issuers = {};                 // empty: any
  std::vector<std::vector<std::string>> audiences = {};  // the token must be for one of each
  std::string nonce = {};                                // empty: any
  core::Duration expiration_leeway{}, not_before_leeway{}, clock_skew{};
  bool id_token = false;  // of OpenID Connect, which must have `exp` and `sub`
};
// Those of the method, which hold for tokens of both types.
Demands demands_of(const core::model::AuthConfig& config);

// Whether one of the keys may be the one with which the token is signed. True for what is no token.
bool has_signer(std::string_view token, const SigningKeys& keys);
// A name that an object in `claims` has twice, at any depth. Parsers differ in which of the two they take.
std::optional<std::string> repeated_name(core::json::Value claims);
// The claims, as JSON. Errc::denied says in one sentence why the token is not accepted.
core::Result<std::string> verified_claims(std::string_view token, const SigningKeys& keys,
                                          const Demands& demands, core::WallTime now);

}  // namespace agent::sign_in
