// SPDX-License-Identifier: MPL-2.0
// Vault tokens for tasks, which servers create with their own Vault token: for clusters whose Vault does not
// accept workload identities.
#pragma once

#include <string>

#include "core/base/fields.h"

namespace core::server {

struct DeriveVaultToken {
  static constexpr const char* kName = "Node.DeriveVaultToken";
  NodeId node;
  std::string secret_id;
  AllocId alloc;
  std::string task;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &DeriveVaultToken::node);
    visit("SecretID", &DeriveVaultToken::secret_id);
    visit("AllocID", &DeriveVaultToken::alloc);
    visit("Task", &DeriveVaultToken::task);
  }
};
struct VaultGrant {
  std::string token;
  Duration lease{};
  bool renewable = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Token", &VaultGrant::token);
    visit("Lease", &VaultGrant::lease);
    visit("Renewable", &VaultGrant::renewable);
  }
};
// Reads Vault's answer to a login or to a request for a token (its member "auth").
Result<VaultGrant> vault_grant(std::string_view answer);

}  // namespace core::server
