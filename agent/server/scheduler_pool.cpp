// SPDX-License-Identifier: MPL-2.0
#include "agent/server/scheduler_pool.h"

#include <algorithm>
#include <utility>

#include "core/model/alloc/eval.h"
#include "core/server/worker.h"

namespace agent::server {
namespace {

// This much is scheduled in about 20 us. Waking a thread and being woken by it takes more than twice that.
constexpr std::size_t kOnLoopEvals = 4;
constexpr std::size_t kOnLoopNodes = 16;
constexpr std::size_t kOnLoopAllocs = 16;
constexpr std::size_t kOnLoopParts = 16, kOnLoopRuleBytes = 256;

// Patterns are compiled for each evaluation, which can take milliseconds each.
template <class Owner>
bool has_simple_rules(const Owner& owner) {
  const auto simple = [](const auto& rules) {
    return rules.size() <= kOnLoopParts && std::none_of(rules.begin(), rules.end(), [](const auto& rule) {
             return rule.operand == "regexp" || rule.ltarget.size() + rule.rtarget.size() > kOnLoopRuleBytes;
           });
  };
  return simple(owner.constraints) && simple(owner.affinities);
}

// Whether the job costs little to schedule apart from the number of its instances.
bool is_simple(const core::model::Job& job) {
  if (job.groups.size() > kOnLoopParts || job.spreads.size() > kOnLoopParts || !has_simple_rules(job))
    return false;
  return std::all_of(job.groups.begin(), job.groups.end(), [](const core::model::TaskGroup& group) {
    std::size_t parts = group.tasks.size() + group.spreads.size() + group.volumes.size();
    for (const auto& network : group.networks)
      parts += 1 + network.reserved_ports.size() + network.dynamic_ports.size();
    return parts <= kOnLoopParts && has_simple_rules(group) &&
           std::all_of(group.tasks.begin(), group.tasks.end(), [](const core::model::Task& task) {
             return has_simple_rules(task) && (!task.resources || !task.resources->devices.filled());
           });
  });
}

bool is_small(const core::server::ScheduleBatch& batch) {
  if (batch.tasks.size() > kOnLoopEvals || batch.in_flight.size() > kOnLoopAllocs ||
      batch.view->node_count() > kOnLoopNodes)
    return false;
  std::size_t allocs = 0;
  for (const auto& task : batch.tasks) {
    if (task.eval->type == core::model::core_job::kType) return false;
    batch.view->each_brief_of(task.eval->job_key(), [&](const core::model::AllocBrief&) { ++allocs; });
    const auto job = batch.view->job(task.eval->job_key());
    if (!job) continue;
    if (!is_simple(*job)) return false;
    for (const auto& group : job->groups) allocs += static_cast<std::size_t>(group.count.value_or(1));
  }
  return allocs <= kOnLoopAllocs;
}

}  // namespace

SchedulerPool::SchedulerPool(net::uv::Loop& loop, core::leader::GcConfig gc,
                             std::function<void(core::server::Scheduled)> on_scheduled)
    : loop_(loop),
      gc_(gc),
      on_scheduled_([this, tell = std::move(on_scheduled)](core::server::Scheduled done) {
        busy_.erase(done.worker);
        tell(std::move(done));
      }),
      begin_(loop, [this] { begin(); }) {}

void SchedulerPool::run(core::server::ScheduleBatch batch) {
  busy_.insert(batch.worker);
  batches_.push_back(std::move(batch));
  begin_.schedule();
}

void SchedulerPool::begin() {
  for (auto& batch : std::exchange(batches_, {})) {
    if (is_small(batch))
      on_scheduled_(schedule(batch));
    else
      hand_over(std::move(batch));
  }
}

core::server::Scheduled SchedulerPool::schedule(const core::server::ScheduleBatch& batch) const {
  return core::server::run(batch, gc_, [this] { return loop_.now().time_since_epoch(); });
}

void SchedulerPool::hand_over(core::server::ScheduleBatch batch) {
  auto& thread =
      threads_.try_emplace(batch.worker, loop_, net::uv::Worker::Options{.name = "scheduler"}).first->second;
  const auto submitted = thread.submit(
      [this, batch = std::move(batch)]() -> core::Result<core::server::Scheduled> { return schedule(batch); },
      lifetime_.guard(
          [this](core::Result<core::server::Scheduled> done) { on_scheduled_(std::move(done).value()); }));
  ASSERT(submitted.ok());
}

}  // namespace agent::server
