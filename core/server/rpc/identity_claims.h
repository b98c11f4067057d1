// SPDX-License-Identifier: MPL-2.0
// The claims in a task's identity token. Anyone may read them, and verify them with the region's public keys.
#pragma once

#include <string>
#include <vector>

#include "core/model/alloc/alloc.h"
#include "core/model/job/identity.h"
#include "core/model/node/node.h"

namespace core::server {

struct IdentitySettings {
  std::string region, issuer;                        // issuer empty: the token names none
  std::optional<model::WorkloadIdentity> for_vault;  // the identity with which tasks log in to Vault
  std::map<std::string, std::string> extra_vault_claims = {};  // their values may have ${job.id} and the like
  std::optional<model::WorkloadIdentity> for_consul_tasks = {}, for_consul_services = {};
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
// Errors in Nomad's words: "task not found", "identity not found". `token_id` is random. `task` is
// empty for a service of the group.
Result<Claims> claims_of(const model::Allocation& alloc, const std::string& task, const std::string& identity,
                         const IdentitySettings& settings, const std::string& token_id, WallTime now,
                         const model::Node& node = {});

}  // namespace core::server
