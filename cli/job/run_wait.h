// SPDX-License-Identifier: MPL-2.0
// `job run -wait`: follows a batch job to its end.
#pragma once

#include "cli/call.h"

namespace cli {

// The answer to a job's submission. The version is older than the request if the job has not changed.
struct Registration {
  core::Index version, request;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobModifyIndex", &Registration::version);
    visit("EvalCreateIndex", &Registration::request);
  }
};

// Prints the output of the allocations of the registered version. Returns the exit code of the
// first task that has failed for good, 0 if none has, and 1 if the job was stopped or no task gave a code.
core::Result<int> wait_for_batch(const Call& call, const core::model::Job& job,
                                 const Registration& registered);

}  // namespace cli
