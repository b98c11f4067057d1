// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/copies/failover.h"

#include <algorithm>

#include "core/base/limits/instance_volumes.h"
#include "core/features/volumes/copies/survey.h"
#include "core/features/volumes/moves/planning.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"
#include "core/procedures/locks.h"

namespace core::server {

namespace {

// The agenda key for a check of all GivenUpVolume records.
const NodeId kAllGivenUp{};
// A node that is down is checked periodically, since another node may become feasible, or a job may be
// started.
constexpr Duration kDownNodeCheckInterval = 10s, kGivenUpBatchDelay = 100ms;

bool is_down_with_unwritten(const model::Node& node) {
  return node.status == model::NodeStatus::down && node.attributes.find(model::kUnwrittenAttribute);
}

// The node goes on listing the volumes until it has its orders. No placement takes a volume without a record.
std::vector<model::Event> giving_up_unwritten(const model::Node& node, Setting& s) {
  std::vector<model::Event> out;
  const auto epoch = model::Epochs::of(s.view).current();
  const auto is_unwritten = [&](const model::DynamicHostVolume& volume) {
    return model::may_be_unwritten(volume) && model::is_reported_unwritten(node, epoch, volume.id) &&
           volume.state == model::DynamicHostVolumeState::ready && !volume.is_held() && volume.move.empty() &&
           procedures::check_unlocked(s.view, {{volume.id}}).ok();
  };
  for (const auto& volumes : replaceable_volumes(s.view, node.id, is_unwritten, s.rng)) {
    model::RecordsChanged event;
    for (const auto& volume : volumes) {
      const auto key = model::dynamic_host_volume_key(volume.ns, volume.id);
      event.only_if.push_back({key, s.view.record(key)->modify_index});
      event.removed.push_back(key);
      event.records.push_back(
          model::to_record(model::GivenUpVolume{volume.id, volume.ns, volume.name, node.id, epoch, {s.now}}));
    }
    out.emplace_back(std::move(event));
  }
  return out;
}

// A record ends when the copy has turned out unwritten, or an operator has brought it back or removed it. A
// node that was collected may still return.
std::vector<model::Event> settling_given_up(const model::StateView& view, WallTime now) {
  model::RecordsChanged event;
  view.each<model::GivenUpVolume>([&](const model::GivenUpVolume& volume) {
    const auto* entry = trashed_copy(view, volume);
    const bool settled = entry != nullptr ? entry->expires.at.set()
                         : view.get<model::NodeCopies>(volume.node.text) != nullptr
                             ? volume.in_trash
                             : now - volume.time.at > limits::kTombstoneKept;
    if (settled || view.record(model::dynamic_host_volume_key(volume.ns, volume.id))) {
      event.removed.push_back(model::GivenUpVolume::kPlace.key(volume.id));
    } else if (entry != nullptr && !volume.in_trash) {
      auto seen = volume;
      seen.in_trash = true;
      event.records.push_back(model::to_record(seen));
    }
  });
  std::vector<model::Event> out;
  if (!event.records.empty() || !event.removed.empty()) out.emplace_back(std::move(event));
  return out;
}

}  // namespace

const model::TrashEntry* trashed_copy(const model::StateView& view, const model::GivenUpVolume& volume) {
  const auto* report = view.get<model::NodeCopies>(volume.node.text);
  if (report == nullptr) return nullptr;
  const auto found = std::ranges::find_if(
      report->trash, [&](const model::TrashEntry& entry) { return entry.volume.id == volume.id; });
  return found == report->trash.end() ? nullptr : &*found;
}

// Schedules giving up the node's unwritten volumes. The delay lets a rebooting machine return: its tasks may
// have written data after its agent's last report.
void VolumeFailover::note(const model::Node& node, Instant now) {
  if (!is_down_with_unwritten(node))
    agenda.erase(node.id);
  else if (!agenda.contains(node.id))
    agenda.set(node.id, now + limits::kUnwrittenGivenUpAfter);
}

void VolumeFailover::rebuild(const model::StateView& view, Instant now) {
  agenda = {};
  agenda.look_by(kAllGivenUp, now);
  view.each_node([&](const model::NodePtr& node) { note(*node, now); });
}

void VolumeFailover::on_change(const model::Change& change, Instant now) {
  if (const auto* changed = change.fact.get_if<model::NodeChanged>()) return note(*changed->node, now);
  const auto* record = model::record_in(change);
  if (record != nullptr ? concerns_copies(*record) : change.fact.get_if<model::NodeRemoved>() != nullptr)
    agenda.look_by(kAllGivenUp, now + kGivenUpBatchDelay);
}

std::vector<model::Event> VolumeFailover::advance(Setting& s, Instant now) {
  std::vector<model::Event> out;
  for (const auto& subject : agenda.take_due(now)) {
    std::vector<model::Event> events;
    if (subject == kAllGivenUp) {
      events = settling_given_up(s.view, s.now);
    } else if (const auto node = s.view.node(subject); node && is_down_with_unwritten(*node)) {
      events = giving_up_unwritten(*node, s);
      agenda.look_by(subject, now + kDownNodeCheckInterval);
    }
    if (!events.empty()) agenda.await_outcome(subject);
    for (auto& event : events) out.push_back(std::move(event));
  }
  return out;
}

}  // namespace core::server
