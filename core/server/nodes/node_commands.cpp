// SPDX-License-Identifier: MPL-2.0
#include <map>

#include "core/model/alloc/absence.h"
#include "core/model/alloc/task_clock.h"
#include "core/model/alloc/task_end.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/restore_roll.h"
#include "core/model/validation/repeated_text.h"
#include "core/sched/feasible/feasible.h"
#include "core/server/commands/commands.h"
#include "core/server/feature_table.h"
#include "core/server/nodes/drain_event.h"
#include "core/server/nodes/identity.h"
#include "core/server/proposals.h"

namespace core::server {
namespace {

const Error kNodeNotFound{Errc::not_found, "node not found"};

std::vector<EvalId> ids(const std::vector<model::Evaluation>& evals) {
  std::vector<EvalId> out;
  for (const auto& eval : evals) out.push_back(eval.id);
  return out;
}

template <class Event>
Prepared write(Event event) {
  Answer answer;
  answer.eval_ids = ids(event.evals);
  return Write{std::move(event), std::move(answer)};
}

// The servers want the allocation to run, but it has failed, or its client stopped it: after too long without
// contact to the servers, or because the agent shut down with all its tasks.
bool wants_replacement(const model::Allocation& alloc, const model::AllocClientUpdate& update) {
  const bool over =
      update.client_status == model::ClientStatus::failed ||
      (update.client_status == model::ClientStatus::complete && model::interrupted(update.task_states));
  // An allocation of a system job is not tried on another node, and its client has used up all restarts.
  if (alloc.job->everywhere(alloc.task_group) && !model::interrupted(update.task_states)) return false;
  // The follow-up of one that had not ended yet was for a disconnect of its node, and may be canceled.
  const bool seen_to = alloc.client_terminal() && !alloc.followup_eval->empty();
  if (!over || alloc.server_terminal() || !alloc.next_allocation->empty() || seen_to) return false;
  // A restarted client reports its ends again. Another evaluation would show a dead job as pending.
  return alloc.client_status != update.client_status ||
         (alloc.client_status == model::ClientStatus::complete &&
          !model::interrupted(alloc.task_states.unpack()));
}

// Whether the report settles an allocation whose node was away. Its job is evaluated, which also cancels the
// delayed evaluation that waits for the node.
bool ends_absence(const model::Allocation& alloc, const model::AllocClientUpdate& update) {
  if (alloc.terminal()) return false;
  return alloc.client_status == model::ClientStatus::unknown ||
         (!alloc.followup_eval->empty() && update.client_status == model::ClientStatus::complete);
}

// The jobs with allocations on the node that have not ended, in their current versions.
std::map<model::JobKey, model::JobPtr> jobs_on(const NodeId& node, const Setting& s) {
  std::map<model::JobKey, model::JobPtr> jobs;
  for (const auto& alloc : s.view.pick_on(node, model::holds_room)) {
    if (jobs.contains(alloc->job_key())) continue;
    const auto current = s.view.job(alloc->job_key());
    jobs.emplace(alloc->job_key(), current ? current : alloc->job);
  }
  return jobs;
}

std::vector<model::Evaluation> evals_for(const std::map<model::JobKey, model::JobPtr>& jobs,
                                         const NodeId& node, Index node_modify_index,
                                         std::string_view triggered_by, Setting& s) {
  std::vector<model::Evaluation> evals;
  for (const auto& [key, job] : jobs) {
    auto eval = make_eval(*job, triggered_by, s);
    eval.node_id = node;
    eval.node_modify_index = node_modify_index;
    evals.push_back(std::move(eval));
  }
  return evals;
}

// The node is reconnecting and has not reported all allocations that became unknown while it was away. It
// gets no new work before it has.
bool awaits_reports(const model::Node& node, const Setting& s) {
  return node.status != model::NodeStatus::ready &&
         model::awaits_reports(s.view.pick_on(node.id, model::is_live));
}

// Whether the node may now suit jobs that it did not suit before.
bool is_another(const model::Node& before, const model::Node& now) {
  return !before.takes_work() || before.computed_class != now.computed_class ||
         before.datacenter != now.datacenter || before.node_pool != now.node_pool;
}

// A node needs two things to take work: to be ready, and to be eligible. A command that brings one of them
// does not see the other while that is still on its way through the log.
bool has_writes_in_flight(const Setting& s) { return s.proposals != nullptr && s.proposals->in_flight() > 0; }

bool arrives_when_ready(const model::Node& then, const Setting& s) {
  return then.takes_work() || (then.status == model::NodeStatus::ready && has_writes_in_flight(s));
}

bool arrives_when_eligible(const model::Node& then, const Setting& s) {
  return then.takes_work() ||
         (!then.drain && then.eligibility == model::Eligibility::eligible && has_writes_in_flight(s));
}

}  // namespace

Result<model::NodePtr> authenticated(const NodeId& id, const std::string& secret, const Setting& s) {
  const auto node = s.view.node(id);
  if (!node) return kNodeNotFound;
  TRY(model::check_secret(*node, secret));
  TRY(model::check_release(*node));
  return node;
}

std::vector<model::Evaluation> make_node_evals(const NodeId& node, Index node_modify_index,
                                               std::string_view triggered_by, Setting& s) {
  return evals_for(jobs_on(node, s), node, node_modify_index, triggered_by, s);
}

std::vector<model::Evaluation> make_arrival_evals(const model::Node& node, Index node_modify_index,
                                                  Setting& s) {
  auto jobs = jobs_on(node.id, s);
  const auto add = [&](const model::JobPtr& job) {
    if (job->any_group_everywhere() && !job->starts_others() && sched::in_reach(*job, node))
      jobs.emplace(model::key(*job), job);
  };
  s.view.each_job_everywhere(add);
  // Their own evaluations may be done before the node is there.
  if (s.proposals != nullptr) s.proposals->each_job(add);
  return evals_for(jobs, node.id, node_modify_index, model::trigger::kNodeUpdate, s);
}

Result<Prepared> prepare(RegisterNode&& command, Setting& s) {
  auto& node = command.node;
  TRY(model::check_release(node));
  TRY(model::validate(node));
  TRY(model::check_repeated_text(node));
  const auto stored = s.view.node(node.id);
  if (stored) TRY(model::check_secret(*stored, node.secret_id));
  TRY(auto member, check_registration(command, stored.get(), s));
  node.computed_class = model::compute_class(node);
  node.status_updated_at = s.now;
  model::trim_conditions(node.conditions);
  model::date_conditions(node.conditions, stored ? stored->conditions : model::Conditions{}, s.now);
  if (stored && node.status == model::NodeStatus::ready && awaits_reports(*stored, s)) {
    node.status = model::NodeStatus::initializing;
    node.status_description = model::kAwaitsReports;
  }
  model::NodeRegistered event{.node = std::move(node), .evals = {}, .by = std::move(member)};
  const auto index = stored ? stored->modify_index : Index{};
  auto then = event.node;  // eligibility and drain are set on the servers
  if (stored) then.eligibility = stored->eligibility, then.drain = stored->drain;
  if (then.takes_work() && (!stored || is_another(*stored, then)))
    event.evals = make_arrival_evals(then, index, s);
  else if (then.away() || (stored && stored->away()))
    event.evals = make_node_evals(then.id, index, model::trigger::kNodeUpdate, s);
  return write(std::move(event));
}

Result<Prepared> prepare(const UpdateNodeStatus& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  TRY(auto bound, check_heartbeat(command, *node, s));
  const bool reports = command.status == model::NodeStatus::ready && awaits_reports(*node, s);
  const auto status = reports ? model::NodeStatus::initializing : command.status;
  if (node->status == status) {
    Answer answer;
    answer.node_modify_index = node->modify_index;
    if (bound) return Prepared(Write{std::move(*bound), std::move(answer)});
    return Prepared(std::move(answer));
  }
  const bool comes_back = node->away() && command.status == model::NodeStatus::ready;
  model::NodeStatusChanged event;
  event.nodes.push_back({.node = node->id,
                         .status = status,
                         .description = reports ? model::kAwaitsReports : "",
                         .event = comes_back ? "Node reregistered by heartbeat" : ""});
  auto then = *node;
  then.status = status;
  if (arrives_when_ready(then, s))
    event.evals = make_arrival_evals(then, node->modify_index, s);
  else if (comes_back || command.status == model::NodeStatus::down)
    event.evals = make_node_evals(node->id, node->modify_index, model::trigger::kNodeUpdate, s);
  return write(std::move(event));
}

Result<model::NodeDrainChanged> drain_event(const DrainNode& command, Setting& s) {
  const auto node = s.view.node(command.node);
  if (!node) return Error{Errc::rejected, "node not found"};
  model::NodeDrainChanged event{.node = command.node,
                                .drain = command.drain,
                                .mark_eligible = command.mark_eligible,
                                .event = "Node drain disabled",
                                .evals = {},
                                .meta = command.meta};
  if (event.drain) {
    event.event = node->drain ? "Node drain stategy updated" : "Node drain strategy set";
    event.drain->started_at = node->drain ? node->drain->started_at : Timestamp{s.now};
    event.drain->force_deadline = {};
    if (event.drain->deadline > Duration::zero())
      event.drain->force_deadline = Timestamp{s.now + event.drain->deadline};
  }
  auto then = *node;
  then.drain = event.drain;
  if (event.mark_eligible) then.eligibility = model::Eligibility::eligible;
  event.evals = arrives_when_eligible(then, s)
                    ? make_arrival_evals(then, node->modify_index, s)
                    : make_node_evals(node->id, node->modify_index, model::trigger::kNodeDrain, s);
  return event;
}

Result<Prepared> prepare(const DrainNode& command, Setting& s) {
  TRY(auto event, drain_event(command, s));
  Answer answer;
  answer.eval_ids = ids(event.evals);
  call_hooks(&Feature::server, &FeatureTable::complete_drain, event, s, answer);
  if (event.drain)
    call_hooks(&Feature::server, &FeatureTable::warn_of_ineligible, event.node, s.view, answer);
  return Prepared(Write{std::move(event), std::move(answer)});
}

// A purge is the operator's word that the machine is off, so it only warns.
Result<Prepared> prepare(const PurgeNode& command, Setting& s) {
  const auto node = s.view.node(command.node);
  if (!node && model::is_awaited_after_restore(s.view, command.node)) {
    const auto epoch = s.view.record(model::kRestoreRollRecord)->create_index;
    return Prepared(Write{model::RestoreRollCalled{.epoch = epoch, .released = {command.node}}, {}});
  }
  if (!node) return Error{Errc::rejected, "node not found"};
  model::NodesDeregistered event{
      .nodes = {node->id},
      .evals = make_node_evals(node->id, node->modify_index, model::trigger::kNodeUpdate, s),
      .collected_by = ""};
  Answer answer;
  for (const auto& eval : event.evals) answer.eval_ids.push_back(eval.id);
  call_hooks(&Feature::server, &FeatureTable::warn_of_purge, node->id, s.view, answer);
  return Prepared(Write{std::move(event), std::move(answer)});
}

Result<Prepared> prepare(const SetEligibility& command, Setting& s) {
  const auto node = s.view.node(command.node);
  if (!node) return Error{Errc::rejected, "node not found"};
  if (node->drain && command.eligibility == model::Eligibility::eligible)
    return Error{Errc::rejected,
                 "can not set node's scheduling eligibility to eligible while it is draining"};
  model::NodeEligibilityChanged event{.node = command.node, .eligibility = command.eligibility, .evals = {}};
  auto then = *node;
  then.eligibility = command.eligibility;
  if (arrives_when_eligible(then, s) && !node->takes_work())
    event.evals = make_arrival_evals(then, node->modify_index, s);
  auto prepared = write(std::move(event));
  if (command.eligibility != model::Eligibility::eligible)
    call_hooks(&Feature::server, &FeatureTable::warn_of_ineligible, command.node, s.view,
               std::get<Write>(prepared).answer);
  return prepared;
}

Result<Prepared> prepare(const EvaluateNode& command, Setting& s) {
  if (command.node.empty()) return Error{Errc::rejected, "missing node ID for evaluation"};
  const auto node = s.view.node(command.node);
  if (!node) return Error{Errc::rejected, "node not found"};
  model::EvalsUpdated event{
      node->takes_work() ? make_arrival_evals(*node, node->modify_index, s)
                         : make_node_evals(node->id, node->modify_index, model::trigger::kNodeUpdate, s)};
  Answer answer;
  answer.node_modify_index = node->modify_index;
  if (event.evals.empty()) {
    answer.index = s.view.index();
    return Prepared(std::move(answer));
  }
  answer.eval_ids = ids(event.evals);
  return Prepared(Write{std::move(event), std::move(answer)});
}

namespace {

// Whether a scheduler waits for this report: for a prefetch, or for the health of a replacement whose
// predecessor still runs (migrate.surge).
bool ends_wait(const model::Allocation& alloc, const model::AllocClientUpdate& update,
               const model::StateView& view) {
  if (alloc.desired_transition.prefetch.value_or(false) &&
      model::prefetched_of(update.task_states) != model::prefetched_of(alloc.task_states.unpack()))
    return true;
  if (alloc.health.healthy || !update.health.healthy || alloc.previous_allocation->empty()) return false;
  const auto job = view.job(alloc.job_key());
  const auto* group = job ? job->group(alloc.task_group) : nullptr;
  auto previous = view.alloc(*alloc.previous_allocation);
  // An earlier replacement may have ended before it was healthy.
  while (previous && previous->terminal() && !previous->is_healthy() &&
         !previous->previous_allocation->empty())
    previous = view.alloc(*previous->previous_allocation);
  // An unhealthy replacement is stopped if the drain was cancelled.
  if (!*update.health.healthy)
    return previous && !previous->terminal() && previous->desired_transition.surge.value_or(false);
  return (group != nullptr && group->migrate && group->migrate->surge) ||
         (previous && previous->desired_transition.surge.value_or(false));
}

void date_task_conditions(model::AllocClientUpdate& update, const model::Allocation& alloc,
                          const Setting& s) {
  for (auto& [name, task] : update.task_states) {
    if (task.conditions.empty()) continue;
    model::date_conditions(task.conditions, alloc.task_states.unpack()[name].conditions, s.now);
  }
}

}  // namespace

Result<Prepared> prepare(UpdateAllocs&& command, Setting& s) {
  TRY(authenticated(command.node, command.secret_id, s));
  model::AllocsUpdatedByClient event{.allocs = {}, .evals = {}};
  std::map<model::JobKey, model::JobPtr> failed, back, awaited;
  event.allocs.reserve(command.allocs.size());
  for (auto& reported : command.allocs) {
    const auto alloc = s.view.alloc(reported.id);
    if (!alloc) continue;  // collected meanwhile
    if (alloc->node_id != command.node)
      return Error{Errc::denied, "allocation " + reported.id.text + " is not on this node"};
    model::trim_report(reported, *alloc);
    call_hooks(&Feature::server, &FeatureTable::check_report, reported.task_states, *alloc, s.view);
    date_task_conditions(reported, *alloc, s);
    model::measure_lag(reported.task_states, alloc->task_states, s.now);
    const auto& update = event.allocs.emplace_back(std::move(reported));
    if (ends_wait(*alloc, update, s.view))
      if (const auto job = s.view.job(alloc->job_key())) awaited.emplace(alloc->job_key(), job);
    if (ends_absence(*alloc, update))
      if (const auto job = s.view.job(alloc->job_key())) back.emplace(alloc->job_key(), job);
    if (!wants_replacement(*alloc, update)) continue;
    if (const auto job = s.view.job(alloc->job_key()); job && !job->stop)
      failed.emplace(alloc->job_key(), job);
  }
  if (event.allocs.empty()) return Prepared(Answer{});
  for (const auto& [key, job] : failed)
    event.evals.push_back(make_eval(*job, model::trigger::kAllocFailure, s));
  for (const auto& [key, job] : back)
    if (!failed.contains(key)) event.evals.push_back(make_eval(*job, model::trigger::kReconnect, s));
  for (const auto& [key, job] : awaited)
    if (!failed.contains(key) && !back.contains(key))
      event.evals.push_back(make_eval(*job, model::trigger::kDeploymentWatcher, s));
  return write(std::move(event));
}

}  // namespace core::server
