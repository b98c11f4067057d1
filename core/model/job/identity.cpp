// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/identity.h"

#include "core/model/job/task.h"

namespace core::model {

std::string WorkloadIdentity::variable() const {
  return name == kDefaultIdentity ? "NOMAD_TOKEN" : "NOMAD_TOKEN_" + name;
}

std::string WorkloadIdentity::path() const {
  if (!file_path.empty()) return file_path;
  return name == kDefaultIdentity ? "secrets/nomad_token" : "secrets/nomad_" + name + ".jwt";
}

Result<std::optional<VaultAccess>> vault_access(const Task& task) {
  if (!task.vault.given()) return std::optional<VaultAccess>();
  TRY(auto access, task.vault.decoded());
  if (access.change_mode.empty()) access.change_mode = ChangeMode::restart;
  if (access.cluster.empty()) access.cluster = "default";
  return std::optional(std::move(access));
}

std::vector<WorkloadIdentity> identities_of(const Task& task) {
  std::vector<WorkloadIdentity> out{task.identity.value_or(WorkloadIdentity{})};
  out.front().audience = {std::string(kOwnAudience)};
  for (const auto& identity : task.identities) {
    if (identity.name == kDefaultIdentity)
      out.front() = identity, out.front().audience = {std::string(kOwnAudience)};
    else
      out.push_back(identity);
  }
  return out;
}

}  // namespace core::model
