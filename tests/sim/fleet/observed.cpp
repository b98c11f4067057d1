// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/observed.h"

#include "core/model/log/event.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/stored_record.h"

namespace sim::fleet {

std::string label(const core::model::Allocation& alloc) {
  return alloc.name + " " + alloc.id.text.substr(0, 8);
}

std::string machine_name(const core::NodeId& node) { return std::string("node-") + node.text.back(); }

core::FeatureLevel Observed::level() const {
  return view_ ? core::model::cluster_level(*view_) : core::kLevel1;
}

void Observed::follow(const core::server::Applied& applied) {
  if (applied.applied <= applied_) return;
  const auto seen = view_ ? view_->index() : core::Index{};
  for (const auto& entry : applied.entries) {
    if (entry.id.index <= applied_ || entry.type != core::model::SnapshotRestored::kType) continue;
    if (!entry.outcome.ok() || entry.repeats) continue;
    world_.say("a backup is restored");
    ++restores_;
  }
  applied_ = applied.applied;
  view_ = applied.view;
  for (const auto& change : applied.changes) {
    if (change.index <= seen) continue;
    if (const auto* node = change.fact.get_if<core::model::NodeChanged>()) note(*node->node);
    if (const auto* alloc = change.fact.get_if<core::model::AllocChanged>()) note(alloc->alloc);
    if (const auto* gone = change.fact.get_if<core::model::NodeRemoved>()) purged_.insert(gone->node);
    if (const auto* record = core::model::record_in(change))
      on_record(*record, change.fact.get_if<core::model::RecordRemoved>() != nullptr);
  }
  if (applied.replaced) view_->each_node([this](const auto& node) { note(*node); });
  for (auto& [node, until] : away_until_)
    if (!view_->node(node)) until = core::Instant::max();
}

void Observed::note(const core::model::Node& node) {
  auto& down = down_until_.try_emplace(node.id, core::Instant::min()).first->second;
  down = node.away() ? core::Instant::max() : std::min(down, world_.now());
  auto& until = away_until_.try_emplace(node.id, core::Instant::min()).first->second;
  if (node.away() == (until == core::Instant::max())) return;
  world_.say("the servers take " + machine_name(node.id) + " for " + std::string(core::to_word(node.status)));
  until = node.away() ? core::Instant::max() : world_.now();
}

void Observed::note(const core::model::AllocPtr& alloc) {
  if (placed_.try_emplace(alloc->id, Placed{alloc, world_.now()}).second)
    world_.say(label(*alloc) + " is placed on " + machine_name(alloc->node_id) + ", after " +
               alloc->previous_allocation->text.substr(0, 8));
  if (alloc->client_status == core::model::ClientStatus::lost && lost_.insert(alloc->id).second)
    world_.say(label(*alloc) + " is lost");
}

core::model::AllocPtr Observed::alloc(const core::AllocId& id) const {
  const auto found = placed_.find(id);
  return found == placed_.end() ? nullptr : found->second.alloc;
}

bool Observed::was_away(const core::NodeId& node, core::Instant since) const {
  const auto found = away_until_.find(node);
  return found == away_until_.end() || found->second >= since;
}

bool Observed::was_down(const core::NodeId& node, core::Instant since) const {
  return down_until_.at(node) >= since;
}

bool Observed::was_away(const core::model::Allocation& alloc) const {
  return was_lost(alloc.id) || was_away(alloc.node_id, placed_.at(alloc.id).at);
}

}  // namespace sim::fleet
