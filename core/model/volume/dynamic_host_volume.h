// SPDX-License-Identifier: MPL-2.0
// Host volumes that are made by command: directories on one node, which a plugin makes there. Jobs ask for
// them by name, as for the volumes in a node's configuration.
//
//   pending ── its node has made it ──> ready ── asked to ──> deleting ── its node has deleted it ──> (gone)
//      └────── its node could not ────> failed
//
// A volume whose node is away is "unavailable"; that is not stored, since the node's status says it.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/alloc/alloc.h"
#include "core/model/job/job.h"
#include "core/model/job/resources/csi.h"
#include "core/model/record.h"
#include "core/model/view.h"
#include "core/model/volume/generation.h"

namespace core::model {

inline constexpr std::array<std::string_view, 4> kHostAccessModes{
    "single-node-reader-only", "single-node-writer", "single-node-single-writer", "single-node-multi-writer"};
inline constexpr std::string_view kOneWriter = kHostAccessModes[2];
inline constexpr std::string_view kFileSystem = kCsiAttachmentModes[0];

enum class DynamicHostVolumeState { pending, ready, deleting, failed };
constexpr std::array<std::string_view, 4> words(DynamicHostVolumeState) {
  return {"pending", "ready", "deleting", "failed"};
}

// Why no allocation gets a volume. The words are stored, and follow the volume's name in messages.
enum class VolumeHold { none, move, restore, fork };
constexpr std::array<std::string_view, 4> words(VolumeHold) {
  return {"", "is being moved", "is being restored", "has copies that differ"};
}

// The plugin that is part of the agent. Only its volumes have a trash.
inline constexpr const char* kMkdirPlugin = "mkdir";

struct DynamicHostVolume {
  static constexpr RecordPlace kPlace{RecordKind::host_volume};
  std::string id, name;
  std::string ns = "default";  // Namespace
  std::string plugin_id;       // empty: a directory that existed, and was registered
  std::string node_pool;
  NodeId node;
  std::vector<Constraint> constraints;                            // on its node
  std::int64_t capacity_min = 0, capacity_max = 0, capacity = 0;  // bytes; 0: not given, or no limit
  std::vector<CsiCapability> capabilities;                        // the ways in which jobs may use it
  std::map<std::string, std::string> parameters;                  // for the plugin
  std::string host_path;
  DynamicHostVolumeState state = DynamicHostVolumeState::pending;
  std::string failure;  // of what its node was asked to do last
  json::Raw before;     // while a change is pending: the volume to go back to if its node refuses
  WallTime create_time, modify_time;
  JobId created_by = {};  // the job whose `create` block made it
  bool pinned = false;    // VolumeCreation::pinned
  std::string move = {};  // the id of the move that has yet to switch it over (volume_move.h)
  VolumeHold hold = VolumeHold::none;
  std::optional<BackupPolicy> backup = {};
  bool filled = false;  // an operator has put data into it, so it is no empty twin (volume_history.h)
  Generation generation = {};
  std::optional<VolumeOrigin> origin = {};  // while an adoption is pending
  bool purge = false;                       // while it is being deleted: it does not go to the trash
  std::optional<StandbyPolicy> standby = {};
  std::optional<SnapshotPolicy> snapshots = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &DynamicHostVolume::id);
    visit("Name", &DynamicHostVolume::name);
    visit("Namespace", &DynamicHostVolume::ns);
    visit("PluginID", &DynamicHostVolume::plugin_id);
    visit("NodePool", &DynamicHostVolume::node_pool);
    visit("NodeID", &DynamicHostVolume::node);
    visit("Constraints", &DynamicHostVolume::constraints);
    visit("RequestedCapacityMinBytes", &DynamicHostVolume::capacity_min);
    visit("RequestedCapacityMaxBytes", &DynamicHostVolume::capacity_max);
    visit("CapacityBytes", &DynamicHostVolume::capacity);
    visit("RequestedCapabilities", &DynamicHostVolume::capabilities);
    visit("Parameters", &DynamicHostVolume::parameters);
    visit("HostPath", &DynamicHostVolume::host_path);
    visit("State", &DynamicHostVolume::state);
    visit("Failure", &DynamicHostVolume::failure);
    visit("Before", &DynamicHostVolume::before);
    visit("CreateTime", &DynamicHostVolume::create_time);
    visit("ModifyTime", &DynamicHostVolume::modify_time);
    visit("CreatedByJob", &DynamicHostVolume::created_by, kLevel4);
    visit("Pinned", &DynamicHostVolume::pinned, kLevel4);
    visit("MoveID", &DynamicHostVolume::move, kLevel4);
    visit("Hold", &DynamicHostVolume::hold, kLevel4);
    visit("Backup", &DynamicHostVolume::backup, kLevel4);
    visit("Filled", &DynamicHostVolume::filled, kLevel4);
    visit("Generation", &DynamicHostVolume::generation, kLevel5);
    visit("Origin", &DynamicHostVolume::origin, kLevel5);
    visit("Purge", &DynamicHostVolume::purge, kLevel5);
    visit("Standby", &DynamicHostVolume::standby, kLevel5);
    visit("Snapshots", &DynamicHostVolume::snapshots, kLevel6);
  }

  bool is_held() const { return hold != VolumeHold::none; }
  bool is_mkdir() const { return plugin_id == kMkdirPlugin; }
};
// Leaves out the members that have a feature level, unless they are set: release 0.3 stored the same text.
void encode(json::Writer& w, const DynamicHostVolume& volume);

