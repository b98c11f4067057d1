// SPDX-License-Identifier: MPL-2.0
// How a task proves its identity to other services: JWTs that the servers sign for it, and the Vault token
// that it gets in exchange for one. JSON is the API's form.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/model/job/keywords.h"

namespace core::model {

inline constexpr std::string_view kDefaultIdentity = "default", kVaultIdentity = "vault_default";
inline constexpr std::string_view kOwnAudience = "nomadproject.io";  // the default identity's audience

struct WorkloadIdentity {
  std::string name{kDefaultIdentity};
  std::vector<std::string> audience;
  Keyword<ChangeMode> change_mode;  // empty: the task is not notified of a new token
  std::string change_signal;
  bool env = false, file = false;
  std::string file_path;  // in the task's directory; "": secrets/nomad_token, secrets/nomad_NAME.jwt
  Duration ttl{};         // 0: it never expires
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &WorkloadIdentity::name);
    visit("Audience", &WorkloadIdentity::audience);
    visit("ChangeMode", &WorkloadIdentity::change_mode);
    visit("ChangeSignal", &WorkloadIdentity::change_signal);
    visit("Env", &WorkloadIdentity::env);
    visit("File", &WorkloadIdentity::file);
    visit("Filepath", &WorkloadIdentity::file_path);
    visit("TTL", &WorkloadIdentity::ttl);
  }
  friend bool operator==(const WorkloadIdentity& a, const WorkloadIdentity& b) { return same_fields(a, b); }
  // "NOMAD_TOKEN", "NOMAD_TOKEN_web".
  std::string variable() const;
  // In the task's directory.
  std::string path() const;
  // Whether the token is passed to the task.
  bool is_delivered() const { return env || file; }
};

struct VaultAccess {
  std::vector<std::string> policies;
  std::string ns, role, cluster = "default";
  bool env = true, disable_file = false, allow_token_expiration = false;
  Keyword<ChangeMode> change_mode = ChangeMode::restart;
  std::string change_signal = "SIGHUP";
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Policies", &VaultAccess::policies);
    visit("Namespace", &VaultAccess::ns);
    visit("Role", &VaultAccess::role);
    visit("Cluster", &VaultAccess::cluster);
    visit("Env", &VaultAccess::env);
    visit("DisableFile", &VaultAccess::disable_file);
    visit("AllowTokenExpiration", &VaultAccess::allow_token_expiration);
    visit("ChangeMode", &VaultAccess::change_mode);
    visit("ChangeSignal", &VaultAccess::change_signal);
  }
};

struct Task;
// The task's `vault` block; nullopt if it has none.
Result<std::optional<VaultAccess>> vault_access(const Task& task);
// All identities of the task, the default one first.
std::vector<WorkloadIdentity> identities_of(const Task& task);

}  // namespace core::model
