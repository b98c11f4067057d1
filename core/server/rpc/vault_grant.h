// SPDX-License-Identifier: MPL-2.0
// Vault tokens for tasks, which servers create with their own Vault token: for clusters whose Vault does not
// accept workload identities.
#pragma once

#include <string>

#include "core/base/fields.h"
#include "core/model/caller.h"
#include "core/vault/token.h"

namespace core::server {

// Answered by vault::Grant.
struct DeriveVaultToken {
  static constexpr const char* kName = "Node.DeriveVaultToken";
  static constexpr std::uint16_t kMethod = 76;
  static constexpr auto kCaller = model::Caller::node;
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

}  // namespace core::server
