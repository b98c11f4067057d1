// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/allocs.h"

namespace sim::client {
namespace {

using namespace std::chrono_literals;

constexpr const char* kSidecar = "sidecar";

void add_task(core::model::TaskGroup& group, const char* name, std::optional<core::model::Lifecycle> when) {
  auto& task = group.tasks.emplace_back();
  task.name = name;
  task.driver = "mock_driver";
  task.kill_timeout = kKillTimeout;
  task.lifecycle = std::move(when);
}

core::model::TaskGroup draw_group(core::Rng& rng) {
  core::model::TaskGroup group;
  group.name = "g";
  add_task(group, kMain, std::nullopt);
  group.tasks.back().leader = rng.chance(200);
  if (rng.chance(300)) add_task(group, "before", core::model::Lifecycle{"prestart", false});
  if (rng.chance(300)) add_task(group, kSidecar, core::model::Lifecycle{"prestart", true});
  if (rng.chance(300)) add_task(group, "after", core::model::Lifecycle{"poststop", false});
  auto& restart = group.restart_policy.emplace();
  restart.attempts = rng.between(0, 3);
  restart.interval = 30min;
  restart.delay = rng.jitter(3s);
  restart.mode = "fail";
  return group;
}

}  // namespace

core::model::Allocation draw_alloc(std::size_t number, core::WallTime now, core::Rng& rng) {
  core::model::Allocation alloc;
  alloc.id = {"alloc-" + std::to_string(number)};
  alloc.job_id = {"job-" + std::to_string(number)};
  alloc.name = alloc.job_id.text + ".g[0]";
  alloc.task_group = "g";
  alloc.create_index = {number + 1};
  alloc.shared.change([&](auto& shared) {
    shared.networks.emplace_back().reserved_ports.emplace_back().value =
        1024 + static_cast<std::int64_t>(number);
  });
  alloc.create_time = now;
  core::model::Job job;
  job.id = alloc.job_id;
  job.type = rng.chance(500) ? "batch" : "service";
  auto& group = job.groups.emplace_back(draw_group(rng));
  if (job.ends()) {
    group.max_run_duration = 100ms + rng.jitter(12s);
  } else {
    alloc.deployment_id = core::DeploymentId{"deployment-" + std::to_string(number)};
    auto& update = group.update.emplace();
    update.max_parallel = 1;
    update.min_healthy_time = 1s + rng.jitter(5s);
    update.healthy_deadline = update.min_healthy_time + rng.jitter(10s);
  }
  alloc.job = std::make_shared<const core::model::Job>(std::move(job));
  return alloc;
}

bool runs_for_ever(const core::model::Allocation& alloc, const std::string& task) {
  return task == kSidecar || (task == kMain && !alloc.job->ends());
}

}  // namespace sim::client
