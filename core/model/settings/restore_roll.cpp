// SPDX-License-Identifier: MPL-2.0
#include "core/model/settings/restore_roll.h"

#include <algorithm>
#include <set>
#include <vector>

#include "core/model/cluster/stopping.h"
#include "core/model/feature_table.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"
#include "core/model/view.h"
#include "core/model/volume/csi_rules.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {
namespace {

// More are not named, or each report would change what all nodes are sent.
constexpr std::size_t kAwaitedNamed = 3;
constexpr const char* kAwaitsUnknownNodes =
    "Waiting for nodes that joined after the restored snapshot was saved";

const RestoreRoll* roll_in(const RecordPtr& record) {
  return record ? contents_of<RestoreRoll>(*record) : nullptr;
}

std::string awaiting_text(const std::vector<std::string>& names) {
  if (names.empty()) return {};
  std::string who = names.size() == 1 ? "node " : "nodes ";
  for (const auto& name : names) who += (&name == &names.front() ? "" : ", ") + name;
  return "Waiting for " + (names.size() > kAwaitedNamed ? "the other nodes" : who) +
         " to report after the restore of a snapshot";
}

std::string silent_text(const NodeId& node, const std::string& name, const char* danger) {
  return awaiting_text({name}) + "; it does not respond, and " + danger +
         ". If it is switched off, run: nomad operator api -X PUT /v1/node/" + node.text + "/purge";
}

// Servers of both releases must store the same bytes.
struct RollOfLevel4 : RestoreRoll {
  template <class Visit>
  static void fields(Visit&& visit) {
    fields_of_level4(visit);
  }
};

void add_later_facts(const StateView& replaced, const StateView& restored, RestoreRoll& roll) {
  std::set<NodeId> down;
  if (const auto* open = roll_in(replaced.record(kRestoreRollRecord))) {
    down.insert(open->down_before.begin(), open->down_before.end());
    roll.later_volumes = open->later_volumes;
  }
  const auto note = [&](const DynamicHostVolume& volume) {
    const auto* saved = restored.get<DynamicHostVolume>(volume.ns + "/" + volume.id);
    if (replaced.node(volume.node) && (saved == nullptr || saved->generation.id != volume.generation.id))
      roll.later_volumes[volume.node].push_back(volume.ns + "/" + volume.name);
  };
  replaced.each<DynamicHostVolume>(note);
  call_hooks(&Feature::model, &FeatureTable::each_rival_copy, replaced,
             [&](const DynamicHostVolume& copy, const DynamicHostVolume*) { note(copy); });
  replaced.each_node([&](const NodePtr& node) {
    const auto saved = restored.node(node->id);
    if (node->status != NodeStatus::down) down.erase(node->id);
    if (((saved && !saved->away()) || roll.later_volumes.contains(node->id)) &&
        roll.awaited.emplace(node->id, node->name).second)
      down.insert(node->id);
  });
  roll.down_before.assign(down.begin(), down.end());
}

}  // namespace

RestoreRoll RestoreRoll::between(const StateView& replaced, const StateView& restored) {
  RestoreRoll out;
  out.incomplete = replaced.node_count() == 0;
  restored.each_node([&](const NodePtr& node) {
    out.awaited[node->id] = node->name;
    out.incomplete |= replaced.node(node->id) == nullptr;
  });
  if (const auto* saved = roll_in(restored.record(kRestoreRollRecord)))
    out.awaited.insert(saved->awaited.begin(), saved->awaited.end());
  // The replaced state is newer than the snapshot: a node that it knows as down, and without a volume, counts
  // as down.
  std::set<NodeId> writers;
  each_csi_volume(replaced, [&](const CsiVolume& volume, const RecordPtr&) {
    for (const auto& [alloc, claim] : volume.claims)
      if (claim.write) writers.insert(claim.node);
  });
  replaced.each_node([&](const NodePtr& node) {
    if (node->status == NodeStatus::down && !writers.contains(node->id))
      out.awaited.erase(node->id);
    else
      out.awaited[node->id] = node->name;
  });
  if (const auto* open = roll_in(replaced.record(kRestoreRollRecord))) {
    out.awaited.insert(open->awaited.begin(), open->awaited.end());
    out.incomplete |= open->incomplete && open->gathering;
  }
  if (cluster_level(replaced) >= kLevel5) add_later_facts(replaced, restored, out);
  for (const auto& [id, name] : out.awaited)
    if (const auto node = restored.node(id); node && node->away()) out.down_in_snapshot.push_back(id);
  return out;
}

Record RestoreRoll::record() const {
  return {
      .kind = kRestoreRollRecord.kind,
      .name = kRestoreRollRecord.name,
      .doc = {down_before.empty() && later_volumes.empty() ? to_json(RollOfLevel4{*this}) : to_json(*this)},
      .create_index = {},
      .modify_index = {}};
}

