// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "core/model/alloc/deployed.h"
#include "core/server/commands/commands.h"

namespace core::server {
namespace {

using Verb = DeploymentVerb;
using model::DeploymentStatus;

Result<model::DeploymentPtr> find_deployment(const DeploymentId& id, const Setting& s) {
  const auto found = s.view.deployment(id);
  if (!found) return Error{Errc::rejected, "deployment not found"};
  return found;
}

// One evaluation of the deployment's job; none if the job no longer exists.
std::vector<model::Evaluation> deployment_evals(const model::Deployment& deployment, Setting& s) {
  const auto job = s.view.job(deployment.job_key());
  if (!job) return {};
  auto eval = make_eval(*job, model::trigger::kDeploymentWatcher, s);
  eval.deployment_id = deployment.id;
  return {std::move(eval)};
}

template <class Event>
Prepared written(Event event) {
  Answer answer;
  if (!event.evals.empty()) answer.eval_id = event.evals.front().id;
  return Write{std::move(event), std::move(answer)};
}

model::DeploymentStatusSet status_event(const model::Deployment& deployment, Verb verb, Setting& s) {
  model::DeploymentStatusSet event{.deployment = deployment.id,
                                   .status = DeploymentStatus::running,
                                   .description = "",
                                   .revert = false,
                                   .evals = {}};
  if (verb == Verb::pause) {
    event.status = DeploymentStatus::paused;
    event.description = model::deployment::kPaused;
    return event;  // a pause needs no evaluation
  }
  if (verb == Verb::fail) {
    event.status = DeploymentStatus::failed;
    event.description = model::deployment::kFailedByHand;
    event.revert = std::any_of(deployment.groups.begin(), deployment.groups.end(),
                               [](const auto& group) { return group.second.auto_revert; });
  }
  event.evals = deployment_evals(deployment, s);
  return event;
}

}  // namespace

Result<Prepared> prepare(const ChangeDeployment& command, Setting& s) {
  TRY(const auto deployment, find_deployment(command.deployment, s));
  if (!deployment->active())
    return Error{Errc::rejected, "can't " + std::string(to_word(command.verb)) + " terminal deployment"};
  if (command.verb == Verb::unblock)
    return Error{Errc::rejected, "can't unblock " + std::string(to_word(deployment->status)) + " deployment"};
  if (command.verb != Verb::promote) return written(status_event(*deployment, command.verb, s));
  const auto faults = model::promotion_faults(*deployment, command.groups,
                                              [&](const AllocId& id) { return s.view.alloc(id); });
  if (!faults.empty()) return Error{Errc::rejected, model::multi_error(faults)};
  return written(model::DeploymentPromoted{
      .deployment = deployment->id, .groups = command.groups, .evals = deployment_evals(*deployment, s)});
}

Result<Prepared> prepare(SetAllocHealth&& command, Setting& s) {
  TRY(const auto deployment, find_deployment(command.health.deployment, s));
  if (!deployment->active())
    return Error{Errc::rejected, "can't set health of allocations for a terminal deployment"};
  command.health.evals = deployment_evals(*deployment, s);
  return written(std::move(command.health));
}

}  // namespace core::server
