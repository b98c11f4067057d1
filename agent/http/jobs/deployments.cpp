// SPDX-License-Identifier: MPL-2.0
// Actions of operators on deployments.
#include "agent/http/request_body.h"
#include "agent/http/routes.h"

namespace agent::http {
namespace {

using core::server::Answer;
using core::server::ChangeDeployment;
using Verb = core::server::DeploymentVerb;

struct DeploymentBody {
  std::string deployment;
  std::optional<bool> pause;
  bool all = false;
  std::vector<std::string> groups;
  std::vector<core::AllocId> healthy, unhealthy;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DeploymentID", &DeploymentBody::deployment);
    visit("Pause", &DeploymentBody::pause);
    visit("All", &DeploymentBody::all);
    visit("Groups", &DeploymentBody::groups);
    visit("HealthyAllocationIDs", &DeploymentBody::healthy);
    visit("UnhealthyAllocationIDs", &DeploymentBody::unhealthy);
  }
};

core::Result<DeploymentBody> deployment_body(const Call& call) {
  TRY(auto body, body_as<DeploymentBody>(call));
  if (body.deployment.empty()) return core::invalid("DeploymentID must be specified");
  if (body.deployment != call.id())
    return core::invalid(
        "Deployment ID does not match: the ID in the request body differs from the one in the URL");
  return body;
}

std::string deployment_answer(const Answer& answer) {
  core::json::Writer w;
  w.begin_object();
  w.key("EvalID");
  w.string(answer.eval_id.text);
  w.key("EvalCreateIndex");
  w.uint64(answer.eval_create_index.value);
  w.key("DeploymentModifyIndex");
  w.uint64(answer.index.value);
  w.key("RevertedJobVersion");
  core::encode(w, answer.reverted_to);
  w.key("Index");
  w.uint64(answer.index.value);
  w.end_object();
  return w.take();
}

void change(const Call& call, Verb verb, std::vector<std::string> groups = {}) {
  call.write(ChangeDeployment{.deployment = {call.id()}, .verb = verb, .groups = std::move(groups)},
             deployment_answer);
}

}  // namespace

// The body may be left out.
core::Status fail_deployment(const Call& call) {
  if (call.request().body.empty()) {
    change(call, Verb::fail);
    return core::ok_status();
  }
  TRY(const auto body, body_as<DeploymentBody>(call));
  if (!body.deployment.empty() && body.deployment != call.id())
    return core::invalid(
        "Deployment ID does not match: the ID in the request body differs from the one in the URL");
  change(call, Verb::fail);
  return core::ok_status();
}

core::Status pause_deployment(const Call& call) {
  TRY(const auto body, deployment_body(call));
  if (!body.pause) return core::invalid("Pause must be specified");
  change(call, *body.pause ? Verb::pause : Verb::resume);
  return core::ok_status();
}

core::Status promote_deployment(const Call& call) {
  TRY(const auto body, deployment_body(call));
  if (body.all && !body.groups.empty()) return core::invalid("All and Groups cannot both be given");
  if (!body.all && body.groups.empty()) return core::invalid("either Groups or All must be set");
  change(call, Verb::promote, body.groups);
  return core::ok_status();
}

void unblock_deployment(const Call& call) {
  const auto body = deployment_body(call);
  body.ok() ? change(call, Verb::unblock) : call.fail(body.error());
}

core::Status set_alloc_health(const Call& call) {
  TRY(const auto body, deployment_body(call));
  if (body.healthy.empty() && body.unhealthy.empty())
    return core::invalid("at least one allocation must be named as healthy or unhealthy");
  call.write(
      core::server::SetAllocHealth{
          {.deployment = {call.id()}, .healthy = body.healthy, .unhealthy = body.unhealthy, .evals = {}}},
      deployment_answer);
  return core::ok_status();
}

}  // namespace agent::http
