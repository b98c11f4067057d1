// SPDX-License-Identifier: MPL-2.0
// Volumes of the Container Storage Interface (CSI): how a task declares that it is a plugin, what a node
// reports about the plugins that run on it, and the volumes with their claims.
//
// A plugin has up to two halves. Its node half runs wherever volumes are mounted; its controller half, if it
// has one, runs anywhere, and makes, removes, attaches and detaches volumes.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/job/keywords.h"

namespace core::model {

// ---- in jobs ---------------------------------------------------------------------------------------

struct Job;
struct Task;
struct Volume;

// Task::csi_plugin_config: this task is a plugin.
struct CsiPluginConfig {
  std::string id;
  Keyword<CsiPluginType> type;
  std::string mount_dir = "/csi";  // in the task's file system: the directory of its socket csi.sock
  std::string stage_publish_base_dir;
  Duration health_timeout = 30s;  // how long after its start the plugin must answer
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &CsiPluginConfig::id);
    visit("Type", &CsiPluginConfig::type);
    visit("MountDir", &CsiPluginConfig::mount_dir);
    visit("StagePublishBaseDir", &CsiPluginConfig::stage_publish_base_dir);
    visit("HealthTimeout", &CsiPluginConfig::health_timeout);
  }
  friend bool operator==(const CsiPluginConfig& a, const CsiPluginConfig& b) { return same_fields(a, b); }
  bool has_node_half() const { return type != CsiPluginType::controller; }
  bool has_controller_half() const { return type != CsiPluginType::node; }
};
// Nullopt: the task is not a plugin.
Result<std::optional<CsiPluginConfig>> csi_plugin_of(const Task& task);

struct CsiMountOptions {
  std::string fs_type;
  std::vector<std::string> mount_flags;  // may hold secrets: never in a log
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("FSType", &CsiMountOptions::fs_type);
    visit("MountFlags", &CsiMountOptions::mount_flags);
  }
  friend bool operator==(const CsiMountOptions& a, const CsiMountOptions& b) { return same_fields(a, b); }
};
// The options of a group's volume request (model::Volume of type "csi").
Result<std::optional<CsiMountOptions>> mount_options_of(const Volume& request);
// The volume that an allocation of the group gets: "source", or "source[2]" with per_alloc. For volumes of
// all types.
std::string volume_source_of(const Volume& request, std::string_view alloc_name);

// ---- what a node reports ---------------------------------------------------------------------------

struct CsiTopology {  // a location: "zone" -> "a"
  std::map<std::string, std::string> segments;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Segments", &CsiTopology::segments);
  }
  friend bool operator==(const CsiTopology& a, const CsiTopology& b) { return same_fields(a, b); }
};

// ControllerGetCapabilities.
struct CsiControllerInfo {
  bool attach_detach = false;  // PUBLISH_UNPUBLISH_VOLUME; without it, claims need no call to the controller
  bool read_only_attach = false, create_delete = false, list_volumes = false, list_attached_nodes = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("SupportsAttachDetach", &CsiControllerInfo::attach_detach);
    visit("SupportsReadOnlyAttach", &CsiControllerInfo::read_only_attach);
    visit("SupportsCreateDelete", &CsiControllerInfo::create_delete);
    visit("SupportsListVolumes", &CsiControllerInfo::list_volumes);
    visit("SupportsListVolumesAttachedNodes", &CsiControllerInfo::list_attached_nodes);
  }
  friend bool operator==(const CsiControllerInfo& a, const CsiControllerInfo& b) { return same_fields(a, b); }
};

// NodeGetInfo and NodeGetCapabilities.
struct CsiNodeInfo {
  std::string id;                // the storage system's id of the node
  std::int64_t max_volumes = 0;  // 0: no limit
  std::optional<CsiTopology> accessible_topology;
  bool requires_stage = false;  // STAGE_UNSTAGE_VOLUME
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &CsiNodeInfo::id);
    visit("MaxVolumes", &CsiNodeInfo::max_volumes);
    visit("AccessibleTopology", &CsiNodeInfo::accessible_topology);
    visit("RequiresNodeStageVolume", &CsiNodeInfo::requires_stage);
  }
  friend bool operator==(const CsiNodeInfo& a, const CsiNodeInfo& b) { return same_fields(a, b); }
};

// One half of a plugin on a node. A plugin whose task ended is left out; one that does not answer is listed
// as unhealthy. The node reports it with its registration, whenever anything but update_time changes.
struct CsiPluginInfo {
  std::string plugin_id;
  AllocId alloc;  // the allocation that runs the plugin
  bool healthy = false;
  std::string health_description;
  Timestamp update_time;
  std::string provider, provider_version;  // GetPluginInfo
  bool requires_controller = false;        // GetPluginCapabilities: CONTROLLER_SERVICE
  bool requires_topologies = false;        // VOLUME_ACCESSIBILITY_CONSTRAINTS
  std::optional<CsiControllerInfo> controller;
  std::optional<CsiNodeInfo> node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("PluginID", &CsiPluginInfo::plugin_id);
    visit("AllocID", &CsiPluginInfo::alloc);
    visit("Healthy", &CsiPluginInfo::healthy);
    visit("HealthDescription", &CsiPluginInfo::health_description);
    visit("UpdateTime", &CsiPluginInfo::update_time);
    visit("Provider", &CsiPluginInfo::provider);
    visit("ProviderVersion", &CsiPluginInfo::provider_version);
    visit("RequiresControllerPlugin", &CsiPluginInfo::requires_controller);
    visit("RequiresTopologies", &CsiPluginInfo::requires_topologies);
    visit("ControllerInfo", &CsiPluginInfo::controller);
    visit("NodeInfo", &CsiPluginInfo::node);
  }
  friend bool operator==(const CsiPluginInfo& a, const CsiPluginInfo& b) { return same_fields(a, b); }
};
using CsiPlugins = std::map<std::string, CsiPluginInfo>;  // by plugin id

