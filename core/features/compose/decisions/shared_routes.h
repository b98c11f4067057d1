// SPDX-License-Identifier: MPL-2.0
// Finds projects that take visitors from each other, such as `-p staging` of production's file. A route is a
// host with a path, or a TCP port. Only projects of one namespace can share one (ingress/owners.h).
//
// Sharing may be intended, and earlier releases allowed it. So it counts only for a route that a project has
// gained while another one had it. The leader records that in the newcomer's job, as a kSharedRouteNote.
#pragma once

#include "core/health/problem.h"
#include "core/model/view.h"

namespace core::compose {

// The values of kSharedRouteNote for `next`. `stored` is null for a new job.
std::vector<std::string> routes_taken(const model::Job* stored, const model::Job& next,
                                      const model::StateView& view);

// A warning for each route whose visitors `next` would begin to share with `other`.
std::vector<std::string> sharing_warnings(const model::Job* registered, const model::Job& next,
                                          const model::Job& other);

// A problem for each taken route that both projects serve now.
std::vector<health::Suspicion> shared_route_problems(const model::StateView& view);

}  // namespace core::compose
