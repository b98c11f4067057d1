// SPDX-License-Identifier: MPL-2.0
#include "core/model/settings/restore_roll.h"

#include <algorithm>
#include <set>
#include <vector>

#include "core/model/cluster/stopping.h"
#include "core/model/stored_record.h"
#include "core/model/view.h"
#include "core/model/volume/csi_rules.h"
#include "core/model/volume/made_volume.h"

namespace core::model {
namespace {

// More are not named, or each report would change what all nodes are sent.
constexpr std::size_t kAwaitedNamed = 3;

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
  for (const auto& [id, name] : out.awaited)
    if (const auto node = restored.node(id); node && node->away()) out.down_in_snapshot.push_back(id);
  return out;
}

Record RestoreRoll::record() const {
  return {.kind = kRestoreRollRecord.kind,
          .name = kRestoreRollRecord.name,
          .doc = {to_json(*this)},
          .create_index = {},
          .modify_index = {}};
}

RestoreHold::RestoreHold(const StateView& view, const NodeId& node) {
  const auto record = view.record(kRestoreRollRecord);
  const auto* roll = roll_in(record);
  if (roll == nullptr) return;
  epoch_ = record->create_index;
  std::vector<std::string> expected;
  std::string silent;
  for (const auto& [id, name] : roll->awaited) {
    if (id == node) continue;
    const auto other = view.node(id);
    const bool seen_down =
        other && other->modify_index > epoch_ && !std::ranges::binary_search(roll->down_in_snapshot, id);
    const bool down = (!other || other->away()) && (!roll->gathering || seen_down);
    if (!down) expected.push_back(name);
    if (down && silent.empty())
      silent = awaiting_text({name}) +
               "; it does not respond, and may write to the volume. If it is switched off, run: nomad "
               "operator api -X PUT /v1/node/" +
               id.text + "/purge";
    if (expected.size() > kAwaitedNamed) break;
  }
  for_all_ = awaiting_text(expected);
  silent_ = for_all_.empty() && !silent.empty();
  for_writers_ = for_all_.empty() ? silent : for_all_;
  if (for_writers_.empty() && roll->gathering && roll->incomplete)
    for_writers_ = "Waiting for nodes that joined after the restored snapshot was saved";
}

std::optional<Predecessor> RestoreHold::of(const Allocation& alloc) const {
  if (for_writers_.empty() || alloc.terminal() || !alloc.job) return std::nullopt;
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
