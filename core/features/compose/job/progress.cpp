// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/progress.h"
#include "core/features/compose/job/schedule.h"

#include <algorithm>
#include <array>

namespace core::compose {
namespace {

using model::ClientStatus;

// Lost and interrupted allocations do not count as exited, since the scheduler replaces them.
bool has_exited(const model::Allocation* alloc) {
  return alloc->client_status == ClientStatus::failed ||
         (alloc->client_status == ClientStatus::complete && !alloc->task_states.interrupted());
}

bool passes_checks(const model::Allocation& alloc) {
  return alloc.client_status == ClientStatus::running &&
         std::ranges::all_of(alloc.task_states.unpack(),
                             [](const auto& task) { return task.second.checks.empty(); });
}

}  // namespace

std::string_view stage_word(Stage stage) {
  constexpr std::array kWords{"Waiting", "Created", "Started",   "Healthy",
                              "Exited",  "Stopped", "Scheduled", "Error"};
  return kWords.at(static_cast<std::size_t>(stage));
}

bool has_service(const model::TaskGroup& group, const std::set<std::string>& services) {
  return std::ranges::any_of(group.tasks,
                             [&](const model::Task& task) { return services.contains(task.name); });
}

std::vector<const model::Allocation*> Progress::instances(const model::TaskGroup& group) const {
  std::vector<const model::Allocation*> out;
  for (const auto& alloc : allocs)
    if (alloc.task_group == group.name && alloc.job_version == job.version &&
        alloc.create_index >= job.create_index && !alloc.server_terminal() &&
        alloc.next_allocation->empty() && (!alloc.client_terminal() || has_exited(&alloc)))
      out.push_back(&alloc);
  return out;
}

// Considers the allocations of all versions: when a new instance fails in an update, the older ones keep
// running.
bool Progress::all_ended(const model::TaskGroup& group) const {
  return any_ended(group) && std::ranges::all_of(allocs, [&](const model::Allocation& alloc) {
           return alloc.task_group != group.name || alloc.terminal();
         });
}

bool Progress::any_ended(const model::TaskGroup& group) const {
  return std::ranges::any_of(instances(group), has_exited);
}

bool Progress::holds_place(const model::Allocation& alloc, const model::TaskGroup& group) const {
  return alloc.task_group == group.name && !alloc.server_terminal() && alloc.next_allocation->empty() &&
         alloc.create_index >= job.create_index &&
         std::ranges::none_of(allocs, [&](const model::Allocation& other) {
           return other.name == alloc.name && other.create_index > alloc.create_index;
         });
}

// A global service has no instance to miss: it runs on the nodes that there are.
std::optional<std::string> Progress::down_node(const model::TaskGroup& group) const {
  for (const auto& alloc : allocs)
    if (alloc.client_status == ClientStatus::unknown && !job.everywhere(group) && holds_place(alloc, group))
      return alloc.node_name;
  return std::nullopt;
}

const model::Allocation* Progress::failed_instance(const model::TaskGroup& group) const {
  for (const auto& alloc : allocs)
    if (alloc.client_status == ClientStatus::failed && holds_place(alloc, group)) return &alloc;
  return nullptr;
}

std::optional<std::uint64_t> Progress::surviving_version(const model::TaskGroup& group) const {
  std::optional<std::uint64_t> out;
  if (!deployment || deployment->status != model::DeploymentStatus::failed) return out;
  for (const auto& alloc : allocs)
    if (alloc.task_group == group.name && alloc.client_status == ClientStatus::running && !alloc.terminal() &&
        alloc.job_version < out.value_or(job.version))
      out = alloc.job_version;
  return out;
}

std::set<AllocId> Progress::surplus(const std::set<std::string>& services) const {
  std::set<AllocId> out;
  for (const auto& alloc : allocs)
    if (const auto* group = job.group(alloc.task_group);
        group != nullptr && has_service(*group, services) && alloc.server_terminal() &&
        !alloc.client_terminal() && std::ranges::none_of(allocs, [&](const model::Allocation& other) {
          return other.name == alloc.name && !other.server_terminal();
        }))
      out.insert(alloc.id);
  return out;
}

bool Progress::is_awaited_by(const model::TaskGroup& group, const std::set<std::string>& services) const {
  return !std::ranges::all_of(instances(group), has_exited) &&
         std::ranges::any_of(job.groups, [&](const model::TaskGroup& other) {
           return has_service(other, services) &&
                  std::ranges::count(other.depends_on, group.name + ":complete") > 0;
         });
}

Stage Progress::stage(const model::TaskGroup& group) const {
  if (group.count == 0) return is_scheduled(group) ? Stage::scheduled : Stage::stopped;
  const auto all = instances(group);
  const bool deployed = deployment && deployment->groups.contains(group.name);
  const bool judging = deployed && deployment->active();
  const bool checked =
      std::ranges::any_of(group.tasks, [](const model::Task& task) { return !task.services.empty(); });
  const auto wanted = !job.everywhere(group) ? group.count.value_or(1)
                      : judging              ? deployment->groups.at(group.name).desired_total
                                             : 1;
  std::int64_t started = 0, ready = 0;
  for (const auto* alloc : all) {
    // When the deployment is over, only checks tell whether an instance has recovered.
    const bool fine = !judging && passes_checks(*alloc) && (checked || !alloc->is_unhealthy());
    if (alloc->client_status == ClientStatus::failed || (alloc->is_unhealthy() && !fine))
      return Stage::failed;
    started += alloc->task_states.started() ? 1 : 0;
    ready += !alloc->is_canary() && (alloc->is_healthy() || fine || has_exited(alloc)) ? 1 : 0;
  }
  if (ready >= wanted) return all_ended(group) ? Stage::exited : Stage::healthy;
  return started >= wanted ? Stage::started : all.empty() ? Stage::waiting : Stage::created;
}

}  // namespace core::compose