// The volume that an instance of a group got with a sticky request. Replacements of the allocation go to the
// same volume, until the job is purged or the claim is deleted.
struct VolumeClaim {
  std::string id, ns;
  JobId job;
  std::string task_group;
  AllocId alloc;  // the last one that had it
  std::string volume_id, volume_name;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &VolumeClaim::id);
    visit("Namespace", &VolumeClaim::ns);
    visit("JobID", &VolumeClaim::job);
    visit("TaskGroupName", &VolumeClaim::task_group);
    visit("AllocID", &VolumeClaim::alloc);
    visit("VolumeID", &VolumeClaim::volume_id);
    visit("VolumeName", &VolumeClaim::volume_name);
  }
};

// Records of both are named "NAMESPACE/ID".
RecordKey dynamic_host_volume_key(std::string_view ns, std::string_view id);
Record to_record(const DynamicHostVolume& volume);
std::optional<DynamicHostVolume> find_dynamic_host_volume(const StateView& view, std::string_view ns,
                                                          std::string_view id);
void each_dynamic_host_volume(const StateView& view,
                              const std::function<void(const DynamicHostVolume&, const RecordPtr&)>& visit);
RecordKey volume_claim_key(std::string_view ns, std::string_view id);
Record to_record(const VolumeClaim& claim);
// The id of the claim that the allocation of this name has on a volume of that name: always the same.
std::string volume_claim_id(std::string_view ns, std::string_view alloc_name, std::string_view volume_name);

// Errc::invalid if no volume can be made of this, or a directory registered if `registers`.
Status validate(const DynamicHostVolume& volume, bool registers);
// Whether the name may be that of a plugin: it is a file name without a path.
bool is_volume_plugin(std::string_view name);

// The volume that the `create` block of the job's request makes under `name`, without its id and node.
DynamicHostVolume volume_to_create(const Job& job, const Volume& request, std::string name);

// Whether a placement has asked for it, and its node has yet to make it. Allocations wait for that on the
// node.
inline bool is_being_created(const DynamicHostVolume& volume) {
  return volume.state == DynamicHostVolumeState::pending && !volume.created_by.empty() &&
         volume.host_path.empty();
}

// Whether the group asks for a host volume in this request.
inline bool asks_for_host(const Volume& request) { return request.type != VolumeType::csi; }
// Why the volume cannot be had in the way that the group asks for, whoever else has it; empty if it can.
std::string refusal(const DynamicHostVolume& volume, const Volume& request);
// Whether two allocations cannot have one volume at the same time, because one wants to be its only writer.
bool exclude_each_other(const Volume& one, const Volume& other);
// The allocation's request for the host volume of this name; null if there is none.
const Volume* host_volume_request(const Allocation& alloc, std::string_view volume_name);
// Whether some instance of the group asks for the host volume of this name.
bool asks_for_volume(const TaskGroup& group, const std::string& name);
// The allocations that may have the volume open.
std::vector<AllocPtr> volume_users(const StateView& view, const DynamicHostVolume& volume);
// `verb`, and the arguments by which a command names the volume: "nomad volume VERB -namespace shop
// 0a1b2c3d".
std::string volume_command(std::string_view verb, const std::string& ns, const std::string& id);

// The former names, for older files only.
using MadeVolume = DynamicHostVolume;
inline constexpr auto& each_made_volume = each_dynamic_host_volume;

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::DynamicHostVolume)
}  // namespace core
