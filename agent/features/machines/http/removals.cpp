// SPDX-License-Identifier: MPL-2.0
// /v1/cluster/removal: what the removal of a machine would strand, its start, and its progress.
#include "agent/features/machines/http/handlers.h"
#include "agent/http/request_body.h"
#include "agent/http/streams.h"
#include "core/features/machines/membership/removal_command.h"
#include "core/features/machines/removal/machines.h"
#include "core/features/volumes/moves/planning.h"
#include "core/server/queries/simulation.h"

namespace agent::http {
namespace {

struct RemovalRequest {
  std::string machine;
  std::optional<core::Duration> deadline;
  bool force = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Machine", &RemovalRequest::machine);
    visit("Deadline", &RemovalRequest::deadline);
    visit("Force", &RemovalRequest::force);
  }
};

using OnRemovalPlan = std::function<void(const cs::RemovalPlan&)>;

core::Result<cs::JobGroups> unplaced_groups(const core::Result<cs::QueryAnswer>& answer) {
  cs::JobGroups groups;
  if (!answer.ok() && answer.error().code == core::Errc::not_found) return groups;  // purged meanwhile
  if (!answer.ok()) return core::within("cannot simulate the drain", answer.error());
  TRY(const auto simulated, core::from_json<cs::Simulated>(*answer->json, {.bytes = answer->json->size()}));
  for (const auto& gap : simulated.unplaced) groups.insert({gap.job, gap.group});
  return groups;
}

void add_stranded(const Call& call, cs::RemovalPlan plan,
                  const std::shared_ptr<const core::model::StateView>& view, const OnRemovalPlan& then) {
  if (!view->node(plan.machine.node)) {
    plan.stranded = cs::stranded_by(*view, cs::last_node_of(*view, plan.machine));
    return then(plan);
  }
  auto query = call.query(cs::Simulate{
      .drain = {plan.machine.node.text}, .region = call.region(), .now = call.api().streams.loop.wall()});
  if (!query.ok()) return call.fail(query.error());
  call.gateway().query(std::move(*query), [=](const core::Result<cs::QueryAnswer>& answer) mutable {
    const auto unplaced = unplaced_groups(answer);
    if (!unplaced.ok()) return call.fail(unplaced.error());
    core::Rng rng(0);  // only for the ids of moves that are not started
    const auto moves = cs::plan_node_moves(*view, plan.machine.node, rng);
    plan.stranded = cs::stranded_by(*view, plan.machine.node, *unplaced, false, &moves);
    then(plan);
  });
}

// Calls `then` with the plan. If there is none, it fails the HTTP call instead.
void with_removal_plan(const Call& call, const std::string& machine, const OnRemovalPlan& then) {
  call.api().self.autopilot(false, [=](const core::Result<cs::AutopilotReport>& report) {
    if (!report.ok()) return call.fail(report.error());
    call.api().gateway.current_state([=, servers = report->health.servers](const auto& view) {
      if (!view.ok()) return call.fail(view.error());
      auto plan = cs::plan_removal(cs::inventory_of(**view, servers), machine);
      plan.ok() ? add_stranded(call, std::move(*plan), *view, then) : call.fail(plan.error());
    });
  });
}

void answer_removal(const Call& call, const std::string& id) {
  call.api().gateway.current_state([call, id](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    const auto removal = core::model::find_removal(**view, id);
    removal ? call.ok(core::to_json(*removal)) : call.fail(404, "removal not found");
  });
}

}  // namespace

core::Status plan_removal(const Call& call) {
  const auto machine = call.request().query.get("machine");
  if (!machine || machine->empty()) return core::invalid("the query parameter \"machine\" is missing");
  with_removal_plan(call, std::string(*machine),
                    [call](const cs::RemovalPlan& plan) { call.ok(core::to_json(plan)); });
  return core::ok_status();
}

core::Status start_removal(const Call& call) {
  TRY(const auto request, body_as<RemovalRequest>(call));
  if (request.machine.empty()) return core::invalid("Machine must be the name or the ID of a machine");
  with_removal_plan(call, request.machine, [call, request](const cs::RemovalPlan& plan) {
    const auto id = plan.machine.id();
    if (plan.done) return answer_removal(call, id);
    if (const auto safe = cs::check_nothing_lost(plan.stranded);
        !safe.ok() && !request.force && !plan.under_way)
      return call.fail(safe.error());
    call.submit(cs::RemoveMachine{plan.machine, request.deadline, request.force},
                [call, id](const core::Result<cs::Answer>& answer) {
                  answer.ok() ? answer_removal(call, id) : call.fail(answer.error());
                });
  });
  return core::ok_status();
}

void removal_status(const Call& call) { answer_removal(call, call.id()); }

}  // namespace agent::http
