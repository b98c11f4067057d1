// SPDX-License-Identifier: MPL-2.0
// Parses Vault's answers for templates. No I/O.
#pragma once

#include <string>

#include "agent/client/templates/consul_answers.h"
#include "core/server/rpc/vault_grant.h"
#include "core/template/answers.h"

namespace agent::client {

// The secrets engine that contains a path. In KV version 2 the path has "data" or "metadata" after the
// engine's name, which templates leave out.
struct SecretStore {
  std::string name;  // "secret/"
  bool versioned = false;
};
core::Result<SecretStore> store_answer(const std::string& json);
std::string stored_at(const SecretStore& store, const std::string& path, bool list);

struct LeasedSecret {
  core::tmpl::Value value;
  core::tmpl::Lease lease;
  core::Duration again{};  // when to renew the lease or read the secret again; 0: it has no lease
};
core::Result<LeasedSecret> secret_answer(const std::string& json, core::WallTime now);
core::Result<core::tmpl::Value> list_answer(const std::string& json);
// What a lookup says of a token.
core::Result<core::server::VaultGrant> known_token(std::string token, const std::string& json);

}  // namespace agent::client
