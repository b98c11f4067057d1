// SPDX-License-Identifier: MPL-2.0
// The move of host volumes to another node, as it is stored. Volumes that a group uses together are in one
// move. A volume keeps its id.
//
//   copying ──> stopping ──> finishing ──> starting ──> cleaning ──> done
//      └───────────┴─────────────┴───────> undoing ───> undone
//
// The volumes belong to the source until the one event that enters `starting`, and to the target from then
// on. In `stopping` and `finishing` no allocation gets them.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {

enum class MoveStage {
  copying,    // the target copies while the jobs run
  stopping,   // the allocations that use the volumes are ending
  finishing,  // the target copies the rest, and verifies all
  starting,   // their replacements start on the target
  cleaning,   // the source deletes its copy
  done,
  undoing,  // the target deletes its copy
  undone
};
constexpr std::array<std::string_view, 8> words(MoveStage) {
  return {"copying", "stopping", "finishing", "starting", "cleaning", "done", "undoing", "undone"};
}

struct VolumeMove {
  static constexpr RecordPlace kPlace{RecordKind::volume_move};
  std::string id, ns;
  std::vector<DynamicHostVolume> volumes;  // as they were on the source
  NodeId source, target;
  std::string source_name, target_name;
  MoveStage stage = MoveStage::copying;
  std::string reason;            // why it is undone, or why a copy cannot be deleted
  std::vector<AllocId> stopped;  // for the move
  std::uint64_t bytes = 0;       // sent while the jobs ran
  std::uint64_t last_bytes = 0;  // sent while they were stopped
  Timestamp started, changed;
  std::optional<Index> epoch = {};  // in which the move began; if unset, it begins no new generation
  bool at_shutdown = false;         // its source has asked for it, and goes off afterwards
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &VolumeMove::id);
    visit("Namespace", &VolumeMove::ns);
    visit("Volumes", &VolumeMove::volumes);
    visit("SourceID", &VolumeMove::source);
    visit("TargetID", &VolumeMove::target);
    visit("SourceName", &VolumeMove::source_name);
    visit("TargetName", &VolumeMove::target_name);
    visit("Stage", &VolumeMove::stage);
    visit("Reason", &VolumeMove::reason);
    visit("Stopped", &VolumeMove::stopped);
    visit("Bytes", &VolumeMove::bytes);
    visit("LastBytes", &VolumeMove::last_bytes);
    visit("Started", &VolumeMove::started);
    visit("Changed", &VolumeMove::changed);
    visit("Epoch", &VolumeMove::epoch, kLevel5, kOmittedIfUnused);
    visit("AtShutdown", &VolumeMove::at_shutdown, kLevel6, kOmittedIfUnused);
  }
  bool active() const { return stage != MoveStage::done && stage != MoveStage::undone; }
  bool before_switch() const { return stage <= MoveStage::finishing; }
  bool failed() const { return stage >= MoveStage::undoing; }
  bool has_volume(std::string_view volume_id) const;
  // Whether the allocation asks for one of the volumes. Its node is not looked at.
  bool is_used_by(const Allocation& alloc) const;
  // `volume "a"`, or `volumes "a", "b"`.
  std::string label() const;
};

// The JSON of an allocation and of its job.
struct MovingAlloc {
  json::Raw alloc = {}, job = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Allocation", &MovingAlloc::alloc);
    visit("Job", &MovingAlloc::job);
  }
};

// The order for the source or the target of a move.
struct MoveOrder {
  VolumeMove move;
  std::string address = {}, token = {};  // of the source's agent; only the target gets them
  std::vector<MovingAlloc> allocs = {};  // in `copying`: the target fetches their images
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Move", &MoveOrder::move);
    visit("Address", &MoveOrder::address);
    visit("Token", &MoveOrder::token);
    visit("Allocations", &MoveOrder::allocs);
  }
};

// A volume as the target's plugin has made it.
struct MovedVolume {
  std::string id, host_path;
  std::int64_t capacity = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &MovedVolume::id);
    visit("HostPath", &MovedVolume::host_path);
    visit("CapacityBytes", &MovedVolume::capacity);
  }
};

// A node has done its work of a stage, or has failed.
struct MoveResult {
  std::string ns, id;
  MoveStage stage = MoveStage::copying;
  std::string error = {};
  std::uint64_t bytes = 0;
  std::vector<MovedVolume> volumes = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &MoveResult::ns);
    visit("ID", &MoveResult::id);
    visit("Stage", &MoveResult::stage);
    visit("Error", &MoveResult::error);
    visit("Bytes", &MoveResult::bytes);
    visit("Volumes", &MoveResult::volumes);
  }
};

// The node that has work in the move's stage; empty if none has.
NodeId working_node(const VolumeMove& move);
// The node that is to delete its copy. REQUIRES: !move.before_switch().
const NodeId& discarding_node(const VolumeMove& move);
// The volume as the target's plugin is to make it. A registered directory becomes a volume of "mkdir".
DynamicHostVolume volume_on_target(const VolumeMove& move, DynamicHostVolume volume);

RecordKey volume_move_key(std::string_view ns, std::string_view id);
Record to_record(const VolumeMove& move);
std::optional<VolumeMove> find_volume_move(const StateView& view, std::string_view ns, std::string_view id);
// Records that cannot be read are left out.
void each_volume_move(const StateView& view,
                      const std::function<void(const VolumeMove&, Index changed)>& visit);
// The moves that are taking volumes off the node: they have neither ended nor failed.
std::vector<VolumeMove> moves_off(const StateView& view, const NodeId& node);

}  // namespace core::model
