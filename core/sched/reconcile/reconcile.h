// SPDX-License-Identifier: MPL-2.0
// Compares what a job asks for with its allocations: which of them stop, which are updated, what is to be
// placed. The scheduler chooses nodes later; here a node only matters if it is gone. everywhere.h does the
// same for system jobs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/model/alloc/alloc.h"
#include "core/model/alloc/plan.h"
#include "core/model/job/job.h"
#include "core/sched/fleet/fleet.h"

namespace core::sched {

// What is due within this time is done now: another evaluation for it would come no sooner.
inline constexpr Duration kRescheduleWindow = std::chrono::seconds(1);

struct Stop {
  model::AllocPtr alloc;
  const char* description;
  bool lost = false;  // its node is gone: no client will report its end
  // Until then it is lost only if the plan replaces it. Otherwise its node may return with it.
  std::optional<WallTime> spared_until = {};
};

struct Place {
  std::string name;
  model::AllocPtr previous;             // what it replaces; null for none
  const char* stop_previous = nullptr;  // describes its stop; it stops only if the replacement finds a node
  bool reschedule = false;              // the previous one failed
  std::optional<HostIndex> host = {};   // on no other host
  bool canary = false;                  // in addition to the group's count
  model::JobPtr job = {};               // an older version; null: the newest
  bool prefetched = false;              // the node of `previous` has its images and artifacts
};

struct Later {  // a failed allocation that is rescheduled later
  model::AllocPtr alloc;
  WallTime due;
};

// An allocation that may come back with its node, and is not lost before.
struct Away {
  model::AllocPtr alloc;
  std::optional<WallTime> until = {};  // unset: no time limit
};

struct GroupWork {
  const model::TaskGroup* group = nullptr;
  std::size_t index = 0;                // of the group in its job
  std::vector<model::AllocPtr> update;  // may be possible in place
  std::vector<Place> replace;           // updates that need a new allocation, in name order
  std::vector<Place> place;
  // The state of the group's deployment (deploying.h).
  std::size_t replace_max = ~std::size_t{0};  // so many of `replace` may go now
  std::int64_t unsettled = 0;                 // its allocations that are not healthy yet
  bool unhealthy = false;                     // one of them is unhealthy, and was not replaced yet
  bool known = false;                         // there are, or were, allocations of the newest version
  bool waits = false;                         // a failed allocation is to be rescheduled later
  bool held = false;                          // it waits for other groups of its job
  std::vector<model::AllocPtr> canaries;      // not promoted, and not lost
};

struct Reconciled {
  std::vector<Stop> stops;
  std::vector<GroupWork> groups;
  std::vector<Later> later;
  std::vector<Away> away;             // to be marked as unknown
  std::vector<model::AllocPtr> back;  // came back with their nodes, and stay
};

struct Setting {
  const Fleet& fleet;
  const model::Evaluation& eval;
  WallTime now;
  const model::Deployment* deployment = nullptr;  // of the job's current version: running, paused or failed
  const model::StateView& view() const { return fleet.view(); }
};

// `job` may be null or stopped: then everything stops. `allocs` are all of the job, of any version, in
// the order of their ids.
Reconciled reconcile(const model::Job* job, const std::vector<model::AllocPtr>& allocs,
                     const Setting& setting);

// Whether the allocation may still come back with its node, which is not heard of. Then it is not lost yet.
bool may_come_back(const model::AllocPtr& alloc, const Setting& setting, Reconciled& out);

// Whether the allocation has done its work. One that was preempted, or that a drain or a restart of its
// machine interrupted, has not.
bool ran_successfully(const model::Allocation& alloc);
// Whether it is of a group that may complete (Task::may_complete), and has done so by itself.
bool has_completed(const model::Allocation& alloc, const model::TaskGroup& group);
// Whether a new version of the job does the work of this ended allocation again, in a new place.
bool runs_again(const model::Allocation& alloc, const model::Job& job, const model::TaskGroup& group);
// Takes back those stops of `plan` that are spared and have no replacement in it; they become `work.away`. To
// give such an allocation up would only make its node stop it when it returns.
void spare_unreplaced(Reconciled& work, model::Plan& plan, const model::StateView& view);
// See Stop::spared_until. Unset if the allocation on a node that is away is lost at once.
std::optional<WallTime> spared_until(const model::Allocation& alloc, const Setting& setting);
// Whether the allocation belongs to the deployment of the job's current version.
bool is_deployed(const model::Allocation& alloc, const Setting& setting);
// Whether that deployment is paused, has failed or awaits promotion: older versions keep their places then.
bool stands_still(const model::TaskGroup& group, const Setting& setting);
// Whether the allocation is of an earlier job with the same name.
bool is_of_purged_job(const model::Allocation& alloc, const model::Job& job);
// Whether the allocation is of the job's current version.
bool is_current(const model::Allocation& alloc, const model::Job& job);

}  // namespace core::sched
