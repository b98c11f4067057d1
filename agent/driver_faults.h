// SPDX-License-Identifier: MPL-2.0
// Finds errors in the driver options of a job's tasks before the job is placed.
#pragma once

#include <string>
#include <vector>

#include "core/model/job/job.h"

namespace agent {

// Why servers refuse the job: one sentence for each task with an option that its driver does not know, and
// for each container with a wrong value.
std::vector<std::string> driver_faults(const core::model::Job& job);

struct StartFault {
  std::size_t group = 0;  // an index
  std::string task;
  std::string option;  // the name in the `config` block that the sentence is about
  std::string sentence;
};
// The same, and also the tasks that servers accept but no node could start: a value is wrong or missing,
// or a port label is unknown. Values with ${...} are not judged.
std::vector<StartFault> start_faults(const core::model::Job& job);

// core::model::warnings(), and the warnings about drivers and their options.
std::vector<std::string> job_warnings(const core::model::Job& job);

}  // namespace agent
