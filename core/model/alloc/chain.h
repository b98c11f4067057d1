// SPDX-License-Identifier: MPL-2.0
// Chains of dispatches. A parameterized job with `after = ["first:complete"]` follows the job "first", if
// that is parameterized or periodic: each child of "first" that completes dispatches it once.
//
//   task of first/dispatch-... writes local/result.env ─> task event "Result" ─> meta of the next dispatch
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/model/alloc/alloc.h"
#include "core/model/job/derived/children.h"

namespace core::model {

// The task event that holds what a task passes on.
TaskEvent result_event(const std::map<std::string, std::string>& values, WallTime now);

// The jobs whose children dispatch this one; none if it is not parameterized.
std::vector<JobId> jobs_followed(const Job& job);

// The results that the tasks of these allocations pass on. If several set a key, the last one by the names of
// allocation and task counts.
std::map<std::string, std::string> result_of(std::vector<AllocPtr> allocs);

// The dispatch of `follower`, without an id, for the child `complete` with its result. It gets those keys of
// the result, or else of the child's own meta, that it accepts, and the child's payload unless it forbids
// one.
Dispatch next_in_chain(const Job& follower, const Job& complete,
                       const std::map<std::string, std::string>& result);

}  // namespace core::model
