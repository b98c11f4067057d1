// SPDX-License-Identifier: MPL-2.0
// How many allocations of each of a job's groups are in which state, for job lists and summaries.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/model/alloc/alloc.h"
#include "core/model/job/job.h"

namespace core::model {

struct GroupSummary {
  std::int64_t queued = 0, complete = 0, failed = 0, running = 0, starting = 0, lost = 0, unknown = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Queued", &GroupSummary::queued);
    visit("Complete", &GroupSummary::complete);
    visit("Failed", &GroupSummary::failed);
    visit("Running", &GroupSummary::running);
    visit("Starting", &GroupSummary::starting);
    visit("Lost", &GroupSummary::lost);
    visit("Unknown", &GroupSummary::unknown);
  }
  friend bool operator==(const GroupSummary& a, const GroupSummary& b) { return same_fields(a, b); }
};

struct ChildSummary {  // numbers of dispatched and periodic children
  std::int64_t pending = 0, running = 0, dead = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Pending", &ChildSummary::pending);
    visit("Running", &ChildSummary::running);
    visit("Dead", &ChildSummary::dead);
  }
};

struct JobSummary {
  JobId job_id;
  std::string ns;
  std::map<std::string, GroupSummary> summary;
  ChildSummary children;
  Index create_index, modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &JobSummary::job_id);
    visit("Namespace", &JobSummary::ns);
    visit("Summary", &JobSummary::summary);
    visit("Children", &JobSummary::children);
    visit("CreateIndex", &JobSummary::create_index);
    visit("ModifyIndex", &JobSummary::modify_index);
  }
};

// Counts the job's allocations by client status. `queued` comes from the job's newest evaluation.
JobSummary summarize(const Job& job, const std::vector<AllocPtr>& allocs,
                     const std::map<std::string, std::int64_t>& queued);
// The API's list stub of a job as JSON text.
std::string job_stub_to_api(const Job& job, const JobSummary& summary);
// The same without the members that change while a version is current: status, summary and ModifyIndex.
std::string job_stub_of_version(const Job& job);

}  // namespace core::model
