// SPDX-License-Identifier: MPL-2.0
// /v1/procedures and /v1/procedure/:procedure. Those about volumes need the rights for volumes in their
// namespace, and those about jobs the rights for jobs.
#include "agent/http/routes.h"
#include "core/procedures/adapters.h"
#include "core/server/procedures/kinds.h"

namespace agent::http {

namespace {

using core::procedures::Procedure;

// With its row of the table of stages, which the web pages do not have.
struct ShownProcedure : Procedure {
  std::string text;
  bool running = false, cancelable = false;
  std::int64_t step = 0, steps = 0;  // among the stages that are no end; a procedure may skip some
  ShownProcedure() = default;
  explicit ShownProcedure(const Procedure& one)
      : Procedure(one), text(row().text), running(active()), cancelable(row().cancelable) {
    const auto stages = core::procedures::stages_of(kind);
    steps = std::ranges::count_if(stages, [](const auto& each) { return !each.next.empty(); });
    step = std::min<std::int64_t>(
        std::ranges::find(stages, stage, &core::procedures::Stage::name) - stages.begin() + 1, steps);
  }
  template <class Visit>
  static void fields(Visit&& visit) {
    Procedure::fields(visit);
    visit("StageText", &ShownProcedure::text);
    visit("Active", &ShownProcedure::running);
    visit("Cancelable", &ShownProcedure::cancelable);
    visit("Step", &ShownProcedure::step);
    visit("Steps", &ShownProcedure::steps);
  }
};

bool may_see(const Call& call, const Procedure& one) {
  if (one.ns.empty()) return may(call.asker(), Right::operator_read, "");
  return (call.ns() == "*" || call.ns() == one.ns) &&
         may(call.asker(), is_about_job(one.kind) ? Right::read_job : Right::host_volume_read, one.ns);
}

bool may_list_procedures(const Call& call) {
  return may(call.asker(), Right::host_volume_read, call.ns()) || may(call.asker(), Right::operator_read, "");
}

void refuse_listing(const Call& call) {
  call.fail(permission_denied(call.asker(), describe(Right::host_volume_read, call.ns()) + ", or " +
                                                describe(Right::operator_read, "")));
}

void with_procedures(const Call& call, std::function<void(std::vector<Procedure>)> then) {
  if (!may_list_procedures(call) && !may(call.asker(), Right::read_job, call.ns()))
    return refuse_listing(call);
  call.api().gateway.current_state([call, then = std::move(then)](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    auto all = core::procedures::all_procedures(**view);
    std::erase_if(all, [&](const Procedure& one) { return !may_see(call, one); });
    // To somebody who may only read jobs, an empty list would say that nothing is under way.
    if (all.empty() && !may_list_procedures(call)) return refuse_listing(call);
    then(std::move(all));
  });
}

Right right_to_cancel(const Procedure& one) {
  if (one.ns.empty()) return Right::management;
  return is_about_job(one.kind) ? Right::submit_job : Right::host_volume_delete;
}

void with_procedure(const Call& call, std::function<void(const Procedure&)> then) {
  with_procedures(call, [call, then = std::move(then)](const std::vector<Procedure>& all) {
    const auto found = std::ranges::find(all, call.id(), &Procedure::id);
    found == all.end() ? call.fail(404, "procedure not found") : then(*found);
  });
}

}  // namespace

void list_procedures(const Call& call) {
  with_procedures(call, [call](const std::vector<Procedure>& all) {
    call.ok(all.empty() ? "[]" : core::to_json(std::vector<ShownProcedure>(all.begin(), all.end())));
  });
}

void read_procedure(const Call& call) {
  with_procedure(call, [call](const Procedure& one) { call.ok(core::to_json(ShownProcedure(one))); });
}

void cancel_procedure(const Call& call) {
  with_procedure(call, [call](const Procedure& one) {
    const auto right = right_to_cancel(one);
    if (!may(call.asker(), right, one.ns))
      return call.fail(permission_denied(call.asker(), describe(right, one.ns)));
    auto command = cs::cancellation(one);
    if (!command.ok()) return call.fail(command.error());
    call.submit(std::move(*command), [call](const core::Result<cs::Answer>& done) {
      done.ok() ? call.ok_empty(done->index) : call.fail(done.error());
    });
  });
}

}  // namespace agent::http
