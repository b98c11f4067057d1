// SPDX-License-Identifier: MPL-2.0
// The list of jobs that `job status` prints.
#pragma once

#include <string>

#include "cli/call.h"
#include "core/model/job/job.h"

namespace cli {

// A job in the API's list, which has fewer fields.
struct JobStub {
  core::JobId id;
  std::string ns, type, parent;
  std::int64_t priority = 0;
  core::model::JobStatus status{};
  bool stop = false, periodic = false, parameterized = false;
  core::WallTime submit_time;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &JobStub::id);
    visit("Namespace", &JobStub::ns);
    visit("ParentID", &JobStub::parent);
    visit("Type", &JobStub::type);
    visit("Priority", &JobStub::priority);
    visit("Status", &JobStub::status);
    visit("Stop", &JobStub::stop);
    visit("Periodic", &JobStub::periodic);
    visit("ParameterizedJob", &JobStub::parameterized);
    visit("SubmitTime", &JobStub::submit_time);
  }
};

template <class AnyJob>
std::string job_status_text(const AnyJob& job) {
  return std::string(core::to_word(job.status)) + (job.stop ? " (stopped)" : "");
}

core::Result<int> list_jobs(const Call& call);

}  // namespace cli
