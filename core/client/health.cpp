// SPDX-License-Identifier: MPL-2.0
#include "core/client/health.h"

#include <algorithm>
#include <utility>

#include "core/model/alloc/migration.h"
#include "core/model/alloc/task_end.h"

namespace core::client {
namespace {

constexpr Duration kMinHealthyTime = 10s, kHealthyDeadline = 5min;

bool has_checks(const model::TaskGroup& group) {
  const auto any = [](const std::vector<model::Service>& services) {
    return std::any_of(services.begin(), services.end(),
                       [](const auto& service) { return !service.checks.empty(); });
  };
  return any(group.services) || std::any_of(group.tasks.begin(), group.tasks.end(),
                                            [&](const auto& task) { return any(task.services); });
}

model::UpdateStrategy update_of(const model::Allocation& alloc) {
  const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
  return group == nullptr ? model::UpdateStrategy{} : group->update.value_or(alloc.job->update);
}

// The health settings of the `update` block, in the form of the `migrate` block.
model::MigrateStrategy terms_of_deployment(const model::Allocation& alloc) {
  const auto update = update_of(alloc);
  return {.health_check = update.health_check,
          .min_healthy_time = min_healthy_time(alloc),
          .healthy_deadline =
              update.healthy_deadline > Duration::zero() ? update.healthy_deadline : kHealthyDeadline};
}

}  // namespace

Duration min_healthy_time(const model::Allocation& alloc) {
  const auto update = update_of(alloc);
  return update == model::UpdateStrategy{} ? kMinHealthyTime : update.min_healthy_time;
}

bool has_done_its_work(const model::Task& task, const model::TaskState& state) {
  return task.may_complete && state.successful() && !model::interrupted({{task.name, state}});
}

bool keeps_crashing(const model::Task& task, const model::TaskState& state) {
  const auto most = task.restart_policy ? task.restart_policy->unhealthy_after : 0;
  return most > 0 && state.state == model::TaskStatus::pending &&
         std::cmp_greater_equal(state.restarts, most);
}

void Health::watch(const model::Allocation& alloc, Now now) {
  const auto& id = *alloc.deployment_id;
  if (alloc.health.healthy)
    verdict_ = {.healthy = alloc.health.healthy, .canary = false, .at = alloc.health.at, .modify_index = {}};
  if (id == deployment_) return;
  deployment_ = id;
  good_since_.reset();
  failed_start_ = false;
  if (!alloc.health.healthy) verdict_ = {};
  const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
  if (group == nullptr) return;
  const auto terms = id.empty() ? model::migrate_of(alloc) : terms_of_deployment(alloc);
  judged_ = id.empty() ? model::is_replacement(alloc) : terms.health_check != model::HealthSource::manual;
  uses_services_ = terms.health_check != model::HealthSource::task_states;
  needs_checks_ = uses_services_ && has_checks(*group);
  min_healthy_time_ = terms.min_healthy_time;
  healthy_deadline_ = terms.healthy_deadline;
  begin(now);
}

void Health::look(const Tasks& tasks, Now now) {
  if (!judged_) return;
  if (tasks.failed) {
    if (verdict_.healthy.value_or(true)) find(false, now);
    return;
  }
  if (verdict_.healthy) return;
  if (tasks.complete) return find(true, now);
  if (tasks.crashing || (uses_services_ && failed_start_)) return find(false, now);
  if (!tasks.running || (uses_services_ && !checks_good_.value_or(!needs_checks_))) {
    good_since_.reset();
  } else if (!good_since_) {
    // Without checks, the time since the last task started counts, even if no agent was watching. The
    // checks are not known to have passed earlier, so with them the time begins now.
    const auto past = needs_checks_ ? Duration::zero()
                                    : std::clamp(now.wall - tasks.since, Duration::zero(), min_healthy_time_);
    good_since_ = now.at - past;
  }
  if (good_since_ && now.at - *good_since_ >= min_healthy_time_)
    find(true, now);
  else if (now.at >= give_up_at_)
    find(false, now);
}

std::optional<Instant> Health::next_deadline() const {
  if (!judged_ || verdict_.healthy) return std::nullopt;
  return good_since_ ? std::min(*good_since_ + min_healthy_time_, give_up_at_) : give_up_at_;
}

}  // namespace core::client
