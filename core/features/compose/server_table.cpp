// SPDX-License-Identifier: MPL-2.0
// What the feature `compose` adds to a server.
#include "core/features/compose/decisions/shared_routes.h"
#include "core/features/compose/registration.h"
#include "core/features/compose/server/commands.h"
#include "core/features/compose/server/lock.h"
#include "core/server/feature_rows.h"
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

constexpr CommandRow kComposeCommands[] = {command_row<BeginProjectOperation>(),
                                           command_row<CancelProjectOperation>()};

Command cancel_operation(const procedures::Procedure& operation) {
  return CancelProjectOperation{{operation.ns, {operation.subject_id}}, operation.id};
}

constexpr ProcedureSteps kComposeProcedures[] = {
    {procedures::Kind::up, next_in_operation, cancel_operation},
    {procedures::Kind::down, next_in_operation, cancel_operation}};

// A snapshot that was taken during `down -v` must not delete the volumes that the project has after a
// restore.
void forget_operations(const model::StateView&, const model::StateView& restored, RecordChanges& out) {
  restored.each_record_in(model::ProjectOperations::kPlace,
                          [&](const model::RecordPtr& record) { out[key(*record)] = nullptr; });
}

}  // namespace

extern const FeatureTable kComposeTable{.commands = kComposeCommands,
                                        .problems = kComposeProblems,
                                        .procedures = kComposeProcedures,
                                        .complete_job = complete_compose_job,
                                        .admit_job = check_project_unlocked,
                                        .outlast_restore = forget_operations};

}  // namespace core::server
