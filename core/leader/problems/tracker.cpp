// SPDX-License-Identifier: MPL-2.0
#include "core/leader/problems/tracker.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/base/text/utf8.h"
#include "core/health/problems.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/stored_record.h"

namespace core::leader {
namespace {

using health::Problem;

// Changes that come together are looked at together.
constexpr Duration kProblemsGathered = 500ms;
constexpr Duration kReceiversAwaited = 5s, kProblemsPause = 10ms;
// One step reads about this many objects for nodes, and writes this many records.
constexpr std::size_t kNodeSliceWork = 2000, kProblemsPerEvent = 200;

}  // namespace

ProblemTracker::Subject ProblemTracker::subject_of(const Problem& problem) {
  switch (problem.kind) {
    case health::ObjectKind::job:
      return {Part::jobs, problem.ns + "/" + problem.name};
    case health::ObjectKind::node:
      return {Part::nodes, problem.name};
    case health::ObjectKind::server:
    case health::ObjectKind::backup:
      return {problem.ns.empty() ? Part::servers : Part::volumes, ""};
    case health::ObjectKind::volume:
    case health::ObjectKind::procedure:
      return {Part::volumes, ""};
    case health::ObjectKind::route:
      return {Part::routes, ""};
    case health::ObjectKind::certificate:
      return {Part::certificates, ""};
    case health::ObjectKind::webhook:
      return {Part::webhooks, ""};
  }
  UNREACHABLE();
}

void ProblemTracker::rebuild(const model::StateView& view, Instant now, WallTime wall) {
  *this = ProblemTracker();
  view.each_node([&](const model::NodePtr& node) {
    machines_[node->name].nodes.push_back(node);
    names_[node->id] = node->name;
    node_round_.insert(node->name);
  });
  view.each_record(model::RecordKind::problem, [&](const model::RecordPtr& record) {
    const auto* problem = model::contents_of<Problem>(*record);
    if (problem == nullptr) return (void)unstored_.insert(record->name);
    current_[problem->id] = *problem;
    changed_.insert(problem->id);
    suspected_[subject_of(*problem)][problem->id] = now;
    if (problem->kind != health::ObjectKind::node) return;
    machines_[problem->name].past.recall(*problem, wall);
    node_round_.insert(problem->name);
  });
  go_on_at_ = now;
  parts_due_ = {{Part::servers, now}, {Part::certificates, now}};
  view.each_record(model::RecordKind::volume_backups, [&](const auto&) { parts_due_[Part::volumes] = now; });
  if (suspected_.contains({Part::volumes, ""})) parts_due_[Part::volumes] = now;
  // The alerts get a moment to say whether a receiver still refuses.
  if (suspected_.contains({Part::webhooks, ""})) parts_due_[Part::webhooks] = now + kReceiversAwaited;
}

void ProblemTracker::set_receiver_problems(std::vector<Problem> problems) {
  of_receivers_ = std::move(problems);
  receivers_changed_ = true;
}

void ProblemTracker::touch_node(const std::string& name, Instant at) {
  nodes_due_.set(name, std::min(nodes_due_.find(name).value_or(at), at));
}

void ProblemTracker::forget_node(const NodeId& id, Instant now) {
  const auto name = names_.extract(id);
  if (name.empty()) return;
  std::erase_if(machines_[name.mapped()].nodes, [&](const model::NodePtr& node) { return node->id == id; });
  touch_node(name.mapped(), now + kProblemsGathered);
}

void ProblemTracker::on_change(const model::Change& change, Instant now, WallTime wall) {
  if (const auto* changed = change.fact.get_if<model::NodeChanged>()) {
    const auto& node = changed->node;
    auto& machine = machines_[node->name];
    for (const auto& before : machine.nodes)
      if (before->id == node->id) machine.past.note(*before, *node, wall);
    forget_node(node->id, now);
    machine.nodes.push_back(node);
    names_[node->id] = node->name;
    return touch_node(node->name, now + kProblemsGathered);
  }
  if (const auto* gone = change.fact.get_if<model::NodeRemoved>()) return forget_node(gone->node, now);
  const auto* record = model::record_in(change);
  if (record == nullptr) return;
  if (record->kind == model::RecordKind::cluster) look_at(Part::servers, now + kProblemsGathered);
  if (key(*record) == model::kLevelRecord)
    for (const auto& [id, problem] : current_) unstored_.insert(id);
  if (record->kind != model::RecordKind::problem) return;
  agenda.erase(record->name);
  unstored_.insert(record->name);
}

void ProblemTracker::note_changed(const std::string& id) {
  changed_.insert(id);
  unstored_.insert(id);
}

std::optional<Instant> ProblemTracker::replace(const Subject& subject, std::vector<health::Suspicion> found,
                                               Instant now, WallTime wall) {
  std::map<std::string, Instant> before;
  if (auto known = suspected_.extract(subject)) before = std::move(known.mapped());
  std::optional<Instant> next;
  for (auto& [problem, after] : found) {
    const auto seen = before.extract(problem.id);
    const auto first = seen ? seen.mapped() : now;
    if (!suspected_[subject].emplace(problem.id, first).second) continue;
    const auto listed = current_.find(problem.id);
    if (listed == current_.end() && now < first + after) {
      next = earlier(next, std::optional(first + after));
      continue;
    }
    problem.detail =
        utf8::repaired(std::string_view(problem.detail).substr(0, 2 * limits::kHealthReasonBytesMax));
    if (listed != current_.end())
      problem.since = listed->second.since;
    else if (!problem.since.at.set())
      problem.since = {wall + (first - now)};
    if (listed != current_.end() && listed->second == problem) continue;
    note_changed(problem.id);
    current_[problem.id] = problem;
  }
  for (const auto& [id, first] : before)
    if (current_.erase(id) > 0) note_changed(id);
  return next;
}

void ProblemTracker::report(const model::JobKey& job, std::optional<Problem> problem, Instant now,
                            WallTime wall) {
  std::vector<health::Suspicion> found;
  if (problem) found.push_back({std::move(*problem)});
  replace({Part::jobs, job.ns + "/" + job.id.text}, std::move(found), now, wall);
}

bool ProblemTracker::is_due(Part part, Instant now) const {
  const auto due = parts_due_.find(part);
  return due != parts_due_.end() && due->second <= now;
}

void ProblemTracker::look_at(Part part, Instant at) {
  auto& due = parts_due_.try_emplace(part, at).first->second;
  due = std::min(due, at);
}

void ProblemTracker::report(Part part, std::vector<health::Suspicion> found, Duration next, Instant now,
                            WallTime wall) {
  parts_due_[part] = now + next;
  if (const auto ripe = replace({part, ""}, std::move(found), now, wall)) look_at(part, *ripe);
  note_all_seen(part);
}

void ProblemTracker::look_at_nodes(const model::StateView& view, Instant now, WallTime wall) {
  for (std::size_t work = 0; work < kNodeSliceWork && !node_round_.empty();) {
    const auto name = std::move(node_round_.extract(node_round_.begin()).value());
    health::NodeProblems found;
    if (const auto& machine = machines_[name]; machine.nodes.empty())
      machines_.erase(name);
    else
      found = health::node_problems(view, *health::present_node(machine.nodes), machine.past, wall);
    work += found.work;
    if (found.look_again) touch_node(name, now + *found.look_again);
    if (const auto ripe = replace({Part::nodes, name}, std::move(found.all), now, wall))
      touch_node(name, *ripe);
  }
  if (node_round_.empty()) note_all_seen(Part::nodes);
}

void ProblemTracker::look_at_webhooks(Instant now, WallTime wall) {
  parts_due_.erase(Part::webhooks);
  std::vector<health::Suspicion> found;
  found.reserve(of_receivers_.size());
  for (const auto& problem : of_receivers_) found.push_back({problem});
  replace({Part::webhooks, ""}, std::move(found), now, wall);
}

model::RecordsChanged ProblemTracker::advance(const model::StateView& view, Instant now, WallTime wall) {
  model::RecordsChanged out;
  if (std::exchange(receivers_changed_, false) || is_due(Part::webhooks, now)) look_at_webhooks(now, wall);
  for (auto& name : nodes_due_.take_due(now)) node_round_.insert(std::move(name));
  for (auto& id : agenda.take_due(now)) unstored_.insert(std::move(id));
  if (go_on_at_ && now < *go_on_at_) return out;
  look_at_nodes(view, now, wall);
  while (!unstored_.empty() && out.records.size() + out.removed.size() < kProblemsPerEvent) {
    const auto id = std::move(unstored_.extract(unstored_.begin()).value());
    if (agenda.contains(id)) continue;  // it is compared again when that write is applied or lost
    const auto record = view.record({model::RecordKind::problem, id});
    const auto listed = current_.find(id);
    if (listed != current_.end()) {
      auto wanted = health::problem_record(listed->second);
      if (record && record->doc.text == wanted.doc.text) continue;
      out.records.push_back(std::move(wanted));
    } else if (record) {
      out.removed.push_back(key(*record));
    } else {
      continue;
    }
    agenda.await_outcome(id);
  }
  go_on_at_.reset();
  if (!node_round_.empty() || !unstored_.empty()) go_on_at_ = now + kProblemsPause;
  return out;
}

std::optional<Instant> ProblemTracker::next_deadline() const {
  auto next = earlier(go_on_at_, earlier(nodes_due_.next(), agenda.next()));
  for (const auto& [part, due] : parts_due_) next = earlier(next, std::optional(due));
  return next;
}

}  // namespace core::leader
