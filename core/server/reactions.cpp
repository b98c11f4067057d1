// SPDX-License-Identifier: MPL-2.0
// What a batch of applied entries sets off: answers, woken readers, and the leader's duties.
#include <algorithm>
#include <set>
#include <variant>

#include "core/model/settings/epochs.h"
#include "core/model/settings/restore_roll.h"
#include "core/model/volume/csi_rules.h"
#include "core/sched/reconcile/awaited.h"
#include "core/sched/reconcile/dispatch_queue.h"
#include "core/server/feature_table.h"
#include "core/server/state.h"

namespace core::server {
namespace {

void enqueue(State& s, model::EvalPtr eval) { s.duties->broker.enqueue(std::move(eval), s.now, s.wall); }

// An allocation that had not claimed its volumes when a snapshot was saved may have mounted them before the
// restore. Its client does not claim them again, and without a claim another writer could get them.
void claim_again(State& s, const model::Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr || group->volumes.empty() || alloc.client_status != model::ClientStatus::running)
    return;
  const auto epochs = s.view->record(model::kEpochsRecord);
  const auto node = s.view->node(alloc.node_id);
  if (!epochs || !node || alloc.server_terminal() || alloc.create_index >= epochs->create_index) return;
  auto context = setting(s);
  for (const auto& [name, request] : group->volumes) {
    auto prepared = prepare(ClaimCsiVolume{node->id, node->secret_id, alloc.id, name}, context);
    if (auto* write = prepared.ok() ? std::get_if<Write>(&*prepared) : nullptr)
      propose(s, std::move(write->event));
  }
}

// The snapshot may also have the claim of an earlier writer. Until that is released, claim_again() is
// refused.
void claim_freed_volume(State& s, const model::Record& record) {
  if (!s.view->record(model::kEpochsRecord)) return;
  const auto volume = model::csi_volume(record);
  const auto asks_for_it = [&](const model::TaskGroup& group) {
    return std::ranges::any_of(group.volumes, [&](const auto& one) {
      return one.second.type == model::VolumeType::csi && volume.id.starts_with(one.second.source);
    });
  };
  s.view->each_job([&](const model::JobPtr& job) {
    if (job->ns != volume.ns || std::ranges::none_of(job->groups, asks_for_it)) return;
    for (const auto& alloc : s.view->pick_of(model::key(*job), model::is_live))
      if (!volume.claims.contains(alloc->id)) claim_again(s, *alloc);
  });
}

bool is_restore_roll(const model::Record& record) {
  return record.kind == model::kRestoreRollRecord.kind && record.name == model::kRestoreRollRecord.name;
}

struct React {
  State& s;
  Index index;

  void operator()(const model::JobChanged&) const {}
  // Its blocked evaluation is kept until the next one cancels or replaces it: forgotten, it would never end.
  void operator()(const model::JobRemoved&) const {}

  void operator()(const model::NodeChanged& c) const {
    if (c.node->status == model::NodeStatus::down) s.duties->heartbeats.forget(c.node->id);
    if (c.node->takes_work()) unblock(c.node->computed_class);
    if (c.node->away() && model::is_awaited_after_restore(*s.view, c.node->id)) unblock_escaped(s, index);
  }
  void operator()(const model::NodeRemoved& c) const { s.duties->heartbeats.forget(c.node); }

  void operator()(const model::EvalChanged& c) const {
    auto& duties = *s.duties;
    const auto& eval = c.eval;
    switch (eval->status) {
      case model::EvalStatus::pending:
        return enqueue(s, eval);
      case model::EvalStatus::blocked:
        duties.broker.remove(eval->id);
        return keep_blocked(s, eval);
      case model::EvalStatus::complete:
      case model::EvalStatus::failed:
      case model::EvalStatus::canceled:
        duties.broker.remove(eval->id);
        duties.blocked.forget(*eval);
        if (eval->placed_all()) duties.blocked.forget(eval->job_key());
        return;
    }
    UNREACHABLE();
  }
  void operator()(const model::EvalRemoved& c) const { s.duties->broker.remove(c.eval); }

