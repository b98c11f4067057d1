// SPDX-License-Identifier: MPL-2.0
#include "core/leader/health_tracker.h"

#include "core/health/waits.h"
#include "core/model/node/disk_report.h"
#include "core/model/stored_record.h"

namespace core::leader {
namespace {

constexpr Duration kHealthInterval = 1s;
// A slice reads about this many objects, and holds up the server's loop for a few milliseconds.
constexpr std::size_t kSliceWork = 2000;
constexpr Duration kSlicePause = 10ms;
// Large rounds are followed by longer pauses, so that judging takes a small share of the leader's time.
constexpr Duration kPausePerObject = 60us, kPauseMax = 4s;

const model::JobHealth* health_in(const model::Fact& fact) {
  if (const auto* changed = fact.get_if<model::RecordChanged>())
    return model::contents_of<model::JobHealth>(*changed->record);
  if (const auto* removed = fact.get_if<model::RecordRemoved>())
    return model::contents_of<model::JobHealth>(*removed->record);
  return nullptr;
}

}  // namespace

void HealthTracker::rebuild(const model::StateView& view, Instant now) {
  *this = HealthTracker();
  view.each_node([&](const model::NodePtr& node) {
    if (health::lacks_firewall(*node)) unwalled_.insert(node->id);
  });
  view.each_job([&](const model::JobPtr& job) { touch(job->ns, job->id, now); });
  view.each_record(model::RecordKind::job_health, [&](const model::RecordPtr& record) {
    if (const auto* health = model::contents_of<model::JobHealth>(*record))
      touch(health->ns, health->job_id, now);
  });
  view.each_record(model::RecordKind::problem, [&](const model::RecordPtr& record) {
    const auto* problem = model::contents_of<health::Problem>(*record);
    if (problem != nullptr && problem->kind == health::ObjectKind::job)
      touch(problem->ns, {problem->name}, now);
  });
}

// A plan or a report changes many allocations of one job in a row.
void HealthTracker::touch(const std::string& ns, const JobId& job, Instant now) {
  if (last_touched_.id == job && last_touched_.ns == ns) return;
  last_touched_ = {ns, job};
  dirty_.insert(last_touched_);
  if (!due_) due_ = now + kHealthInterval;
}

void HealthTracker::on_change(const model::Change& change, Instant now) {
  const auto& fact = change.fact;
  if (const auto* alloc = fact.get_if<model::AllocChanged>())
    return touch(alloc->alloc->ns, alloc->alloc->job_id, now);
  if (const auto* eval = fact.get_if<model::EvalChanged>())
    return touch(eval->eval->ns, eval->eval->job_id, now);
  if (const auto* job = fact.get_if<model::JobChanged>()) return touch(job->job->ns, job->job->id, now);
  if (const auto* gone = fact.get_if<model::JobRemoved>()) return touch(gone->job.ns, gone->job.id, now);
  if (const auto* gone = fact.get_if<model::AllocRemoved>()) return touch(gone->job.ns, gone->job.id, now);
  if (const auto* one = fact.get_if<model::DeploymentChanged>())
    return touch(one->deployment->ns, one->deployment->job_id, now);
  if (const auto* one = fact.get_if<model::NodeChanged>()) {
    const auto& id = one->node->id;
    if (health::lacks_firewall(*one->node) ? unwalled_.insert(id).second : unwalled_.erase(id) > 0)
      dirty_nodes_.insert(id);
    if (model::DiskReport::of(*one->node).consumer) dirty_nodes_.insert(id);
  }
  if (const auto* record = model::record_in(change))
    if (const auto* problem = model::contents_of<health::Problem>(*record);
        problem != nullptr && problem->kind == health::ObjectKind::route)
      touch(problem->ns, {problem->name}, now);
  const auto* health = health_in(fact);
  if (health == nullptr) return;
  agenda.erase({health->ns, health->job_id});
  // A job reads the stored verdicts of its earlier runs.
  if (!health->parent_id.empty()) touch(health->ns, {health->parent_id}, now);
}

model::RecordsChanged HealthTracker::advance(const model::StateView& view, Instant now, WallTime wall,
                                             ProblemTracker& problems) {
  model::RecordsChanged out;
  for (const auto& node : std::exchange(dirty_nodes_, {}))
    for (const auto& alloc : view.allocs_on(node)) touch(alloc->ns, alloc->job_id, now);
  for (const auto& due : {timed_.take_due(now), agenda.take_due(now)})
    for (const auto& job : due) touch(job.ns, job.id, now);
  if (!due_) problems.note_all_seen(ProblemTracker::Part::jobs);
  if (!due_ || now < *due_) return out;
  if (round_.empty()) {
    round_.swap(dirty_);
    last_touched_ = {};
    work_ = 0;
    std::set<model::JobKey> parents;
    for (const auto& key : round_)
      if (const auto job = key.id.text.find('/') != std::string::npos ? view.job(key) : nullptr;
          job && !job->parent_id.empty())
        parents.insert({key.ns, {job->parent_id}});
    round_.merge(parents);
  }
  for (const auto until = work_ + kSliceWork; work_ < until && !round_.empty();)
    work_ += update(round_.extract(round_.begin()).value(), view, now, wall, problems, out);
  if (round_.empty()) problems.note_all_seen(ProblemTracker::Part::jobs);
  due_.reset();
  if (!round_.empty())
    due_ = now + kSlicePause;
  else if (!dirty_.empty())
    due_ = now + std::clamp<Duration>(kPausePerObject * static_cast<std::int64_t>(work_), kHealthInterval,
                                      kPauseMax);
  return out;
}

std::size_t HealthTracker::update(const model::JobKey& key, const model::StateView& view, Instant now,
                                  WallTime wall, ProblemTracker& problems, model::RecordsChanged& out) {
  // The stored verdict is about to change, so there is nothing to compare with.
  if (agenda.contains(key)) {
    touch(key.ns, key.id, now);
    return 1;
  }
  timed_.erase(key);
  const auto job = view.job(key);
  const auto* stored = model::stored_health(view, key);
  if (!job) {
    problems.report(key, std::nullopt, now, wall);
    if (stored == nullptr) return 1;
    out.removed.push_back(model::health_key(key));
    agenda.await_outcome(key);
    return 1;
  }
  const auto verdict = health::judge(view, *job, wall);
  problems.report(key, verdict.problem, now, wall);
  if (verdict.changes_at) timed_.set(key, now + (*verdict.changes_at - wall));
  const model::JobHealth& health = verdict;
  if (stored != nullptr ? *stored != health : !job->ends() || needs_attention(health.health)) {
    out.records.push_back(model::health_record(health));
    agenda.await_outcome(key);
  }
  return verdict.work;
}

}  // namespace core::leader
