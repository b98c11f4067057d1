// SPDX-License-Identifier: MPL-2.0
// How events change the counts in a job's summary. As in Nomad, an allocation that completed or failed still
// counts after it was deleted, and a group that a newer version removed is still listed.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/model/alloc/alloc.h"
#include "core/model/alloc/job_summary.h"

namespace store::state {

std::int64_t& count_of(core::model::GroupSummary& group, core::model::ClientStatus status);
std::int64_t& count_of(core::model::ChildSummary& children, core::model::JobStatus status);

// Adds the job's groups that the summary does not have yet, with zero counts.
void add_groups(core::model::JobSummary& summary, const core::model::Job& job);

// Call these when an allocation is placed, changes its client status or is deleted, and when an evaluation
// leaves allocations unplaced. Each returns true if a count changed.
bool on_placed(core::model::JobSummary& summary, const core::model::Allocation& alloc);
bool on_moved(core::model::JobSummary& summary, core::model::ClientStatus before,
              const core::model::Allocation& after);
bool on_forgotten(core::model::JobSummary& summary, const core::model::Allocation& alloc);
bool on_queued(core::model::JobSummary& summary, const std::map<std::string, std::int64_t>& by_group);

}  // namespace store::state
