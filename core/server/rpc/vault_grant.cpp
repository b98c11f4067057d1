// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/vault_grant.h"

namespace core::server {
namespace {

struct VaultAuth {
  std::string token;
  std::int64_t lease_seconds = 0;
  bool renewable = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("client_token", &VaultAuth::token);
    visit("lease_duration", &VaultAuth::lease_seconds);
    visit("renewable", &VaultAuth::renewable);
  }
};
struct AuthAnswer {
  VaultAuth auth;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("auth", &AuthAnswer::auth);
  }
};

}  // namespace

Result<VaultGrant> vault_grant(std::string_view answer) {
  const auto read = from_json<AuthAnswer>(answer);
  // The parser's error may quote the answer, which holds a secret, so it is not passed on.
  if (!read.ok() || read->auth.token.empty())
    return Error{Errc::unavailable, "Vault: the answer has no token"};
  return VaultGrant{.token = read->auth.token,
                    .lease = std::chrono::seconds(read->auth.lease_seconds),
                    .renewable = read->auth.renewable};
}

}  // namespace core::server
