// SPDX-License-Identifier: MPL-2.0
// What the feature `compose` adds to a server.
#include "core/features/compose/decisions/shared_routes.h"
#include "core/features/compose/registration.h"
#include "core/server/feature_table.h"
#include "core/server/state.h"

namespace core::server {
namespace {

Status complete_compose_job(model::Job& job, bool as_written, const model::StateView& view, Answer&) {
  if (as_written) compose::complete_project(job, view);
  return ok_status();
}

// The ingress decides when the routes are searched.
void find_shared_routes(State& s, ProblemSource::Findings& out) {
  for (auto& one : compose::shared_route_problems(*s.view)) out.found.push_back(std::move(one));
}

constexpr ProblemSource kComposeProblems[] = {{leader::ProblemTracker::Part::routes, find_shared_routes}};

}  // namespace

extern const FeatureTable kComposeTable{.problems = kComposeProblems, .complete_job = complete_compose_job};

}  // namespace core::server
