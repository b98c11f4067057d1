// SPDX-License-Identifier: MPL-2.0
// How many allocations the groups of a job have, and how they were scaled, for programs that scale them.
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/model/job/job_records.h"
#include "core/server/queries/view_answers.h"

namespace core::server {
namespace {

struct GroupScale {
  std::int64_t desired = 0, placed = 0, running = 0, healthy = 0, unhealthy = 0;
  std::vector<model::ScalingEvent> events;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Desired", &GroupScale::desired);
    visit("Placed", &GroupScale::placed);
    visit("Running", &GroupScale::running);
    visit("Healthy", &GroupScale::healthy);
    visit("Unhealthy", &GroupScale::unhealthy);
    visit("Events", &GroupScale::events);
  }
};

struct JobScale {
  std::string id, ns;
  Index create_index, modify_index;
  bool stopped = false;
  std::map<std::string, GroupScale> groups;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &JobScale::id);
    visit("Namespace", &JobScale::ns);
    visit("JobCreateIndex", &JobScale::create_index);
    visit("JobModifyIndex", &JobScale::modify_index);
    visit("JobStopped", &JobScale::stopped);
    visit("TaskGroups", &JobScale::groups);
  }
};

// Canaries are extra: a program that counted them would scale down.
void count(const model::Allocation& alloc, GroupScale& group) {
  if (alloc.health.canary) return;
  ++group.placed;
  if (alloc.client_status == model::ClientStatus::running) ++group.running;
  if (alloc.health.healthy) ++(*alloc.health.healthy ? group.healthy : group.unhealthy);
}

}  // namespace

Result<QueryAnswer> view_answer(const model::StateView& view, const GetJobScale& request,
                                const Query& query) {
  const model::JobKey key{query.ns, JobId{request.id}};
  QueryAnswer out;
  out.index = view.index();
  const auto job = view.job(key);
  if (!job) return out;
  out.index = job->modify_index;
  JobScale scale{.id = job->id.text,
                 .ns = job->ns,
                 .create_index = job->create_index,
                 .modify_index = job->job_modify_index,
                 .stopped = job->stop,
                 .groups = {}};
  for (const auto& group : job->groups) scale.groups[group.name].desired = group.count.value_or(1);
  view.each_brief_of(key, [&](const model::AllocBrief& brief) {
    out.index = std::max(out.index, brief.modify_index);
    if (brief.terminal()) return;
    const auto& alloc = brief.read();
    if (const auto group = scale.groups.find(alloc.task_group); group != scale.groups.end())
      count(alloc, group->second);
  });
  if (const auto record = view.record(model::scaling_record(job->ns, job->id.text))) {
    out.index = std::max(out.index, record->modify_index);
    for (auto& [name, events] : model::scaling_history(record))
      if (const auto group = scale.groups.find(name); group != scale.groups.end())
        group->second.events = std::move(events);
  }
  out.json = std::make_shared<const std::string>(to_json(scale));
  return out;
}

}  // namespace core::server
