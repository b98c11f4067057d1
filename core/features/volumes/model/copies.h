// SPDX-License-Identifier: MPL-2.0
// What a node notes on its disk about its copies of host volumes (docs/internals/formats/volume-marks.md),
// and what it reports of them.
//
//   partial ─> verified ─> live <─> leaving ─> gone
//      └──────────┴─> abandoned
#pragma once

#include <array>
#include <string>
#include <vector>

#include "core/model/volume/made_volume.h"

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
  MadeVolume volume = {};  // with the node, path and generation of this copy
  MarkState state = MarkState::live;
  std::string cluster = {};
  Index epoch = {};            // the last in which the servers gave this copy to tasks
  std::string procedure = {};  // the move or restore that works on it
  NodeId target = {};          // of that move, if it is leaving
  bool unfilled = false;       // VolumeBackups::unfilled
  // These change when the volume's directory, and the folder of the marks, is made again.
  std::string directory_id = {}, folder_id = {};
  Timestamp removed = {};
  std::string fault =
      {};                // only in reports: why the node does not offer a volume that the servers list for it
  bool dropped = false;  // the servers of its own epoch have stopped listing it, so no restore has lost it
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
  // Whether the copy, which the node `on` has reported, may have writes that `current` lacks and that nobody
  // gave up. `current` is null if the state of the epoch `now` has no such volume.
  bool rivals(const MadeVolume* current, const NodeId& on, Index now) const;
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
  MadeVolume volume = {};
  TrashReason reason = TrashReason::deleted;
  Timestamp time = {}, expires = {};  // the latter may be unset
  std::string path = {};
  std::uint64_t bytes = 0;
  std::string error = {};  // why the rest of it cannot be erased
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
  }
};

// The last report of a node, named by the node's id. From kLevel5 on.
struct NodeCopies {
  static constexpr RecordPlace kPlace{.prefix = "volume-copies/"};
  NodeId node = {};
  std::string cluster = {};  // these two: of the orders that it had
  Index epoch = {};
  // Only those that differ from the orders. So a listed volume that is not here is live in its generation.
  std::vector<VolumeMark> copies = {};
  std::vector<TrashEntry> trash = {};
  std::vector<std::string> erasing = {};  // the entries that an operator has removed; set by the servers
  std::string digest = {};                // of what the node has reported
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
void each_rival_copy(const StateView& view,
                     const std::function<void(const MadeVolume& copy, const MadeVolume* current)>& visit);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::VolumeMark)
FIELDS_ELSEWHERE(model::TrashEntry)
FIELDS_ELSEWHERE(model::NodeCopies)
}  // namespace core
