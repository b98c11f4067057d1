// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/identity_claims.h"

#include "core/model/access/workload.h"

#include <algorithm>

namespace core::server {
namespace {

const model::Task* task_of(const model::Allocation& alloc, const std::string& name) {
  const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
  if (group == nullptr) return nullptr;
  const auto found = std::find_if(group->tasks.begin(), group->tasks.end(),
                                  [&](const auto& task) { return task.name == name; });
  return found == group->tasks.end() ? nullptr : &*found;
}

Result<model::WorkloadIdentity> identity_of(const model::Task& task, const std::string& name,
                                            const IdentitySettings& settings) {
  for (auto& identity : model::identities_of(task))
    if (identity.name == name) return std::move(identity);
  if (name == model::kVaultIdentity && task.vault.given() && settings.for_vault) return *settings.for_vault;
  return Error{Errc::not_found, "identity not found"};
}

}  // namespace

Result<Claims> claims_of(const model::Allocation& alloc, const std::string& task_name,
                         const std::string& name, const IdentitySettings& settings,
                         const std::string& token_id, WallTime now) {
  const auto* task = task_of(alloc, task_name);
  if (task == nullptr) return Error{Errc::not_found, "task not found"};
  TRY(const auto identity, identity_of(*task, name, settings));
  TRY(const auto vault, model::vault_access(*task));
  const auto job = model::workload_of(alloc, task_name).job;
  const auto seconds = now.ns / 1'000'000'000;
  const auto expires = identity.ttl > Duration::zero() ? WallTime{now.ns + identity.ttl.count()} : WallTime{};
  json::Writer w;
  const auto text = [&](const char* key, std::string_view value) {
    if (value.empty()) return;
    w.key(key);
    w.string(value);
  };
  const auto number = [&](const char* key, std::int64_t value) {
    w.key(key);
    w.int64(value);
  };
  w.begin_object();
  text("iss", settings.issuer);
  text("sub",
       settings.region + ":" + alloc.ns + ":" + job + ":" + alloc.task_group + ":" + task_name + ":" + name);
  if (identity.audience.size() == 1) {
    text("aud", identity.audience.front());
  } else if (!identity.audience.empty()) {
    w.key("aud");
    w.begin_array();
    for (const auto& audience : identity.audience) w.string(audience);
    w.end_array();
  }
  number("iat", seconds);
  number("nbf", seconds);
  if (expires.set()) number("exp", expires.ns / 1'000'000'000);
  text("jti", token_id);
  text("nomad_namespace", alloc.ns);
  text("nomad_job_id", job);
  text("nomad_allocation_id", alloc.id.text);
  text("nomad_task", task_name);
  if (vault && name == model::kVaultIdentity) {
    text("vault_namespace", vault->ns);
    text("vault_role", vault->role);
  }
  w.end_object();
  return Claims{w.take(), expires};
}

}  // namespace core::server