  void operator()(const model::AllocChanged& c) const {
    if (!c.server_side) claim_again(s, *c.alloc);
    if (!c.alloc->terminal()) return;
    if (const auto node = s.view->node(c.alloc->node_id)) unblock(node->computed_class);
  }
  void operator()(const model::AllocRemoved&) const {}
  void operator()(const model::DeploymentChanged&) const {}
  void operator()(const model::DeploymentRemoved&) const {}
  void operator()(const model::ServiceChanged&) const {}
  void operator()(const model::ServiceRemoved&) const {}
  // A host volume may be ready, or may be had in other ways; a claim on one may be gone.
  void operator()(const model::RecordChanged& c) const {
    if (is_restore_roll(*c.record)) unblock_escaped(s, index);
    if (changes_suspects(*c.record)) update_suspects(s);
  }
  void operator()(const model::RecordRemoved& c) const {
    if (c.record->kind == model::RecordKind::host_volume_claim || is_restore_roll(*c.record))
      unblock_escaped(s, index);
  }
  void operator()(const model::VariableChanged&) const {}
  void operator()(const model::RootKeyChanged&) const {}
  void operator()(const model::RequestSettled&) const {}
  void operator()(const model::RequestForgotten&) const {}

 private:
  void unblock(const std::string& computed_class) const {
    for (auto& eval : s.duties->blocked.unblock(computed_class, index)) enqueue(s, std::move(eval));
  }
};

// The job of which others may wait for what the change brings.
std::optional<model::JobKey> furthered(const model::Fact& fact) {
  if (const auto* c = fact.get_if<model::AllocChanged>()) return c->alloc->job_key();
  if (const auto* c = fact.get_if<model::JobChanged>()) return model::key(*c->job);
  if (const auto* c = fact.get_if<model::EvalChanged>()) return c->eval->job_key();
  if (const auto* c = fact.get_if<model::DeploymentChanged>()) return c->deployment->job_key();
  return std::nullopt;
}

// A queue may be long, so only its head is looked at.
void wake_queue(State& s, const model::JobKey& parent) {
  for (const auto& child : sched::head_of_queue(parent, *s.view))
    for (const auto& eval : s.duties->blocked.waiting_for(key(*child)))
      if (eval->job_id == child->id && sched::may_go_on(*s.view, *eval)) {
        s.duties->blocked.forget(*eval);
        enqueue(s, eval);
      }
}

// The parameterized job in whose queue the change may have made room.
std::optional<model::JobKey> queue_of(const model::Fact& fact) {
  model::JobPtr job;
  if (const auto* changed = fact.get_if<model::JobChanged>()) job = changed->job;
  if (const auto* removed = fact.get_if<model::JobRemoved>()) job = removed->before;
  if (const auto* alloc = fact.get_if<model::AllocChanged>();
      alloc != nullptr && alloc->alloc->client_terminal())
    job = alloc->alloc->job;
  if (!job || !job->parameterized) return std::nullopt;
  return job->dispatched ? model::JobKey{job->ns, {job->parent_id}} : key(*job);
}

// Finding a job's place in a queue reads all of the queue, so its evaluation is left to wake_queue().
std::optional<model::JobKey> queue_of(const model::Evaluation& eval, const model::StateView& view) {
  const auto job = view.job(eval.job_key());
  if (!job || !sched::has_queue(*job, view)) return std::nullopt;
  return model::JobKey{job->ns, {job->parent_id}};
}

// Each job is looked at once, however much of it changed.
void wake_waiting(State& s, const std::vector<model::Change>& changes) {
  auto& blocked = s.duties->blocked;
  if (!blocked.any_waits_for_jobs()) return;
  std::set<model::JobKey> jobs, queues;
  for (const auto& change : changes) {
    if (auto job = furthered(change.fact)) jobs.insert(std::move(*job));
    if (auto parent = queue_of(change.fact)) queues.insert(std::move(*parent));
  }
  for (const auto& job : jobs)
    for (const auto& eval : blocked.waiting_for(job)) {
      if (auto parent = queue_of(*eval, *s.view)) {
        queues.insert(std::move(*parent));
      } else if (sched::may_go_on(*s.view, *eval)) {
        blocked.forget(*eval);
        enqueue(s, eval);
      }
    }
  for (const auto& parent : queues) wake_queue(s, parent);
}

void answer_barriers(State& s, Output& out) {
  for (const auto ticket : s.reads.take_applied(s.applied)) {
    Answer answer;
    answer.index = s.view->index();
    out.replies.push_back({ticket, std::move(answer)});
  }
}

}  // namespace