RestoreHold::RestoreHold(const StateView& view, const NodeId& node) : view_(view), node_(node) {
  read_reports();
  const auto record = view.record(kRestoreRollRecord);
  const auto* roll = roll_ = roll_in(record);
  if (roll == nullptr) return;
  epoch_ = record->create_index;
  std::vector<std::string> expected;
  std::string silent;
  for (const auto& [id, name] : roll->awaited) {
    if (id == node || std::ranges::binary_search(roll->down_before, id)) continue;
    const auto other = view.node(id);
    const bool seen_down =
        other && other->modify_index > epoch_ && !std::ranges::binary_search(roll->down_in_snapshot, id);
    const bool down = (!other || other->away()) && (!roll->gathering || seen_down);
    if (!down) expected.push_back(name);
    if (down && silent.empty()) silent = silent_text(id, name, "may write to the volume");
    if (expected.size() > kAwaitedNamed) break;
  }
  for_all_ = awaiting_text(expected);
  silent_ = for_all_.empty() && !silent.empty();
  for_writers_ = for_all_.empty() ? silent : for_all_;
  if (for_writers_.empty() && roll->gathering && roll->incomplete) for_writers_ = kAwaitsUnknownNodes;
}

void RestoreHold::read_reports() {
  call_hooks(&Feature::model, &FeatureTable::each_rival_copy, view_,
             [&](const DynamicHostVolume& copy, const DynamicHostVolume* volume) {
               if (volume == nullptr)
                 forgotten_.emplace(copy.ns + "/" + copy.name, copy.node);
               else if (volume->node == node_)
                 forked_.insert(volume->ns + "/" + volume->name);
             });
}

// New servers cannot know which node has a later copy, so they wait for all that are not down. So do others,
// for a volume that has changed: its last writes may still be on the node before.
std::optional<Predecessor> RestoreHold::unreported(const std::string& volume, bool only_own_node) const {
  if (roll_ == nullptr) return std::nullopt;
  bool has_changed = false;
  for (const auto& [id, volumes] : roll_->later_volumes) {
    if (std::ranges::count(volumes, volume) == 0) continue;
    has_changed = true;
    const auto awaited = roll_->awaited.find(id);
    if (awaited == roll_->awaited.end() || (only_own_node && id != node_)) continue;
    const auto node = view_.node(id);
    if (roll_->gathering || (node && !node->away())) return Predecessor{{}, awaiting_text({awaited->second})};
    return Predecessor{{}, silent_text(id, awaited->second, "has newer data of the volume"), true};
  }
  if (!roll_->incomplete && !has_changed) return std::nullopt;
  if (const auto own = roll_->awaited.find(node_); own != roll_->awaited.end())
    return Predecessor{{}, awaiting_text({own->second})};
  if (only_own_node || (for_all_.empty() && !(roll_->gathering && roll_->incomplete))) return std::nullopt;
  return Predecessor{{}, for_all_.empty() ? kAwaitsUnknownNodes : for_all_};
}

std::string RestoreHold::of_creation(const std::string& ns, const std::string& name,
                                     bool on_each_node) const {
  const auto volume = ns + "/" + name;
  for (auto [at, end] = forgotten_.equal_range(volume); at != end; ++at)
    if (!on_each_node || at->second == node_)
      return "host volume " + name +
             " has data that the restored servers do not know: " + volume_command("undelete", ns, name);
  const auto wait = unreported(volume, on_each_node);
  return wait ? "host volume " + name + " may exist already. " + wait->text : "";
}

std::optional<Predecessor> RestoreHold::of_host_volumes(const Allocation& alloc) const {
  const auto node = view_.node(node_);
  if (!node) return std::nullopt;
  for (const auto& [name, offered] : node->host_volumes) {
    if (offered.id.empty() || host_volume_request(alloc, name) == nullptr) continue;
    const auto volume = alloc.ns + "/" + name;
    // The snapshot may have brought back a volume that was deleted, and then made anew.
    const auto record =
        forgotten_.contains(volume) ? view_.record(dynamic_host_volume_key(alloc.ns, offered.id)) : nullptr;
    const bool has_successor = record && record->create_index < view_.record(kEpochsRecord)->create_index &&
                               !alloc.job->everywhere(alloc.task_group);
    if (has_successor || forked_.contains(volume))
      return Predecessor{{}, "Waiting for host volume " + name + ": another copy of it may be newer", true};
    if (auto wait = unreported(volume, alloc.job->everywhere(alloc.task_group))) return wait;
  }
  return std::nullopt;
}

std::optional<Predecessor> RestoreHold::of(const Allocation& alloc) const {
  if (!may_hold() || alloc.terminal() || !alloc.job) return std::nullopt;
  if (auto wait = of_host_volumes(alloc)) return wait;
  if (for_writers_.empty()) return std::nullopt;
  if (!exclusive_csi_volume(alloc).empty()) return Predecessor{{}, for_writers_, silent_};
  // The allocations of a system job do not move, and storage plugins are needed to unmount.
  if (for_all_.empty() || alloc.job->everywhere(alloc.task_group) || alloc.job->create_index > epoch_)
    return std::nullopt;
  return Predecessor{{}, for_all_};
}

bool is_awaited_after_restore(const StateView& view, const NodeId& node) {
  const auto* roll = roll_in(view.record(kRestoreRollRecord));
  return roll != nullptr && roll->awaited.contains(node);
}

std::string exclusive_csi_volume(const Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr) return {};
  for (const auto& [label, request] : group->volumes)
    if (!asks_for_host(request) && is_single_writer(request)) return volume_source_of(request, alloc.name);
  return {};
}

}  // namespace core::model
