// SPDX-License-Identifier: MPL-2.0
#include "core/health/waits.h"

#include <algorithm>
#include <format>

#include "core/model/alloc/hand_over.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/job/containers.h"
#include "core/model/job/job_records.h"

namespace core::health {
namespace {

// A script promotes or resumes within this time. The hold of an alert adds the time for a person.
constexpr Duration kPersonAwaited = 30s;
// A single instance is away for a moment in each update. The grace of its checks may allow more.
constexpr Duration kUpdateGap = 20s;
constexpr Duration kEmptinessShown = 1h;

bool has_healthy_canaries(const model::Deployment& deployment) {
  bool manual = false;
  for (const auto& [name, group] : deployment.groups) {
    if (!group.awaits_promotion()) continue;
    if (group.healthy_allocs < group.desired_canaries) return false;
    manual = manual || !group.auto_promote;
  }
  return manual;
}

}  // namespace

Findings judge_rollout(const model::StateView& view, const model::Deployment& deployment, WallTime now) {
  Findings out;
  const bool paused = deployment.status == model::DeploymentStatus::paused;
  if (!paused && !has_healthy_canaries(deployment)) return out;
  auto patience = kPersonAwaited;
  for (const auto& [name, group] : deployment.groups)
    if (group.progress_deadline > Duration::zero()) patience = std::min(patience, group.progress_deadline);
  // Later changes of the deployment do not begin the wait again.
  const auto listed =
      view.record({model::RecordKind::problem, "job/" + deployment.ns + "/" + deployment.job_id.text});
  const bool known = listed && listed->create_index > deployment.create_index;
  if (!known && !out.reached(deployment.modify_time + patience, now)) return out;
  out.all.push_back(
      {model::Health::deploying,
       {.text = paused ? std::format("the deployment of version {} is paused", deployment.job_version)
                       : std::format("the canaries of version {} are healthy, and wait for promotion",
                                     deployment.job_version),
        .kind = paused ? CauseKind::update_paused : CauseKind::canary_waiting}});
  return out;
}

Findings judge_outage(const model::StateView& view, const model::Allocation& alloc, const Cause& cause,
                      WallTime now) {
  Findings out;
  const auto before = alloc.previous_allocation->empty() ? nullptr : view.alloc(*alloc.previous_allocation);
  if (!before || before->job_version == alloc.job_version || alloc.health.healthy ||
      before->client_status != model::ClientStatus::complete)
    return out;
  const auto gone = std::max(alloc.create_time, before->modify_time);
  if (!out.reached(gone + std::max(kUpdateGap, check_grace(alloc)), now)) return out;
  auto outage = cause;
  outage.kind = CauseKind::update_outage;
  outage.text = std::format("the update to version {} has stopped the last instance that served{}{}",
                            alloc.job_version, cause.text.empty() ? "" : ", and ", cause.text);
  out.all.push_back({model::Health::down, std::move(outage)});
  return out;
}

Findings judge_replacements(const model::StateView& view, const model::Allocation& alloc, WallTime now) {
  Findings out;
  if (!alloc.reschedule_tracker || alloc.reschedule_tracker->events.size() < 2) return out;
  const auto& events = alloc.reschedule_tracker->events;
  const auto &last = events.back(), &earlier = events[events.size() - 2];
  const auto run = last.time - earlier.time - last.delay;
  const auto lately = std::ranges::count_if(
      events, [&](const auto& one) { return last.time - one.time <= 3 * (run + last.delay); });
  const auto until = recurring_until(lately, run, last.time);
  const auto before = until && now < *until ? view.alloc(last.previous_alloc) : nullptr;
  if (!before || before->client_status != model::ClientStatus::failed ||
      before->job_version != alloc.job_version)
    return out;
  out.changes_at = until;
  auto cause = cause_of(*before, examine(*before, now));
  cause.text = "it runs, but is replaced again and again: " + cause.text;
  if (cause.kind != CauseKind::out_of_memory) cause.kind = CauseKind::recurring_crash;
  out.all.push_back({model::Health::degraded, std::move(cause)});
  return out;
}

Findings judge_disk(const model::StateView& view, const model::Allocation& alloc, WallTime now) {
  constexpr Duration kShownFor = 24h;
  Findings out;
  const auto holder = model::data_left_behind_by(alloc, view);
  if (!holder || out.reached(alloc.create_time + kShownFor, now)) return out;
  auto cause = cause_of(alloc, {});
  cause.kind = CauseKind::volume_missing;
  cause.text = "it has started without its ephemeral disk, which is in allocation " +
               holder->id.text.substr(0, 8) + " on node " + holder->node_name;
  out.all.push_back({model::Health::degraded, std::move(cause)});
  return out;
}

bool lacks_firewall(const model::Node& node) {
  const auto* condition = model::find_condition(node.conditions, model::ConditionKind::firewall);
  return condition != nullptr && condition->severe;
}

Findings judge_firewall(const model::StateView& view, const model::Allocation& alloc) {
  Findings out;
  const auto* group = alloc.job && !alloc.terminal() ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr) return out;
  const bool bridged =
      (!group->networks.empty() &&
       group->networks.front().mode.is(model::NetworkMode::bridge, model::NetworkMode::cluster)) ||
      std::ranges::any_of(group->tasks,
                          [](const model::Task& task) { return model::is_container_driver(task.driver); });
  const auto node = bridged ? view.node(alloc.node_id) : nullptr;
  if (!node || !lacks_firewall(*node)) return out;
  Instance instance;
  instance.cause = CauseKind::firewall_failed;
  instance.text = "node " + node->name + ": " +
                  model::find_condition(node->conditions, model::ConditionKind::firewall)->detail;
  out.all.push_back({model::Health::degraded, cause_of(alloc, instance)});
  return out;
}

Findings judge_emptiness(const model::StateView& view, const model::Job& job,
                         const std::vector<model::AllocPtr>& allocs, WallTime now) {
  Findings out;
  if (std::ranges::any_of(job.groups, [](const auto& group) { return group.count != 0; })) return out;
  const auto stopped_by_it = [&](const model::AllocPtr& alloc) {
    return alloc->create_index > job.create_index && alloc->alloc_modify_index > job.job_modify_index;
  };
  const bool scaled =
      std::ranges::any_of(model::scaling_history(view.record(model::scaling_record(job.ns, job.id.text))),
                          [&](const auto& group) {
                            return std::ranges::any_of(group.second, [&](const model::ScalingEvent& event) {
                              return event.count == 0 && event.create_index >= job.job_modify_index;
                            });
                          });
  const bool stopped =
      std::ranges::any_of(job.groups, [](const auto& group) { return model::stopped_count(group) > 0; });
  const bool doubtful = !scaled && !stopped && std::ranges::any_of(allocs, stopped_by_it) &&
                        !out.reached(job.submit_time + kEmptinessShown, now);
  out.all.push_back({model::Health::healthy,
                     {.text = std::format("nothing runs: version {} has a count of 0", job.version),
                      .kind = doubtful ? CauseKind::scaled_to_zero : CauseKind::none}});
  return out;
}

}  // namespace core::health
