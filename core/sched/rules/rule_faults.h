// SPDX-License-Identifier: MPL-2.0
// Constraints and affinities whose regular expression or version range does not parse, so that they hold on
// no node. Values that come from the node, like "${meta.wanted}", cannot be checked.
#pragma once

#include <string>
#include <vector>

#include "core/model/job/job.h"

namespace core::sched {

// One sentence for each, of the job, its groups and their tasks.
std::vector<std::string> constraint_faults(const model::Job& job);
std::vector<std::string> affinity_faults(const model::Job& job);

// Why servers refuse the job: the errors of model::validate(), or else its constraint_faults().
std::vector<std::string> job_faults(const model::Job& job);

}  // namespace core::sched
