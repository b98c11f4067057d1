// SPDX-License-Identifier: MPL-2.0
// What the problems of a job's routes mean for the job. The ingress finds them.
#pragma once

#include "core/health/waits.h"

namespace core::health {

// The stored ones.
std::vector<const Problem*> listed_route_problems(const model::StateView& view, const model::Job& job);
// They are problems of their own, so their causes have no kind. A cause has an instance behind the route, if
// its output may tell why requests fail.
Findings judge_routes(const model::StateView& view, const model::Job& job,
                      const std::vector<model::AllocPtr>& allocs);
// The text of the problem's cause in the verdict of its job.
inline std::string route_cause_text(const Problem& route) { return route.object_id + ": " + route.detail; }

}  // namespace core::health
