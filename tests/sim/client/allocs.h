// SPDX-License-Identifier: MPL-2.0
// The allocations of a history: batch work with a time limit, and services in a deployment. Services may be
// containers, and have tokens, templates, registrations, a network, a volume and migrated data.
#pragma once

#include "core/base/rng.h"
#include "core/model/alloc/alloc.h"

namespace sim::client {

// Every group has this task, and some have a prestart task, a sidecar or a poststop task beside it.
inline constexpr const char* kMain = "main";
inline constexpr std::chrono::milliseconds kKillTimeout{500};

// Files of a service's main task, if it has the template or token.
inline constexpr const char* kKeyFile = "local/key";
inline constexpr const char* kPasswordFile = "secrets/password";
inline constexpr const char* kTokenFile = "secrets/vault_token";
inline constexpr const char* kIdentityFile = "secrets/nomad_token";
inline constexpr const char* kConsulTokenFile = "secrets/consul_token";
// A control file with the revision that the task has mounted.
inline constexpr const char* kMountedFile = "mounted";
inline constexpr std::chrono::seconds kIdentityTtl{30};
// The option "auth" of a task whose login comes from Vault.
inline constexpr const char* kSecretLogin = "${secret.login.password}";

core::model::Allocation draw_alloc(std::size_t number, core::WallTime now, core::Rng& rng);
// A service of processes that needs no neighbour. Every second has stop_on_client_after.
core::model::Allocation draw_plain_service(std::size_t number, core::WallTime now, core::Rng& rng);
// The job with another image, which may be mistyped. REQUIRES: its main task is a container.
core::model::Job draw_next_version(const core::model::Allocation& alloc, core::Rng& rng);
// Gives the main task a mounted attachment, or gives that a revision in place.
void edit_mount(core::model::Allocation& alloc);
// Empty if the main task mounts no attachment.
std::string mounted_revision(const core::model::Allocation& alloc);
inline const core::model::TaskGroup& group_of(const core::model::Allocation& alloc) {
  return alloc.job->groups.front();
}
inline std::int64_t port_of(const core::model::Allocation& alloc) {
  return alloc.shared->networks.front().reserved_ports.front().value;
}

bool is_container(const core::model::Allocation& alloc, const std::string& task);
// The value of "image" or "auth"; empty if the task has none.
std::string option_of(const core::model::Task& task, const char* name);
inline bool has_consul_identities(const core::model::Allocation& alloc) {
  return alloc.create_index.value % 3 != 0;
}
inline bool uses_vault(const core::model::Task& task) { return task.vault.given(); }
// Its volume is never free, so it never starts.
bool waits_for_ever(const core::model::Allocation& alloc);

// Whether the task's process ends only by a fault or a signal.
bool runs_for_ever(const core::model::Allocation& alloc, const std::string& task);

}  // namespace sim::client
