// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/verdict.h"

#include <algorithm>

#include "core/model/alloc/task_end.h"

namespace core::compose {
namespace {

bool is_superseded(const Progress& now, const model::Allocation& alloc) {
  return alloc.client_terminal() && std::ranges::any_of(now.allocs, [&](const model::Allocation& other) {
           return other.name == alloc.name && other.create_index > alloc.create_index;
         });
}

std::optional<Verdict> failed_start(const Progress& now, const std::set<std::string>& services) {
  for (const auto& alloc : now.allocs) {
    if (alloc.server_terminal() || alloc.job_version != now.job.version || is_superseded(now, alloc))
      continue;
    for (const auto& [name, task] : alloc.task_states.unpack())
      if (services.contains(name) && !task.started_at.at.set() && (task.restarts > 0 || task.failed))
        return Verdict{Verdict::Kind::does_not_start, name, model::end_of(task)};
  }
  return std::nullopt;
}

std::optional<Verdict> missed_node(const Progress& now, const std::set<std::string>& services) {
  for (const auto& group : now.job.groups)
    if (const auto node = now.down_node(group); node && has_service(group, services))
      return Verdict{Verdict::Kind::node_down, group.name, *node};
  return std::nullopt;
}

bool any_starting(const Progress& now, const std::set<std::string>& services) {
  return std::ranges::any_of(now.allocs, [&](const model::Allocation& alloc) {
    return services.contains(alloc.task_group) && !alloc.terminal() && !alloc.task_states.started();
  });
}

}  // namespace

Verdict judge_services(const Progress& now, const std::set<std::string>& services, bool until_started) {
  bool arrived = true, others_ready = true, migrating = false;
  std::string failed;
  for (const auto& group : now.job.groups) {
    const auto stage = now.stage(group);
    const bool own = has_service(group, services);
    if (own && stage == Stage::failed) failed = group.name;
    migrating |= own && stage != Stage::failed && now.is_awaited_by(group, services);
    (own ? arrived : others_ready) &= is_ready(stage) || (until_started && stage == Stage::started);
  }
  if (!now.deployment || now.deployment->active() || migrating) {
    if (auto fault = until_started || !now.deployment ? failed_start(now, services) : std::nullopt)
      return *fault;
    // If the other groups are ready too, keep waiting: the deployment is about to succeed, which makes this
    // version a target for reverts.
    const bool over =
        now.deployment ? arrived && (until_started || !others_ready) : !any_starting(now, services);
    if (migrating || !over) return {};
  }
  const auto success = missed_node(now, services).value_or(Verdict{Verdict::Kind::succeeded});
  if (arrived) return success;
  if (now.deployment && now.deployment->status != model::DeploymentStatus::successful)
    return {Verdict::Kind::deployment_failed};
  return failed.empty() ? success : Verdict{Verdict::Kind::service_failed, failed};
}

std::optional<std::string> why_cut_short(const model::Allocation& alloc) {
  if (!alloc.client_terminal()) return std::nullopt;
  if (alloc.client_status == model::ClientStatus::lost) return "the node is lost";
  if (alloc.server_terminal() || alloc.task_states.interrupted()) return "the cluster has stopped it";
  for (const auto& [name, task] : alloc.task_states.unpack())
    if (!task.events.empty() && model::cause_of(task.events.back()) == model::EventCause::interruption)
      return "the machine has interrupted it";
  return std::nullopt;
}

}  // namespace core::compose
