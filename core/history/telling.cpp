// SPDX-License-Identifier: MPL-2.0
#include "core/history/telling.h"

#include <map>
#include <span>

#include "core/history/difference.h"
#include "core/history/records.h"
#include "core/model/log/payload.h"
#include "core/model/stored_record.h"

namespace core::history {
namespace {

// An allocation does not keep which evaluation stopped it; the plan in the entry does.
void name_stoppers(const server::AppliedEntry& entry, std::span<HistoryEntry> history_entries) {
  std::map<std::string_view, HistoryEntry*> stopped;
  for (auto& one : history_entries)
    if (one.kind == Kind::alloc && one.turn == Turn::ended && one.because.empty())
      stopped.emplace(one.id, &one);
  if (stopped.empty()) return;
  const auto event = model::decode_event(entry.type, *entry.payload);
  if (!event.ok()) return;
  for (const auto& plan : event->as<model::PlansApplied>().plans)
    for (const auto& stop : plan.stops)
      if (const auto found = stopped.find(stop.id.text); found != stopped.end())
        found->second->because = plan.eval_id.text;
}

void stamp(const server::AppliedEntry& entry, std::span<HistoryEntry> history_entries) {
  if (history_entries.empty()) return;
  const auto event = model::event_name(entry.type);
  const auto by = model::origin_in(*entry.payload);
  for (auto& one : history_entries) {
    one.index = entry.id.index;
    one.time = {entry.time};
    one.event = event;
    if (one.by.empty()) one.by = by;
  }
  if (entry.type == model::PlansApplied::kType) name_stoppers(entry, history_entries);
}

// Knows each object as it was before a change: from an earlier change of the batch, else from the state.
class Teller {
 public:
  Teller(const model::StateView& before, HistoryEntries& out) : before_(before), out_(out) {}

  void operator()(const model::JobChanged& fact) {
    const auto key = model::key(*fact.job);
    changed(jobs_, key, fact.job, [&] { return before_.job(key); });
  }
  void operator()(const model::NodeChanged& fact) {
    changed(nodes_, fact.node->id.text, fact.node, [&] { return before_.node(fact.node->id); });
  }
  void operator()(const model::AllocChanged& fact) {
    changed(allocs_, fact.alloc->id.text, fact.alloc, [&] { return before_.alloc(fact.alloc->id); });
  }
  void operator()(const model::EvalChanged& fact) {
    changed(evals_, fact.eval->id.text, fact.eval, [&] { return before_.eval(fact.eval->id); });
  }
  void operator()(const model::DeploymentChanged& fact) {
    const auto& now = fact.deployment;
    changed(deployments_, now->id.text, now, [&] { return before_.deployment(now->id); });
  }
  void operator()(const model::RecordChanged& fact) {
    const auto* now = model::contents_of<model::JobHealth>(*fact.record);
    if (now == nullptr) return record_changed(*fact.record, fact.record.get());
    const auto [known, first] = health_.try_emplace(fact.record->name, nullptr);
    say_changed(first ? model::stored_health(before_, {now->ns, now->job_id}) : known->second, *now, out_);
    known->second = now;
  }
  void operator()(const model::RecordRemoved& fact) {
    if (fact.record->kind == model::RecordKind::job_health) health_[fact.record->name] = nullptr;
    record_changed(*fact.record, nullptr);
  }
  void operator()(const model::VariableChanged& fact) { say_changed(fact, out_); }
  void operator()(const model::JobRemoved& fact) { say_removed(fact.job, out_); }
  void operator()(const model::NodeRemoved& fact) {
    say_removed(fact.node, fact.before ? fact.before->name : "", out_);
  }
  template <class Other>
  void operator()(const Other&) {}

 private:
  template <class T>
  using ById = std::map<std::string_view, const T*>;

  void record_changed(const model::Record& record, const model::Record* now) {
    if (!has_history(record)) return;
    const auto [known, first] = records_.try_emplace(key(record), nullptr);
    const auto stored = first ? before_.record(known->first) : nullptr;
    say_changed(first ? stored.get() : known->second, now, out_);
    known->second = now;
  }

  // An object with another create_index was removed in between, and has only the id in common.
  template <class Map, class Key, class T, class Find>
  void changed(Map& known, const Key& key, const std::shared_ptr<const T>& now, Find find) {
    const auto [at, first] = known.try_emplace(key, nullptr);
    const auto stored = first && now->create_index <= before_.index() ? find() : nullptr;
    const T* const was = first ? stored.get() : at->second;
    say_changed(was != nullptr && was->create_index == now->create_index ? was : nullptr, *now, out_);
    at->second = now.get();
  }

  const model::StateView& before_;
  HistoryEntries& out_;
  std::map<model::JobKey, const model::Job*> jobs_;
  ById<model::Node> nodes_;
  ById<model::Allocation> allocs_;
  ById<model::Evaluation> evals_;
  ById<model::Deployment> deployments_;
  ById<model::JobHealth> health_;
  std::map<model::RecordKey, const model::Record*> records_;
};

}  // namespace

HistoryEntries tell(const model::StateView& before, const server::Applied& applied) {
  HistoryEntries out;
  if (applied.replaced) {
    ASSERT(applied.entries.size() == 1);
    out = difference(before, *applied.view, {}, Detail::brief);
    stamp(applied.entries.front(), out);
    return out;
  }
  out.reserve(applied.changes.size());
  Teller teller(before, out);
  auto change = applied.changes.begin();
  for (const auto& entry : applied.entries) {
    const auto begin = out.size();
    for (; change != applied.changes.end() && change->index <= entry.index; ++change)
      change->fact.visit(teller);
    stamp(entry, std::span(out).subspan(begin));
  }
  return out;
}

}  // namespace core::history