void keep_blocked(State& s, const model::EvalPtr& eval) {
  if (!eval->waits_for.empty() && !queue_of(*eval, *s.view) && sched::may_go_on(*s.view, *eval))
    return enqueue(s, eval);
  if (auto again = s.duties->blocked.block(eval)) enqueue(s, std::move(*again));
}

void resume_evals(State& s) {
  std::set<model::JobKey> queues;
  s.view->each_eval([&](const model::EvalPtr& eval) {
    if (eval->status == model::EvalStatus::pending) enqueue(s, eval);
    if (eval->status != model::EvalStatus::blocked) return;
    keep_blocked(s, eval);
    if (auto parent = queue_of(*eval, *s.view)) queues.insert(std::move(*parent));
  });
  for (const auto& parent : queues) wake_queue(s, parent);
}

void unblock_escaped(State& s, Index index) {
  for (auto& eval : s.duties->blocked.unblock_escaped(index)) enqueue(s, std::move(eval));
}

void unblock_all_classes(State& s, Index index) {
  s.view->each_node([&](const model::NodePtr& node) {
    for (auto& eval : s.duties->blocked.unblock(node->computed_class, index)) enqueue(s, std::move(eval));
  });
}

void on_csi_change(State& s, const model::Change& change) {
  if (!s.duties->csi_claims.on_change(change, s.now)) return;
  if (const auto* freed = change.fact.get_if<model::RecordChanged>()) claim_freed_volume(s, *freed->record);
  unblock_escaped(s, change.index);
}

void on_applied(State& s, Applied input, Output& out) {
  ASSERT(input.view != nullptr);
  ASSERT(input.view->index() >= s.view->index());
  ASSERT(input.applied >= s.applied);
  s.view = std::move(input.view);
  s.applied = input.applied;
  s.pressure.on_applied(s.applied);
  if (has_only_outline(s)) {
    ASSERT(input.replaced && input.entries.empty());
    LOG(s.log, info, "the state is loaded", {"index", s.applied});
    s.loading->on_whole(out.replies);
  }
  if (input.replaced || s.view->records_index() != s.records_seen) read_settings(s);
  step_raft(s, raft::Applied{s.applied}, out);
  Index before;
  for (const auto& entry : input.entries) {
    ASSERT(before < entry.id.index && entry.id.index <= s.applied);
    before = entry.id.index;
    if (entry.payload)
      s.compaction.on_applied(entry.payload->size(), entry.type == model::SnapshotPieceSent::kType);
    const auto answered = out.replies.size();
    s.proposals.on_applied(entry, out.replies);
    if (entry.repeats && out.replies.size() > answered) name_child(out.replies.back().result, *s.view);
  }
  answer_barriers(s, out);
  const auto woken = input.replaced ? s.reads.take_all() : s.reads.take_woken(input.changes);
  out.woken.insert(out.woken.end(), woken.begin(), woken.end());
  call_hooks(&Feature::server, &FeatureTable::on_applied, s, input, out);
  // The duties may refer to objects that the restore removed, so they are rebuilt.
  if (s.duties && input.replaced) {
    renew_duties(s);
  } else if (s.duties) {
    std::set<NodeId> spoke;
    for (const auto& change : input.changes) {
      change.fact.visit(React{s, change.index});
      call_hooks(&Feature::server, &FeatureTable::react, s, change);
      if (const auto* changed = change.fact.get_if<model::AllocChanged>())
        spoke.insert(changed->alloc->node_id);
      for (const auto& duty : all_duties()) duty.on_change(s, change);
    }
    wake_waiting(s, input.changes);
    welcome_back(s, spoke);
    settle_plans(s, out);
  } else if (s.elected && !input.entries.empty() && input.entries.back().id.term == *s.elected) {
    take_up_duties(s);
  }
  // The pieces of the restored snapshot are still in the log. A new snapshot allows the log to drop them.
  const bool restored = input.replaced && !input.entries.empty();
  out.take_snapshot = take_due_snapshot(s, restored);
}

bool take_due_snapshot(State& s, bool forced) {
  constexpr Duration kLull = 10s;
  if (!forced && s.pressure.behind(s.now, kLull) && s.compaction.can_wait()) return false;
  return s.compaction.take_due(s.applied, forced);
}

}  // namespace core::server
