// SPDX-License-Identifier: MPL-2.0
// Preemption: which allocations of less important jobs have to stop on a node, so that a placement of a more
// important one fits there. The least important go first, those of the nearest size among equals, and no more
// than necessary.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/model/alloc/alloc.h"
#include "core/model/job/job.h"

namespace core::sched {

// A job's allocations are only stopped for jobs whose priority is higher by at least this.
inline constexpr std::int64_t kPriorityGap = 10;

// Whether the allocation runs, and may be stopped in favour of the job.
bool may_preempt(const model::Job& job, const model::Allocation& victim);

// How a node's score changes with the allocations that would be stopped there: near 1 for few unimportant
// ones.
double preemption_score(const std::vector<model::AllocPtr>& victims);

class Preemption {
 public:
  // `job` must outlive this.
  explicit Preemption(const model::Job& job) : job_(job) {}

  // Whether the placement fits once these allocations are gone. The last call that said so is about those
  // that choose() returns.
  using Fits = std::function<bool(const std::vector<model::AllocPtr>& gone)>;
  // The allocations to stop, of those that run on a node; none if the placement does not fit anyway. `ask` is
  // what the placement needs.
  std::optional<std::vector<model::AllocPtr>> choose(std::vector<model::AllocPtr> there,
                                                     const model::Amount& ask, const Fits& fits) const;
  // They are stopped by this plan. Groups of which more than `migrate.max_parallel` are stopped are spared
  // from then on, if others of the same priority will do.
  void count(const std::vector<model::AllocPtr>& stopped);

 private:
  using Stopped = std::map<std::pair<model::JobKey, std::string>, std::int64_t>;  // by job and group

  const model::Job& job_;
  Stopped stopped_;
};

}  // namespace core::sched
