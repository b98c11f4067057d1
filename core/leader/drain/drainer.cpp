// SPDX-License-Identifier: MPL-2.0
#include "core/leader/drain/drainer.h"

#include <algorithm>

#include "core/model/alloc/migration.h"
#include "core/model/settings/restore_roll.h"

namespace core::leader {
namespace {

using model::AllocPtr;
using model::StateView;

// Allocations that are stopped at the deadline can hand over only after it.
constexpr Duration kOvertime = 15s;

// `forced`: the drain's deadline has passed, so that waiting for a replacement is not enough.
bool is_marked(const model::Allocation& alloc, bool forced) {
  return alloc.desired_transition.migrate.value_or(false) ||
         (!forced && alloc.desired_transition.surge.value_or(false));
}

bool is_type(const model::Allocation& alloc, std::string_view type) {
  return alloc.job && alloc.job->type == type;
}

}  // namespace

void Drainer::rebuild(const StateView& view) {
  *this = Drainer();
  view.each_node([&](const model::NodePtr& node) {
    if (!node->drain) return;
    draining_.try_emplace(node->id);
    dirty_nodes_.insert(node->id);
  });
}

void Drainer::forget(const NodeId& node) {
  const auto it = draining_.find(node);
  if (it == draining_.end()) return;
  watch_jobs(node, it->second, {});
  draining_.erase(it);
  dirty_nodes_.erase(node);
  deadlines_.erase(node);
  agenda.erase(node);
}

void Drainer::on_change(const model::Change& change) {
  struct Note {
    Drainer& self;
    void operator()(const model::NodeChanged& c) const {
      if (!c.node->drain) return self.forget(c.node->id);
      self.draining_.try_emplace(c.node->id);
      self.dirty_nodes_.insert(c.node->id);
    }
    void operator()(const model::NodeRemoved& c) const { self.forget(c.node); }
    void operator()(const model::AllocChanged& c) const { alloc(c.alloc->node_id, c.alloc->job_key()); }
    void operator()(const model::AllocRemoved& c) const { alloc(c.node, c.job); }
    void operator()(const model::JobChanged& c) const { job(key(*c.job)); }
    void operator()(const model::JobRemoved& c) const { job(c.job); }
    void operator()(const model::EvalChanged&) const {}
    void operator()(const model::EvalRemoved&) const {}
    void operator()(const model::DeploymentChanged&) const {}
    void operator()(const model::DeploymentRemoved&) const {}
    void operator()(const model::ServiceChanged&) const {}
    void operator()(const model::ServiceRemoved&) const {}
    void operator()(const model::RecordChanged& c) const { record(*c.record); }
    void operator()(const model::RecordRemoved& c) const { record(*c.record); }
    void operator()(const model::VariableChanged&) const {}
    void operator()(const model::RootKeyChanged&) const {}
    void operator()(const model::RequestSettled&) const {}
    void operator()(const model::RequestForgotten&) const {}

    void alloc(const NodeId& node, const model::JobKey& of) const {
      if (self.draining_.contains(node)) self.dirty_nodes_.insert(node);
      job(of);
    }
    void job(const model::JobKey& key) const {
      const auto nodes = self.nodes_of_.find(key);
      if (nodes == self.nodes_of_.end()) return;
      self.dirty_jobs_.insert(key);
      for (const auto& node : nodes->second)
        if (self.draining_.at(node).handing_over.contains(key)) self.dirty_nodes_.insert(node);
    }
    // A released claim, or a node that has reported after a restore, is no longer in its record.
    void record(const model::Record& changed) const {
      const auto& roll = model::kRestoreRollRecord;
      if (changed.kind != model::RecordKind::csi_volume && changed.kind != model::RecordKind::volume_move &&
          (changed.kind != roll.kind || changed.name != roll.name))
        return;
      for (const auto& [node, draining] : self.draining_) self.dirty_nodes_.insert(node);
    }
  };
  change.fact.visit(Note{*this});
}

Drainer::Step Drainer::advance(const StateView& view, Instant now, WallTime wall) {
  Step step;
  for (auto& node : deadlines_.take_due(now)) dirty_nodes_.insert(std::move(node));
  for (auto& node : agenda.take_due(now)) {
    auto& draining = draining_.at(node);
    draining.asked.clear();
    draining.forced.clear();
    draining.done_asked = false;
    dirty_nodes_.insert(std::move(node));
  }
  for (auto& due : verdicts_due_.take_due(now))
    if (nodes_of_.contains(due.first)) dirty_jobs_.insert(std::move(due.first));
  while (const auto node = dirty_nodes_.take(now)) look_at(*node, view, now, wall, step);
  while (const auto job = dirty_jobs_.take(now)) next_batches(*job, view, now, wall, step);
  return step;
}

// Sets a timer until the deadline has passed. The deadline is wall time, set when the drain was ordered; the
// timer only triggers the next check. It is no longer than the drain may take: a wall clock that was set back
// may be corrected meanwhile.
bool Drainer::past_deadline(const model::Node& node, Instant now, WallTime wall) {
  const auto& drain = *node.drain;
  if (drain.deadline < Duration::zero()) return true;
  if (drain.deadline == Duration::zero()) return false;
  const auto left = drain.force_deadline.at - wall;
  if (left <= Duration::zero()) return true;
  deadlines_.set(node.id, now + std::min<Duration>({left, drain.deadline, 24h}));
  return false;
}

void Drainer::look_at(const NodeId& id, const StateView& view, Instant now, WallTime wall, Step& step) {
  const auto node = view.node(id);
  if (!node || !node->drain) return forget(id);
  auto& draining = draining_[id];
  std::erase_if(draining.asked, [&](const AllocId& asked) {
    const auto alloc = view.alloc(asked);
    return !alloc || is_marked(*alloc, false);
  });
  const bool forced = past_deadline(*node, now, wall);
  if (!forced) draining.overtime_ends.reset();  // the operator may have moved the deadline
  const auto rest = drain_rest(*node, view, draining.overtime_ends && *draining.overtime_ends <= now);
  dirty_nodes_.charge(1 + rest.work.size() + rest.system.size());
  std::set<model::JobKey> jobs;
  draining.movable.clear();
  for (const auto& alloc : rest.work) {
    if (alloc->terminal() || (!forced && rest.with_volumes.contains(alloc->id))) continue;
    draining.movable.insert(alloc->id);
    if (forced)
      force(*alloc, step);
    else if (is_type(*alloc, "service"))
      jobs.insert(alloc->job_key());
  }
  if (forced || rest.work.empty())
    for (const auto& alloc : rest.system)
      if (!alloc->terminal() && (forced || !rest.with_volumes.contains(alloc->id))) mark(*alloc, step);
  for (const auto& job : jobs) dirty_jobs_.insert(job);
  draining.handing_over.clear();
  for (const auto* list : {&rest.copying, &rest.unplaced})
    for (const auto& alloc : *list) draining.handing_over.insert(alloc->job_key());
  jobs.insert(draining.handing_over.begin(), draining.handing_over.end());
  watch_jobs(id, draining, std::move(jobs));
  if (waits_for_hand_over(*node, rest, forced, now) || rest.runs() || draining.done_asked) return;
  // It may run allocations that the restored state does not know.
  if (!node->away() && model::is_awaited_after_restore(view, id)) return;
  draining.done_asked = true;
  agenda.await_outcome(id);
  step.done.push_back(id);
  if (auto left = rest.left_behind(); !left.empty()) step.left_behind.emplace(id, std::move(left));
}

// Past the deadline, data that has nowhere to go is not waited for. Nothing can be fetched from a node that
// is away.
bool Drainer::waits_for_hand_over(const model::Node& node, const DrainRest& rest, bool forced, Instant now) {
  if (node.away() || !rest.hands_over()) return false;
  if (!forced || !rest.work.empty()) return true;
  if (rest.copying.empty() && rest.attached.empty() && rest.moving.empty()) return false;
  auto& ends = draining_.at(node.id).overtime_ends;
  if (!ends) ends = now + kOvertime;
  if (*ends <= now) return false;
  deadlines_.set(node.id, *ends);
  return true;
}

void Drainer::watch_jobs(const NodeId& id, Draining& draining, std::set<model::JobKey> jobs) {
  for (const auto& job : draining.jobs) {
    if (jobs.contains(job)) continue;
    const auto it = nodes_of_.find(job);
    it->second.erase(id);
    if (it->second.empty()) nodes_of_.erase(it);
  }
  for (const auto& job : jobs) nodes_of_[job].insert(id);
  draining.jobs = std::move(jobs);
}

void Drainer::next_batches(const model::JobKey& key, const StateView& view, Instant now, WallTime wall,
                           Step& step) {
  const auto job = view.job(key);
  if (!job || job->stop) return;  // the scheduler stops all of it anyway
  std::map<std::string, std::vector<AllocPtr>> by_group;
  for (auto& alloc : view.pick_of(key, model::is_live))
    by_group[alloc->task_group].push_back(std::move(alloc));
  for (const auto& group : job->groups)
    if (const auto it = by_group.find(group.name); it != by_group.end())
      next_batch(group, it->second, now, wall, step);
}

// Marks as many running allocations as may be missing at once: those that run and are not new, less what the
// group must keep running. An allocation that does not run yet may go at any time.
void Drainer::next_batch(const model::TaskGroup& group, const std::vector<AllocPtr>& allocs, Instant now,
                         WallTime wall, Step& step) {
  dirty_jobs_.charge(allocs.size());
  const auto max_parallel = group.migrate ? group.migrate->max_parallel : 1;
  const auto is_running = [](const model::Allocation& a) {
    return a.client_status == model::ClientStatus::running;
  };
  std::int64_t running = 0;
  for (const auto& alloc : allocs)
    if (is_running(*alloc) && !marked(*alloc) && !waits_for_verdict(*alloc, now, wall)) ++running;
  auto spare = running - (group.count.value_or(1) - max_parallel);
  for (const auto& alloc : allocs) {
    const auto node = draining_.find(alloc->node_id);
    if (node == draining_.end() || marked(*alloc) || !node->second.movable.contains(alloc->id)) continue;
    if (dirty_nodes_.contains(alloc->node_id)) continue;  // `movable` is out of date
    if (is_running(*alloc) && spare-- <= 0) continue;
    mark(*alloc, step);
    if (group.migrate && group.migrate->surge && is_running(*alloc) && !alloc->is_canary())
      step.migrate[alloc->id] = {.migrate = {}, .reschedule = {}, .force_reschedule = {}, .surge = true};
  }
}

// A replacement counts once its client has judged its health, either way. Some are never judged: those with
// health_check = "manual". So the wait ends at healthy_deadline, for
// which a timer is set.
bool Drainer::waits_for_verdict(const model::Allocation& alloc, Instant now, WallTime wall) {
  if (!model::awaits_verdict(alloc)) return false;
  auto since = alloc.create_time;  // or the end of its wait for its predecessor, as on its client
  for (const auto& [task, state] : alloc.task_states.unpack())
    if (state.restarts == 0) since = std::max(since, state.started_at.at);
  const auto left = model::migrate_of(alloc).healthy_deadline - std::max(wall - since, Duration{});
  if (left <= Duration::zero()) return false;
  verdicts_due_.set({alloc.job_key(), alloc.id}, now + std::min<Duration>(left, 24h));
  return true;
}

bool Drainer::marked(const model::Allocation& alloc) const {
  if (is_marked(alloc, false)) return true;
  const auto it = draining_.find(alloc.node_id);
  return it != draining_.end() && it->second.asked.contains(alloc.id);
}

void Drainer::force(const model::Allocation& alloc, Step& step) {
  if (!is_marked(alloc, false)) return mark(alloc, step);
  if (is_marked(alloc, true) || !draining_.at(alloc.node_id).forced.insert(alloc.id).second) return;
  agenda.await_outcome(alloc.node_id);
  step.migrate[alloc.id].migrate = true;
}

void Drainer::mark(const model::Allocation& alloc, Step& step) {
  if (marked(alloc)) return;
  draining_.at(alloc.node_id).asked.insert(alloc.id);
  agenda.await_outcome(alloc.node_id);
  step.migrate[alloc.id].migrate = true;
}

}  // namespace core::leader
