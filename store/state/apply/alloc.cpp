// SPDX-License-Identifier: MPL-2.0
// Changes of placed allocations: status reports from clients, and transitions that servers ask for.
#include "store/state/apply/apply.h"

#include "core/base/limits.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;

// Keeps only the newest events, and gives each event a message for people.
void complete_events(model::TaskStates& states) {
  for (auto& [task, state] : states) {
    auto& events = state.events;
    if (events.size() > core::limits::kTaskEventsKept)
      events.erase(events.begin(), events.end() - static_cast<std::ptrdiff_t>(core::limits::kTaskEventsKept));
    for (auto& event : events)
      if (event.display_message.empty()) event.display_message = model::display_message(event);
  }
}

bool is_in_active_deployment(const model::Allocation& alloc, const Draft& draft) {
  const auto deployment = draft.deployment(*alloc.deployment_id);
  return deployment && deployment->active();
}

// The client's first verdict is kept, also after the deployment has ended: drains wait for it. A failure
// makes an allocation unhealthy while its deployment is active or, if it has none, once it has a verdict.
void note_health(model::Allocation& alloc, const model::AllocHealth& told, const Draft& draft) {
  auto healthy = alloc.health.healthy ? alloc.health.healthy : told.healthy;
  if (alloc.client_status == model::ClientStatus::failed &&
      (alloc.deployment_id->empty() ? healthy.has_value() : is_in_active_deployment(alloc, draft)))
    healthy = false;
  if (healthy == alloc.health.healthy) return;
  alloc.health.healthy = healthy;
  alloc.health.at = {draft.time()};
}

// Whether the report was overtaken by a newer one on its way: what has ended does not run again.
bool is_late(const model::AllocClientUpdate& update, const model::Allocation& stored) {
  using enum model::ClientStatus;
  return (stored.client_status == complete || stored.client_status == failed) &&
         (update.client_status == pending || update.client_status == running);
}

// Whether an instance of a service passes its checks is stored with its allocation. The instance gets a new
// index when that changes, so that its watchers wake.
void touch_services(const model::PackedStates& stored, const model::Allocation& now,
                    const model::TaskStates& states, Draft& draft) {
  if (now.client_terminal() || (stored.untroubled() && now.task_states.untroubled())) return;
  const auto services = draft.services_of(now.id);
  const auto before = services.empty() ? model::TaskStates() : stored.unpack();
  for (const auto& service : services)
    if (model::has_unpassed_check(before, service->service_name) !=
        model::has_unpassed_check(states, service->service_name))
      draft.put(*service, true);
}

void take_report(model::AllocClientUpdate& update, model::AllocPtr stored, Draft& draft) {
  const bool reconnects = stored->client_status == model::ClientStatus::unknown && !stored->server_terminal();
  const auto report = [&](model::Allocation& alloc) {
    if (reconnects) {
      alloc.desired_description = {};  // it said that the client is disconnected
      alloc.followup_eval = {};
    }
    alloc.client_status = update.client_status;
    alloc.client_description = std::move(update.client_description);
    const auto states = std::exchange(alloc.task_states, model::PackedStates(update.task_states));
    note_health(alloc, update.health, draft);
    touch_services(states, alloc, update.task_states, draft);
  };
  draft.put_report(std::move(stored), reconnects ? Extent::changing : Extent::reported, std::cref(report));
}

void merge(std::optional<bool>& into, const std::optional<bool>& from) {
  if (from) into = from;
}

}  // namespace

Status apply(model::AllocsUpdatedByClient event, Draft& draft, Applied& applied) {
  for (auto& update : event.allocs) {
    auto stored = draft.alloc(update.id);
    if (!stored) continue;  // deleted by garbage collection meanwhile
    if (is_late(update, *stored)) continue;
    complete_events(update.task_states);
    take_report(update, std::move(stored), draft);
  }
  put_evals(std::move(event.evals), draft, applied);
  return core::ok_status();
}

bool set_transitions(const std::map<core::AllocId, model::DesiredTransition>& allocs, Draft& draft) {
  bool found = false;
  for (const auto& [id, wanted] : allocs) {
    const auto stored = draft.alloc(id);
    if (!stored) continue;
    found = true;
    auto alloc = *stored;
    merge(alloc.desired_transition.migrate, wanted.migrate);
    merge(alloc.desired_transition.reschedule, wanted.reschedule);
    merge(alloc.desired_transition.force_reschedule, wanted.force_reschedule);
    merge(alloc.desired_transition.no_shutdown_delay, wanted.no_shutdown_delay);
    merge(alloc.desired_transition.elsewhere, wanted.elsewhere);
    merge(alloc.desired_transition.surge, wanted.surge);
    draft.put(std::move(alloc), stored, Extent::changing);
  }
  return found;
}

Status apply(model::AllocTransitionsSet event, Draft& draft, Applied& applied) {
  if (!event.allocs.empty() && !set_transitions(event.allocs, draft))
    return Error{Errc::not_found, "alloc not found"};
  put_evals(std::move(event.evals), draft, applied);
  return core::ok_status();
}

}  // namespace store::state
