// SPDX-License-Identifier: MPL-2.0
// /v1/compose/:project: begins `up` and `down` as procedures, and shows them with the project's lock.
#include <algorithm>

#include "agent/http/feature_table.h"
#include "agent/http/jobs/registration.h"
#include "agent/http/request_body.h"
#include "core/base/limits/compose_operations.h"
#include "core/features/compose/model/request.h"
#include "core/features/compose/server/commands.h"
#include "core/features/compose/server/lock.h"
#include "core/model/validation/warnings.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

using core::model::ProjectRequest;
using core::model::ProjectVerb;

core::Status check_project_rights(const Call& call, const ProjectRequest& request) {
  const auto& work = request.work;
  const std::pair<bool, Right> needs[] = {
      {!request.jobs.empty() || !request.deferred_jobs.empty(), Right::submit_job},
      {work.stops_job || !work.paused_schedules.empty() || !work.removed_jobs.empty(), Right::deregister_job},
      {work.purges_job || !work.removed_jobs.empty(), Right::purge_job},
      {!work.volumes.empty(), Right::host_volume_delete}};
  for (const auto& [needed, right] : needs)
    if (needed && !may(call.asker(), right, call.ns()))
      return permission_denied(call.asker(), describe(right, call.ns()));
  return core::ok_status();
}

// The command names its user, which nobody can check. So the token or the address is shown beside it.
std::string holder_name(const Call& call, const std::string& claimed) {
  const auto printable = [](std::string text) {
    constexpr std::size_t kShownBytes = 80;
    text.resize(std::min(text.size(), kShownBytes));
    std::ranges::replace_if(
        text, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
    return text;
  };
  const auto& identity = call.asker().identity;
  const auto checked = identity && !identity->name.empty() ? "token " + printable(identity->name)
                                                           : "from " + call.origin().address;
  return (claimed.empty() ? "a client" : printable(claimed)) + " (" + checked + ")";
}

struct Handover {
  ProjectRequest request;
  cs::BeginProjectOperation command;
  core::model::ProjectResponse response = {};
  std::vector<std::string> warnings = {};
};

// Variables only help later commands, so a token without the right to write them may still run `up`.
void take_variables(const Call& call, Handover& handover) {
  for (auto& [path, items] : handover.request.variables) {
    cs::SetVariable set;
    set.variable = {call.ns(), path};
    set.items = std::move(items);
    if (core::model::check_variable_path(path).ok() && core::model::check_variable_items(set.items).ok() &&
        may_variable(call.asker(), set.variable, Right::variables_write))
      handover.command.variables.push_back(std::move(set));
    else
      handover.response.skipped_variables.push_back(path);
  }
}

// A conflict has a JSON body, by which the command knows that it may wait and try again.
void submit_handover(const Call& call, const std::shared_ptr<Handover>& handover) {
  call.submit(std::move(handover->command), [call, handover](const core::Result<cs::Answer>& answer) {
    if (!answer.ok() && answer.error().code == core::Errc::in_use) {
      auto conflict = Response::json(net::http::Body(
          core::to_json(std::map<std::string, std::string>{{"Error", answer.error().detail}})));
      conflict.status = 409;
      return call.send(std::move(conflict));
    }
    if (!answer.ok()) return call.fail(answer.error());
    auto& [request, command, response, warnings] = *handover;
    warnings.insert(warnings.end(), answer->warnings.begin(), answer->warnings.end());
    response.evaluation = answer->eval_id;
    response.job_modify_index = answer->job_modify_index;
    response.warnings = core::model::warning_text(warnings);
    call.ok(core::to_json(response), answer->index);
  });
}

void settle_next_job(const Call& call, const std::shared_ptr<Handover>& handover) {
  const auto& request = handover->request;
  const auto& command = handover->command;
  const bool deferred = command.jobs.size() == request.jobs.size();
  if (deferred && command.deferred_jobs.size() == request.deferred_jobs.size())
    return submit_handover(call, handover);
  const auto& text =
      (deferred ? request.deferred_jobs[command.deferred_jobs.size()] : request.jobs[command.jobs.size()])
          .text;
  const auto body = core::json::parse(text);
  if (!body.ok()) return call.fail(body.error());
  with_registration(
      call, body->root(), [call, handover, deferred](cs::RegisterJob job, std::vector<std::string> warnings) {
        if (job.job.id == handover->command.project.id) handover->warnings = std::move(warnings);
        (deferred ? handover->command.deferred_jobs : handover->command.jobs).push_back(std::move(job));
        settle_next_job(call, handover);
      });
}

template <ProjectVerb kVerb>
core::Status begin_project_operation(const Call& call) {
  using core::limits::kOperationJobsMax;
  if (call.ns() == "*") return core::invalid("a project needs a specific namespace, not \"*\"");
  // Unlike body_as(), this does not count the objects of all jobs together. Each job has its own limit.
  TRY(const auto document, call.body());
  ProjectRequest request;
  TRY(core::decode(document.root(), request));
  TRY(check_members<ProjectRequest>(call, document.root()));
  TRY(check_project_rights(call, request));
  if (request.jobs.size() + request.deferred_jobs.size() > kOperationJobsMax)
    return core::Error{core::Errc::too_large,
                       "an operation has at most " + std::to_string(kOperationJobsMax) + " jobs"};
  cs::BeginProjectOperation command{.project = {call.ns(), {call.id()}},
                                    .id = net::secure::random_uuid(),
                                    .verb = kVerb,
                                    .by = holder_name(call, request.by),
                                    .job_modify_index = request.job_modify_index,
                                    .work = request.work,
                                    .intent = request.intent};
  const auto handover = std::make_shared<Handover>(Handover{std::move(request), std::move(command)});
  handover->response.operation = handover->command.id;
  take_variables(call, *handover);
  settle_next_job(call, handover);
  return core::ok_status();
}

void read_project_operations(const Call& call) {
  call.gateway().current_state([call](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    const core::model::StateView& state = **view;
    const core::model::JobKey project{call.ns(), {call.id()}};
    core::model::ProjectStatus status{cs::project_lock(state, project)};
    if (const auto* stored = state.get<core::model::ProjectOperations>(core::model::operations_name(project)))
      status.operations = stored->operations;
    call.ok(core::to_json(status));
  });
}

constexpr Route kComposeRoutes[] = {
    {"/v1/compose/:project/operations", kGet, Right::read_job, read_project_operations, "", For::server},
    {"/v1/compose/:project/up", kWrite, Right::submit_job, begin_project_operation<ProjectVerb::up>, "",
     For::server},
    {"/v1/compose/:project/down", kWrite, Right::deregister_job, begin_project_operation<ProjectVerb::down>,
     "", For::server},
};

}  // namespace

extern const FeatureTable kComposeHttpTable{.routes = kComposeRoutes};

}  // namespace agent::http
