// SPDX-License-Identifier: MPL-2.0
// Groups that wait for other jobs (Job::after). A group waits before it starts, and before a new version of
// the job replaces its allocations. What then runs is not stopped when a job that it waited for fails later.
#pragma once

#include <string>
#include <vector>

#include "core/model/view.h"
#include "core/sched/reconcile/reconcile.h"

namespace core::sched {

// Whether all instances of the job's current version, among `allocs`, have exited successfully.
bool is_complete(const model::Job& job, const std::vector<model::AllocPtr>& allocs);

// The dependencies that the group still waits for, as in Job::after. A group also waits while a deployment of
// the other groups runs that began without it: that is told as "JOB:healthy" with the job's own id.
std::vector<std::string> missing_for(const model::StateView& view, const model::Job& job,
                                     const model::TaskGroup& group);

// Takes from the group's work what has to wait. Lost allocations of older versions are replaced in their own.
// Returns what the group waits for; empty: it goes on.
std::vector<std::string> hold_waiting(GroupWork& work, const model::Job& job,
                                      const std::vector<model::AllocPtr>& allocs,
                                      const model::StateView& view);

// The entries of the group's depends_on that are not fulfilled, as texts for Evaluation::waits_for.
std::vector<std::string> missing_groups(const model::Job& job, const model::TaskGroup& group,
                                        const std::vector<model::AllocPtr>& allocs);

// Like hold_waiting(), for the groups of its own job that the group depends on (TaskGroup::depends_on).
std::vector<std::string> hold_dependent(GroupWork& work, const model::Job& job,
                                        const std::vector<model::AllocPtr>& allocs);

// Whether a group for which the evaluation was blocked need not wait any longer.
bool may_go_on(const model::StateView& view, const model::Evaluation& blocked);

}  // namespace core::sched
