// SPDX-License-Identifier: MPL-2.0
#include "core/sched/reconcile/changes.h"

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "core/model/job/connect/connect.h"
#include "core/model/job/connect/consul_identity.h"
#include "core/model/job/derived/revisions.h"
#include "core/model/job/derived/spelling.h"

namespace core::sched {
namespace {

using model::kReplacesTask;
using model::NetworkResource;
using model::Task;
using model::TaskGroup;

using Meta = std::map<std::string, std::string>;

// The most specific value wins.
Meta combined_meta(const model::Job& job, const TaskGroup& group, const Task& task) {
  auto meta = task.meta;
  meta.insert(group.meta.begin(), group.meta.end());
  meta.insert(job.meta.begin(), job.meta.end());
  return meta;
}

// Ports as the job asks for them: dynamic ones without the number that was allocated.
auto asked_ports(const NetworkResource& network) {
  std::vector<std::tuple<std::string, std::int64_t, std::int64_t, std::string, std::string, std::int64_t,
                         bool, std::string>>
      out;
  for (const auto& port : network.reserved_ports)
    out.emplace_back(port.label, port.value, port.to, port.host_network, port.protocol.text(), port.size(),
                     port.publish, port.host_ip);
  for (const auto& port : network.dynamic_ports)
    out.emplace_back(port.label, -1, port.to, port.host_network, port.protocol.text(), port.size(),
                     port.publish, port.host_ip);
  std::sort(out.begin(), out.end());
  return out;
}

bool same_networks(const std::vector<NetworkResource>& a, const std::vector<NetworkResource>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const auto& x, const auto& y) {
    return same_marked(x, y, kReplacesTask) && asked_ports(x) == asked_ports(y);
  });
}

bool same_resources(const model::Resources& a, const model::Resources& b) {
  return same_marked(a, b, kReplacesTask) && same_networks(a.networks, b.networks);
}

bool discards_logs(const Task& task) { return task.log_config && task.log_config->disabled.value_or(false); }

// A gateway reads its settings when it starts, and a transparent proxy's rules come with the group's network.
std::vector<std::string> fixed_mesh_settings(const TaskGroup& group) {
  std::vector<std::string> out;
  for (const auto& service : group.services) {
    if (const auto gateway = model::gateway_of(service)) out.push_back(to_json(*gateway));
    if (const auto sidecar = model::sidecar_of(service); sidecar && sidecar->proxy.transparent)
      out.push_back(to_json(*sidecar->proxy.transparent));
  }
  return out;
}

Task as_created(Task task) {
  task.attachments = model::attachments_as_created(task);
  return task;
}

bool same_task(const Task& a, const Task& b) {
  const bool same = a.attachments == b.attachments ? same_marked(a, b, kReplacesTask)
                                                   : same_marked(as_created(a), as_created(b), kReplacesTask);
  return same && discards_logs(a) == discards_logs(b) &&
         same_resources(a.resources.value_or(model::Resources{}), b.resources.value_or(model::Resources{}));
}

bool same_group(const TaskGroup& a, const TaskGroup& b) {
  return a.tasks.size() == b.tasks.size() && same_marked(a, b, kReplacesTask) &&
         same_networks(a.networks, b.networks) && fixed_mesh_settings(a) == fixed_mesh_settings(b);
}

bool same_tasks(const model::Job& before, const TaskGroup& a, const model::Job& after, const TaskGroup& b) {
  return same_group(a, b) && std::ranges::all_of(a.tasks, [&](const Task& task) {
           const auto other = std::ranges::find(b.tasks, task.name, &Task::name);
           return other != b.tasks.end() && same_task(task, *other) &&
                  combined_meta(before, a, task) == combined_meta(after, b, *other);
         });
}

// HashiCorp's servers drop the Vault policies of a job. They have no effect on a task that logs in.
void take_policies(Task& task, const Task& next) {
  auto access = model::vault_access(task);
  const auto wanted = model::vault_access(next);
  if (!access.ok() || !*access || !wanted.ok() || !*wanted ||
      std::ranges::count(task.identities, model::kVaultIdentity, &model::WorkloadIdentity::name) == 0)
    return;
  (*access)->policies = (*wanted)->policies;
  if (to_json(**access) == to_json(**wanted)) task.vault = next.vault;
}

// HashiCorp's servers write their default identities for Vault and Consul into a job, so an imported job has
// them and its file has not. A task that never sees such an identity is not replaced when it goes.
TaskGroup without_removed_logins(TaskGroup group, const TaskGroup& next) {
  for (auto& task : group.tasks) {
    const auto other = std::ranges::find(next.tasks, task.name, &Task::name);
    if (other == next.tasks.end()) continue;
    take_policies(task, *other);
    std::erase_if(task.identities, [&](const model::WorkloadIdentity& identity) {
      return (identity.name == model::kVaultIdentity || identity.name == model::kConsulIdentity) &&
             !identity.is_delivered() &&
             std::ranges::count(other->identities, identity.name, &model::WorkloadIdentity::name) == 0;
    });
  }
  return group;
}

}  // namespace

bool needs_replacement(const model::Job& before, const model::Job& after, std::string_view group_name) {
  const auto* a = before.group(group_name);
  const auto* b = after.group(group_name);
  if (!a || !b || !same_marked(before, after, kReplacesTask)) return true;
  if (same_tasks(before, *a, after, *b)) return false;
  const auto next = model::normal_form(*b);
  return !same_tasks(before, without_removed_logins(model::normal_form(*a), next), after, next);
}

VersionOrder version_order(const model::Allocation& alloc) {
  return {alloc.job ? alloc.job->create_index : Index{}, alloc.job_version};
}

model::JobPtr version_to_keep(const model::Allocation& alloc, const model::Job& job) {
  return alloc.job && alloc.job->create_index >= job.create_index ? alloc.job : nullptr;
}

}  // namespace core::sched
