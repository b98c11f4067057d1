// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/identity_claims.h"

#include "core/model/access/workload.h"
#include "core/model/job/connect/consul_identity.h"
#include "core/model/job/service.h"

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

using TextMap = std::map<std::string, std::string>;

// Interpolates in one pass: a job's id may itself look like ${job.namespace}.
TextMap interpolated(TextMap claims, const TextMap& values) {
  for (auto& [name, text] : claims)
    for (auto at = text.find("${"); at != std::string::npos; at = text.find("${", at)) {
      const auto found = values.find(text.substr(at, text.find('}', at) + 1 - at));
      if (found != values.end()) text.replace(at, found->first.size(), found->second);
      at += found != values.end() ? found->second.size() : 2;
    }
  return claims;
}

Result<model::WorkloadIdentity> identity_of(const model::Task& task, const std::string& name,
                                            const IdentitySettings& settings) {
  for (auto& identity : model::identities_of(task))
    if (identity.name == name) return std::move(identity);
  if (name == model::kVaultIdentity && task.vault.given() && settings.for_vault) return *settings.for_vault;
  if (name == model::kConsulIdentity && settings.for_consul_tasks) return *settings.for_consul_tasks;
  return Error{Errc::not_found, "identity not found"};
}

struct ServiceIdentity {
  std::string service;
  model::WorkloadIdentity identity;
};

// Unset if the task, or the group, has no such service in Consul, or the service has no identity. Only the
// node knows what a name with ${...} becomes, and the job's author may choose any name anyway.
std::optional<ServiceIdentity> service_identity(const std::vector<model::Service>& services,
                                                std::string_view name, const IdentitySettings& settings) {
  if (!name.starts_with(model::kServiceIdentityPrefix)) return std::nullopt;
  name.remove_prefix(model::kServiceIdentityPrefix.size());
  const model::Service* best = nullptr;
  for (const auto& service : services) {
    if (service.provider == model::kNative) continue;
    const bool may_become = best == nullptr && service.name.find("${") != std::string::npos;
    if (service.name == name || may_become) best = &service;
  }
  if (best == nullptr) return std::nullopt;
  const auto& identity = best->identity ? best->identity : settings.for_consul_services;
  if (!identity) return std::nullopt;
  return ServiceIdentity{std::string(name), *identity};
}

std::string consul_namespace(const model::TaskGroup& group, const model::Task* task) {
  const auto& block = task != nullptr && task->consul.given() ? task->consul : group.consul;
  const auto members = from_json<std::map<std::string, std::string>>(block.text);
  return members.ok() && members->contains("Namespace") ? members->at("Namespace") : "";
}

}  // namespace

Result<Claims> claims_of(const model::Allocation& alloc, const std::string& task_name,
                         const std::string& name, const IdentitySettings& settings,
                         const std::string& token_id, WallTime now, const model::Node& node) {
  const auto* task = task_of(alloc, task_name);
  const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
  const auto of_service = group == nullptr
                              ? std::nullopt
                              : service_identity(task ? task->services : group->services, name, settings);
  if (task == nullptr && (!of_service || !task_name.empty())) return Error{Errc::not_found, "task not found"};
  const auto service = of_service ? of_service->service : "";
  TRY(const auto identity, of_service ? of_service->identity : identity_of(*task, name, settings));
  std::optional<model::VaultAccess> vault;
  if (service.empty()) {
    TRY(vault, model::vault_access(*task));
  }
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
  text("sub", settings.region + ":" + alloc.ns + ":" + job + ":" + alloc.task_group + ":" +
                  (service.empty() ? task_name : service) + ":" + name);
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
  service.empty() ? text("nomad_task", task_name) : text("nomad_service", service);
  if (of_service || name == model::kConsulIdentity) text("consul_namespace", consul_namespace(*group, task));
  if (vault && name == model::kVaultIdentity) {
    text("vault_namespace", vault->ns);
    text("vault_role", vault->role);
    if (!settings.extra_vault_claims.empty()) {
      w.key("extra_claims");
      encode(w, interpolated(
                    settings.extra_vault_claims,
                    {{"${job.region}", settings.region},
                     {"${job.namespace}", alloc.ns},
                     {"${job.id}", job},
                     {"${job.node_pool}", alloc.job->node_pool.empty() ? "default" : alloc.job->node_pool},
                     {"${group.name}", alloc.task_group},
                     {"${alloc.id}", alloc.id.text},
                     {"${task.name}", task_name},
                     {"${node.id}", node.id.text},
                     {"${node.datacenter}", node.datacenter},
                     {"${node.pool}", node.node_pool},
                     {"${node.class}", node.node_class},
                     {"${vault.cluster}", vault->cluster},
                     {"${vault.namespace}", vault->ns},
                     {"${vault.role}", vault->role}}));
    }
  }
  w.end_object();
  return Claims{w.take(), expires};
}

}  // namespace core::server
