// SPDX-License-Identifier: MPL-2.0
// The marks that a node stores on disk for its copies of host volumes
// (docs/internals/formats/volume-marks.md), and its reports about these copies.
//
//   partial ─> verified ─> live <─> leaving ─> gone
//      └──────────┴─> abandoned
#pragma once

#include <array>
#include <string>
#include <vector>

#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {

enum class MarkState {
  partial,    // a move or a restore is filling it
  verified,   // it is complete, and no task has had it
  abandoned,  // it was removed before a task had it
  live,       // tasks may have it
  leaving,    // a move takes its last pass from it, so the target may have become the volume
  torn,       // a restore is replacing its files one by one
  gone        // it was deleted, or has left the node
};
constexpr std::array<std::string_view, 7> words(MarkState) {
  return {"partial", "verified", "abandoned", "live", "leaving", "torn", "gone"};
}

struct VolumeMark {
  DynamicHostVolume volume = {};  // with the node, path and generation of this copy
  MarkState state = MarkState::live;
  std::string cluster = {};
  Index epoch = {};            // the last epoch in which the servers let tasks use this copy
  std::string procedure = {};  // the move or restore that works on it
  NodeId target = {};          // the target of that move, in the state `leaving`
  bool unfilled = false;       // VolumeBackups::unfilled
  // Identities of the volume's directory and of the folder of the marks. Each changes when its directory is
  // recreated.
  std::string directory_id = {}, folder_id = {};
  Timestamp removed = {};
  std::string fault =
      {};  // only in reports: why the node does not offer a volume that the servers list for it
  // The servers removed this copy from the node's orders within `epoch`. So they gave it up on purpose, and
  // did not forget it in a restore.
  bool dropped = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &VolumeMark::volume);
    visit("State", &VolumeMark::state);
    visit("ClusterID", &VolumeMark::cluster);
    visit("Epoch", &VolumeMark::epoch);
    visit("ProcedureID", &VolumeMark::procedure);
    visit("TargetID", &VolumeMark::target);
    visit("Unfilled", &VolumeMark::unfilled);
    visit("DirectoryID", &VolumeMark::directory_id);
    visit("FolderID", &VolumeMark::folder_id);
    visit("Removed", &VolumeMark::removed);
    visit("Fault", &VolumeMark::fault);
    visit("Dropped", &VolumeMark::dropped);
  }

  const Generation& generation() const { return volume.generation; }
  bool is_tombstone() const { return state == MarkState::abandoned || state == MarkState::gone; }
  // Whether tasks may have written to it.
  bool was_live() const { return state >= MarkState::live; }
  bool has_writes() const { return was_live() && !is_tombstone(); }
  bool is_superseded_by(const Generation& other) const { return other.supersedes(generation().id, epoch); }
  // True if this copy, reported by the node `on`, may contain writes that the volume `current` lacks and that
  // were not discarded on purpose. `now` is the current epoch. `current` is null if the state has no such
  // volume.
  bool rivals(const DynamicHostVolume* current, const NodeId& on, Index now) const;
};

enum class TrashReason {
  deleted,
  moved,      // the source of a verified move
  abandoned,  // the complete copy of a move or a restore that was undone
  replaced,   // by a restore or an adoption; it does not expire
  standby,    // the copy of a standby, for a failover or because its volume may be lost
  forgotten   // only in lists: the servers have no such volume, and the copy is still in its place
};
constexpr std::array<std::string_view, 6> words(TrashReason) {
  return {"deleted", "moved", "abandoned", "replaced", "standby", "forgotten"};
}

struct TrashEntry {
  std::string id = {};
  DynamicHostVolume volume = {};
  TrashReason reason = TrashReason::deleted;
  Timestamp time = {}, expires = {};  // `expires` is unset if the entry never expires
  std::string path = {};
  std::uint64_t bytes = 0;
  std::string error = {};    // why a partly erased entry cannot be erased completely
  std::string copy_of = {};  // the name of the volume from whose data a restore or an export has made it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &TrashEntry::id);
    visit("Volume", &TrashEntry::volume);
    visit("Reason", &TrashEntry::reason);
    visit("Time", &TrashEntry::time);
    visit("Expires", &TrashEntry::expires);
    visit("Path", &TrashEntry::path);
    visit("Bytes", &TrashEntry::bytes);
    visit("Error", &TrashEntry::error);
    visit("CopyOf", &TrashEntry::copy_of, kOmittedIfUnused);
  }
};

// The last report of a node, named by the node's id.
struct NodeCopies {
  static constexpr RecordPlace kPlace{.prefix = "volume-copies/"};
  NodeId node = {};
  std::string cluster = {};  // `cluster` and `epoch` are from the orders that the node had
  Index epoch = {};
  // Only the copies that differ from the node's orders. A volume that is in the orders and not in this list
  // is live, in the ordered generation.
  std::vector<VolumeMark> copies = {};
  std::vector<TrashEntry> trash = {};
  std::vector<std::string> erasing = {};  // the entries that an operator has removed; set by the servers
  std::string digest = {};                // of the report as the node sent it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &NodeCopies::node);
    visit("ClusterID", &NodeCopies::cluster);
    visit("Epoch", &NodeCopies::epoch);
    visit("Copies", &NodeCopies::copies);
    visit("Trash", &NodeCopies::trash);
    visit("Erasing", &NodeCopies::erasing);
    visit("Digest", &NodeCopies::digest);
  }
};

Record to_record(const NodeCopies& copies);

// Visits each reported copy that may have writes which the restored servers do not know. `current` is the
// state's volume, or null if it has none.
void each_rival_copy(
    const StateView& view,
    const std::function<void(const DynamicHostVolume& copy, const DynamicHostVolume* current)>& visit);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::VolumeMark)
FIELDS_ELSEWHERE(model::TrashEntry)
FIELDS_ELSEWHERE(model::NodeCopies)
}  // namespace core
