// SPDX-License-Identifier: MPL-2.0
// The jobs that users of a history register: one of every kind. A seed uses the first few of them.
#pragma once

#include "core/base/rng.h"
#include "core/model/job/job.h"

namespace sim {

// Periodic jobs are launched at whole multiples of this.
inline constexpr std::chrono::seconds kLaunchEvery{5};
// Deployments have this progress deadline, or one that is longer than a history.
inline constexpr std::chrono::seconds kShortProgressDeadline{20};

enum class Kind {
  batch,
  waiting,  // a service that waits for `awaited` whenever either has a new version
  rolling,  // a service that reverts bad versions
  awaited,
  system,
  canary,  // promotes itself
  parameterized,
  periodic,
  follower,  // dispatched by each child of `parameterized`
  sysbatch,
  promoted_by_hand,
  periodic_alone,  // prohibits overlap
};
inline constexpr std::size_t kKinds = 12;

core::JobId job_id(Kind kind);
// A new version of the job; some versions of services are broken.
core::model::Job draw_job(Kind kind, core::Rng& rng);
// A service that has one version only.
core::model::Job resident_job(std::size_t number);
// Its allocations never become healthy.
bool is_broken(const core::model::Job& job);
bool cannot_be_fetched(const core::model::Job& job);
// Of Kind::parameterized.
inline constexpr std::int64_t kMaxRunning = 3;
// Periodic jobs and followers: checks rely on their running from the first registration on.
bool is_never_stopped(Kind kind);
// Not jobs that start others: checks count their children.
bool may_be_purged(Kind kind);

}  // namespace sim
