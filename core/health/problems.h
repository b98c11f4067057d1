// SPDX-License-Identifier: MPL-2.0
// The problems of jobs, and the list as it is stored.
#pragma once

#include "core/health/verdict.h"

namespace core::health {

// The runs of a periodic or parameterized job are reported as that job. `cause`: the verdict's first.
// `homeless`: the groups with an instance that lacks a node.
Problem job_problem(const model::StateView& view, const model::Job& job, const model::JobHealth& health,
                    const Cause& cause, const std::vector<const model::TaskGroup*>& homeless);
// Whether a problem that began at this time followed closely on the job's present version.
bool follows_release(const model::Job& job, WallTime since);
// The causes of a problem, as `nomad why` prints them.
std::string describe(const Problem& problem, const model::StateView& view, WallTime now);

model::Record problem_record(const Problem& problem);
// The worst first, and among equals the oldest.
std::vector<Problem> listed_problems(const model::StateView& view);

// Quotes the name if a shell would not read it as one word.
std::string as_shell_word(const std::string& name);
// The job as commands take it, with its namespace.
std::string job_argument(const model::JobKey& job);
// What the ids of the problems of its routes begin with.
inline std::string route_problems_of(const model::JobKey& job) {
  return "route/" + job.ns + "/" + job.id.text + "/";
}

}  // namespace core::health
