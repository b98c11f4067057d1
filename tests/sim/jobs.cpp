// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/jobs.h"

namespace sim {
namespace {

using namespace std::chrono_literals;

constexpr const char* kBroken = "BROKEN";

core::model::Job plain_job(Kind kind, const char* type, core::Rng& rng) {
  const auto number = static_cast<std::int64_t>(kind);
  core::model::Job job;
  job.id = job_id(kind);
  job.datacenters = {"dc1"};
  job.type = type;
  job.priority = 30 + 20 * (number % 3);
  auto& group = job.groups.emplace_back();
  group.name = "g";
  group.count = job.everywhere() ? 1 : rng.between(1, 4);
  auto& task = group.tasks.emplace_back();
  task.name = "t";
  task.driver = "mock_driver";
  task.resources.emplace();
  task.resources->cpu = 100 * rng.between(1, 4);
  task.resources->memory_mb = 64;
  if (number % 2 == 0) task.resources->networks.emplace_back().dynamic_ports.emplace_back().label = "http";
  return job;
}

// Its children are small, because there are many, and the same in each version.
core::model::Job parent_job(Kind kind, core::Rng& rng) {
  auto job = plain_job(kind, "batch", rng);
  job.groups[0].count = 1;
  job.groups[0].tasks[0].resources->cpu = 100;
  if (kind == Kind::periodic || kind == Kind::periodic_alone) {
    job.periodic.emplace().spec = "*/" + std::to_string(kLaunchEvery.count()) + " * * * * * *";
    job.periodic->prohibit_overlap = kind == Kind::periodic_alone;
  } else {
    job.parameterized.emplace().max_running = kind == Kind::parameterized ? kMaxRunning : 0;
  }
  if (kind == Kind::follower) job.after = {job_id(Kind::parameterized).text + ":complete"};
  return job;
}

core::model::Job deployed_job(Kind kind, core::Rng& rng) {
  auto job = plain_job(kind, kind == Kind::system ? "system" : "service", rng);
  auto& update = job.update;
  update.max_parallel = kind == Kind::rolling ? 1 : 2;
  update.min_healthy_time = 1s;
  update.healthy_deadline = 10s;
  // A short one is reached in a history; a long one does not hide a deployment that is stuck.
  update.progress_deadline = rng.chance(600) ? kShortProgressDeadline : 600s;
  update.canary = kind == Kind::system ? 50 : kind == Kind::rolling ? 0 : 1;  // of a system job: percent
  update.auto_promote = kind == Kind::system || kind == Kind::canary;
  update.auto_revert = kind == Kind::rolling || kind == Kind::canary;
  if (rng.chance(200)) job.groups[0].tasks[0].env[kBroken] = "1";
  auto& group = job.groups[0];
  if (kind != Kind::system && *group.count % 2 == 1) group.migrate.emplace().surge = true;
  if (group.tasks[0].resources->cpu > 200)
    group.tasks[0].artifacts.emplace_back().source = "http://files.example/app";
  return job;
}

}  // namespace

core::JobId job_id(Kind kind) { return core::JobId{"job-" + std::to_string(static_cast<int>(kind))}; }

core::model::Job draw_job(Kind kind, core::Rng& rng) {
  switch (kind) {
    case Kind::batch:
    case Kind::awaited:
      return plain_job(kind, "batch", rng);
    case Kind::sysbatch:
      return plain_job(kind, "sysbatch", rng);
    case Kind::waiting: {
      auto job = plain_job(kind, "service", rng);
      job.after = {job_id(Kind::awaited).text + ":complete"};
      return job;
    }
    case Kind::rolling:
    case Kind::system:
    case Kind::canary:
    case Kind::promoted_by_hand:
      return deployed_job(kind, rng);
    case Kind::parameterized:
    case Kind::periodic:
    case Kind::follower:
    case Kind::periodic_alone:
      return parent_job(kind, rng);
  }
  UNREACHABLE();
}

core::model::Job resident_job(std::size_t number) {
  core::Rng rng(number);
  auto job = plain_job(Kind::waiting, "service", rng);
  job.id = {"resident-" + std::to_string(number)};
  job.groups[0].count = 3;
  job.groups[0].tasks[0].resources->cpu = 100;
  return job;
}

bool is_broken(const core::model::Job& job) { return job.groups[0].tasks[0].env.contains(kBroken); }

bool cannot_be_fetched(const core::model::Job& job) { return is_broken(job) && job.version % 2 == 0; }

bool is_never_stopped(Kind kind) {
  return kind == Kind::periodic || kind == Kind::periodic_alone || kind == Kind::follower;
}

bool may_be_purged(Kind kind) { return !is_never_stopped(kind) && kind != Kind::parameterized; }

}  // namespace sim
