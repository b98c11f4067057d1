// SPDX-License-Identifier: MPL-2.0
#include "core/vault/token.h"

namespace core::vault {
namespace {

struct AuthMembers {
  std::string token;
  std::int64_t lease_seconds = 0;
  bool renewable = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("client_token", &AuthMembers::token);
    visit("lease_duration", &AuthMembers::lease_seconds);
    visit("renewable", &AuthMembers::renewable);
  }
};
struct AuthBody {
  AuthMembers auth;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("auth", &AuthBody::auth);
  }
};

struct LookupMembers {
  std::int64_t ttl = 0, creation_ttl = 0;
  bool renewable = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ttl", &LookupMembers::ttl);
    visit("creation_ttl", &LookupMembers::creation_ttl);
    visit("renewable", &LookupMembers::renewable);
  }
};
struct LookupBody {
  LookupMembers data;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("data", &LookupBody::data);
  }
};

}  // namespace

// The parser's error may quote the answer, which holds a secret, so it is not passed on.
Result<Grant> parse_grant(std::string_view json) {
  const auto body = from_json<AuthBody>(json);
  if (!body.ok() || body->auth.token.empty())
    return Error{Errc::unavailable, "Vault: the answer has no token"};
  return Grant{.token = body->auth.token,
               .lease = std::chrono::seconds(body->auth.lease_seconds),
               .renewable = body->auth.renewable};
}

Result<TokenLookup> parse_lookup(std::string_view json) {
  const auto body = from_json<LookupBody>(json);
  if (!body.ok()) return Error{Errc::unavailable, "Vault: cannot parse the answer to a token lookup"};
  return TokenLookup{.left = std::chrono::seconds(body->data.ttl),
                     .first_lease = std::chrono::seconds(std::max(body->data.creation_ttl, body->data.ttl)),
                     .renewable = body->data.renewable};
}

}  // namespace core::vault
