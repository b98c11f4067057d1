// SPDX-License-Identifier: MPL-2.0
// The claims in a task's identity token. Anyone may read them, and verify them with the region's public keys.
#pragma once

#include <string>
#include <vector>

#include "core/model/alloc/alloc.h"
#include "core/model/job/identity.h"

namespace core::server {

struct IdentitySettings {
  std::string region, issuer;                        // issuer empty: the token names none
  std::optional<model::WorkloadIdentity> for_vault;  // the identity with which tasks log in to Vault
};
struct Claims {
  std::string json;
  WallTime expires;  // 0: never
};
// The claims that the cluster itself reads when a task presents its token.
struct TaskClaims {
  std::string audience, task;
  AllocId alloc;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("aud", &TaskClaims::audience);
    visit("nomad_task", &TaskClaims::task);
    visit("nomad_allocation_id", &TaskClaims::alloc);
  }
};
// Errors in Nomad's words: "task not found", "identity not found". `token_id` is random.
Result<Claims> claims_of(const model::Allocation& alloc, const std::string& task, const std::string& identity,
                         const IdentitySettings& settings, const std::string& token_id, WallTime now);

}  // namespace core::server