// ---- volumes ---------------------------------------------------------------------------------------

inline constexpr std::array<std::string_view, 5> kCsiAccessModes{
    "single-node-reader-only", "single-node-writer", "multi-node-reader-only", "multi-node-single-writer",
    "multi-node-multi-writer"};
inline constexpr std::array<std::string_view, 2> kCsiAttachmentModes{"file-system", "block-device"};

struct CsiCapability {  // one way in which a volume may be used
  std::string access_mode, attachment_mode;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AccessMode", &CsiCapability::access_mode);
    visit("AttachmentMode", &CsiCapability::attachment_mode);
  }
  friend bool operator==(const CsiCapability&, const CsiCapability&) = default;
};

struct CsiTopologyRequest {
  std::vector<CsiTopology> required, preferred;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Required", &CsiTopologyRequest::required);
    visit("Preferred", &CsiTopologyRequest::preferred);
  }
  friend bool operator==(const CsiTopologyRequest& a, const CsiTopologyRequest& b) {
    return same_fields(a, b);
  }
};

// attaching ─> taken ─> node_detached ─> (removed). The controller does the first and the last step; they are
// left out if the plugin has no controller that attaches volumes.
enum class CsiClaimState {
  attaching,
  taken,
  node_detached,  // unmounted on its node; the controller has yet to detach it
  failed          // not attached: blocks no other claim, and keeps the error until the next attempt
};
constexpr std::array<std::string_view, 4> words(CsiClaimState) {
  return {"attaching", "taken", "node-detached", "failed"};
}

// An allocation's use of a volume; there is one claim, however many of its tasks mount the volume.
struct CsiClaim {
  NodeId node;
  std::string external_node_id;  // CsiNodeInfo::id, kept because the node may be gone by the detach
  bool write = false;
  CsiCapability mode;
  std::optional<CsiMountOptions> mount_options;
  CsiClaimState state = CsiClaimState::taken;
  std::map<std::string, std::string> publish_context;  // the controller's answer to the attach
  std::string failure;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &CsiClaim::node);
    visit("ExternalNodeID", &CsiClaim::external_node_id);
    visit("Write", &CsiClaim::write);
    visit("Mode", &CsiClaim::mode);
    visit("MountOptions", &CsiClaim::mount_options);
    visit("State", &CsiClaim::state);
    visit("PublishContext", &CsiClaim::publish_context);
    visit("Failure", &CsiClaim::failure);
  }
  friend bool operator==(const CsiClaim& a, const CsiClaim& b) { return same_fields(a, b); }
};

enum class CsiVolumeState {
  ready,
  creating,    // the controller has yet to create it
  validating,  // the controller has yet to confirm that it exists and has these capabilities
  deleting,    // the controller has yet to delete it
  failed       // not created, or not confirmed; `failure` has the reason
};
constexpr std::array<std::string_view, 5> words(CsiVolumeState) {
  return {"ready", "creating", "validating", "deleting", "failed"};
}

// Its secrets are stored in a variable, see csi_secrets_path().
struct CsiVolume {
  std::string id, name, external_id;
  std::string ns = "default";  // Namespace
  std::string plugin_id, provider;
  bool controller_required = false;  // a controller attaches and detaches it
  std::vector<CsiCapability> capabilities;
  std::optional<CsiMountOptions> mount_options;  // for jobs that give none
  std::map<std::string, std::string> parameters, context;
  std::int64_t capacity = 0, capacity_min = 0, capacity_max = 0;  // bytes; 0: not given
  std::string clone_id, snapshot_id;
  std::optional<CsiTopologyRequest> requested_topologies;
  std::vector<CsiTopology> topologies;  // nodes in any of them can mount it; empty: all nodes
  CsiVolumeState state = CsiVolumeState::ready;
  std::string failure;
  std::map<AllocId, CsiClaim> claims;
  WallTime create_time, modify_time;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &CsiVolume::id);
    visit("Name", &CsiVolume::name);
    visit("ExternalID", &CsiVolume::external_id);
    visit("Namespace", &CsiVolume::ns);
    visit("PluginID", &CsiVolume::plugin_id);
    visit("Provider", &CsiVolume::provider);
    visit("ControllerRequired", &CsiVolume::controller_required);
    visit("RequestedCapabilities", &CsiVolume::capabilities);
    visit("MountOptions", &CsiVolume::mount_options);
    visit("Parameters", &CsiVolume::parameters);
    visit("Context", &CsiVolume::context);
    visit("Capacity", &CsiVolume::capacity);
    visit("RequestedCapacityMin", &CsiVolume::capacity_min);
    visit("RequestedCapacityMax", &CsiVolume::capacity_max);
    visit("CloneID", &CsiVolume::clone_id);
    visit("SnapshotID", &CsiVolume::snapshot_id);
    visit("RequestedTopologies", &CsiVolume::requested_topologies);
    visit("Topologies", &CsiVolume::topologies);
    visit("State", &CsiVolume::state);
    visit("Failure", &CsiVolume::failure);
    visit("Claims", &CsiVolume::claims);
    visit("CreateTime", &CsiVolume::create_time);
    visit("ModifyTime", &CsiVolume::modify_time);
  }
  friend bool operator==(const CsiVolume& a, const CsiVolume& b) { return same_fields(a, b); }
};
using CsiVolumePtr = std::shared_ptr<const CsiVolume>;

// The path of the variable with the volume's secrets, in the volume's namespace.
std::string csi_secrets_path(std::string_view volume_id);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::CsiPluginInfo)
FIELDS_ELSEWHERE(model::CsiVolume)
}  // namespace core
