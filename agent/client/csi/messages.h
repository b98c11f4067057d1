// SPDX-License-Identifier: MPL-2.0
// Messages of the Container Storage Interface (CSI), as far as they are used here, with the field numbers of
// its specification. Each request type names its method and its answer type.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace agent::client::csi {

using Texts = std::map<std::string, std::string>;

struct Empty {
  template <class Visit>
  static void numbered(Visit&&) {}
};

// ---- any plugin ------------------------------------------------------------------------------------

struct PluginInfo {
  std::string name, vendor_version;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &PluginInfo::name);
    visit(2, &PluginInfo::vendor_version);
  }
};
struct GetPluginInfo : Empty {
  static constexpr const char* kMethod = "/csi.v1.Identity/GetPluginInfo";
  using Response = PluginInfo;
};

// Each kind of capability is sent as one number in a nested message.
template <class Kind>
struct Capability {
  struct Inner {
    Kind kind{};
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Inner::kind);
    }
  };
  std::optional<Inner> inner;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &Capability::inner);
  }
};
template <class Kind>
struct Capabilities {
  std::vector<Capability<Kind>> all;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &Capabilities::all);
  }
  bool has(Kind kind) const {
    for (const auto& one : all)
      if (one.inner && one.inner->kind == kind) return true;
    return false;
  }
};

enum class PluginCan : std::int32_t { unknown = 0, controller_service = 1, accessibility_constraints = 2 };
struct GetPluginCapabilities : Empty {
  static constexpr const char* kMethod = "/csi.v1.Identity/GetPluginCapabilities";
  using Response = Capabilities<PluginCan>;
};

struct ProbeResponse {
  struct Bool {
    bool value = false;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Bool::value);
    }
  };
  std::optional<Bool> ready;  // empty means ready
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &ProbeResponse::ready);
  }
};
struct Probe : Empty {
  static constexpr const char* kMethod = "/csi.v1.Identity/Probe";
  using Response = ProbeResponse;
};

// ---- volumes ---------------------------------------------------------------------------------------

enum class AccessMode : std::int32_t {
  unknown = 0,
  single_node_writer = 1,
  single_node_reader_only = 2,
  multi_node_reader_only = 3,
  multi_node_single_writer = 4,
  multi_node_multi_writer = 5
};

struct VolumeCapability {
  struct Mount {
    std::string fs_type;
    std::vector<std::string> mount_flags;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Mount::fs_type);
      visit(2, &Mount::mount_flags);
    }
  };
  struct Access {
    AccessMode mode = AccessMode::unknown;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Access::mode);
    }
  };
  std::optional<Empty> block;  // either `block`
  std::optional<Mount> mount;  // or `mount` is set
  Access access;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &VolumeCapability::block);
    visit(2, &VolumeCapability::mount);
    visit(3, &VolumeCapability::access);
  }
};

struct Topology {
  Texts segments;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &Topology::segments);
  }
};

struct VolumeInfo {
  std::int64_t capacity_bytes = 0;
  std::string volume_id;
  Texts context;
  std::vector<Topology> accessible_topology;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &VolumeInfo::capacity_bytes);
    visit(2, &VolumeInfo::volume_id);
    visit(3, &VolumeInfo::context);
    visit(5, &VolumeInfo::accessible_topology);
  }
};

// ---- controller plugins ----------------------------------------------------------------------------

enum class ControllerCan : std::int32_t {
  unknown = 0,
  create_delete_volume = 1,
  publish_unpublish_volume = 2,
  list_volumes = 3,
  create_delete_snapshot = 5,
  list_snapshots = 6,
  publish_read_only = 8,
  list_volumes_published_nodes = 10
};
struct ControllerGetCapabilities : Empty {
  static constexpr const char* kMethod = "/csi.v1.Controller/ControllerGetCapabilities";
  using Response = Capabilities<ControllerCan>;
};

struct CreateVolume {
  static constexpr const char* kMethod = "/csi.v1.Controller/CreateVolume";
  struct Response {
    VolumeInfo volume;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Response::volume);
    }
  };
  struct CapacityRange {
    std::int64_t required_bytes = 0, limit_bytes = 0;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &CapacityRange::required_bytes);
      visit(2, &CapacityRange::limit_bytes);
    }
  };
  struct Id {  // of the snapshot or volume to copy
    std::string id;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Id::id);
    }
  };
  struct ContentSource {
    std::optional<Id> snapshot, volume;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &ContentSource::snapshot);
      visit(2, &ContentSource::volume);
    }
  };
  struct TopologyRequirement {
    std::vector<Topology> requisite, preferred;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &TopologyRequirement::requisite);
      visit(2, &TopologyRequirement::preferred);
    }
  };
  std::string name;
  std::optional<CapacityRange> capacity_range;
  std::vector<VolumeCapability> capabilities;
  Texts parameters, secrets;
  std::optional<ContentSource> content_source;
  std::optional<TopologyRequirement> accessibility;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &CreateVolume::name);
    visit(2, &CreateVolume::capacity_range);
    visit(3, &CreateVolume::capabilities);
    visit(4, &CreateVolume::parameters);
    visit(5, &CreateVolume::secrets);
    visit(6, &CreateVolume::content_source);
    visit(7, &CreateVolume::accessibility);
  }
};

struct DeleteVolume {
  static constexpr const char* kMethod = "/csi.v1.Controller/DeleteVolume";
  using Response = Empty;
  std::string volume_id;
  Texts secrets;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &DeleteVolume::volume_id);
    visit(2, &DeleteVolume::secrets);
  }
};

struct ControllerPublishVolume {
  static constexpr const char* kMethod = "/csi.v1.Controller/ControllerPublishVolume";
  struct Response {
    Texts publish_context;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Response::publish_context);
    }
  };
  std::string volume_id, node_id;
  VolumeCapability capability;
  bool read_only = false;
  Texts secrets, volume_context;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &ControllerPublishVolume::volume_id);
    visit(2, &ControllerPublishVolume::node_id);
    visit(3, &ControllerPublishVolume::capability);
    visit(4, &ControllerPublishVolume::read_only);
    visit(5, &ControllerPublishVolume::secrets);
    visit(6, &ControllerPublishVolume::volume_context);
  }
};

struct ControllerUnpublishVolume {
  static constexpr const char* kMethod = "/csi.v1.Controller/ControllerUnpublishVolume";
  using Response = Empty;
  std::string volume_id, node_id;
  Texts secrets;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &ControllerUnpublishVolume::volume_id);
    visit(2, &ControllerUnpublishVolume::node_id);
    visit(3, &ControllerUnpublishVolume::secrets);
  }
};

struct ValidateVolumeCapabilities {
  static constexpr const char* kMethod = "/csi.v1.Controller/ValidateVolumeCapabilities";
  struct Confirmed {
    std::vector<VolumeCapability> capabilities;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(2, &Confirmed::capabilities);
    }
  };
  struct Response {
    std::optional<Confirmed> confirmed;
    std::string message;  // the reason, if not confirmed
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Response::confirmed);
      visit(2, &Response::message);
    }
  };
  std::string volume_id;
  Texts volume_context;
  std::vector<VolumeCapability> capabilities;
  Texts parameters, secrets;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &ValidateVolumeCapabilities::volume_id);
    visit(2, &ValidateVolumeCapabilities::volume_context);
    visit(3, &ValidateVolumeCapabilities::capabilities);
    visit(4, &ValidateVolumeCapabilities::parameters);
    visit(5, &ValidateVolumeCapabilities::secrets);
  }
};

struct ListVolumes {
  static constexpr const char* kMethod = "/csi.v1.Controller/ListVolumes";
  struct Condition {
    bool abnormal = false;
    std::string message;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Condition::abnormal);
      visit(2, &Condition::message);
    }
  };
  struct VolumeStatus {
    std::vector<std::string> published_nodes;
    std::optional<Condition> condition;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &VolumeStatus::published_nodes);
      visit(2, &VolumeStatus::condition);
    }
  };
  struct Entry {
    VolumeInfo volume;
    std::optional<VolumeStatus> status;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Entry::volume);
      visit(2, &Entry::status);
    }
  };
  struct Response {
    std::vector<Entry> entries;
    std::string next_token;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Response::entries);
      visit(2, &Response::next_token);
    }
  };
  std::int32_t max_entries = 0;
  std::string starting_token;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &ListVolumes::max_entries);
    visit(2, &ListVolumes::starting_token);
  }
};

// ---- node plugins ----------------------------------------------------------------------------------

enum class NodeCan : std::int32_t { unknown = 0, stage_unstage_volume = 1 };
struct NodeGetCapabilities : Empty {
  static constexpr const char* kMethod = "/csi.v1.Node/NodeGetCapabilities";
  using Response = Capabilities<NodeCan>;
};

struct NodeGetInfo : Empty {
  static constexpr const char* kMethod = "/csi.v1.Node/NodeGetInfo";
  struct Response {
    std::string node_id;
    std::int64_t max_volumes = 0;
    std::optional<Topology> accessible_topology;
    template <class Visit>
    static void numbered(Visit&& visit) {
      visit(1, &Response::node_id);
      visit(2, &Response::max_volumes);
      visit(3, &Response::accessible_topology);
    }
  };
};

struct NodeStageVolume {
  static constexpr const char* kMethod = "/csi.v1.Node/NodeStageVolume";
  using Response = Empty;
  std::string volume_id;
  Texts publish_context;
  std::string staging_path;
  VolumeCapability capability;
  Texts secrets, volume_context;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &NodeStageVolume::volume_id);
    visit(2, &NodeStageVolume::publish_context);
    visit(3, &NodeStageVolume::staging_path);
    visit(4, &NodeStageVolume::capability);
    visit(5, &NodeStageVolume::secrets);
    visit(6, &NodeStageVolume::volume_context);
  }
};

struct NodeUnstageVolume {
  static constexpr const char* kMethod = "/csi.v1.Node/NodeUnstageVolume";
  using Response = Empty;
  std::string volume_id, staging_path;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &NodeUnstageVolume::volume_id);
    visit(2, &NodeUnstageVolume::staging_path);
  }
};

struct NodePublishVolume {
  static constexpr const char* kMethod = "/csi.v1.Node/NodePublishVolume";
  using Response = Empty;
  std::string volume_id;
  Texts publish_context;
  std::string staging_path, target_path;
  VolumeCapability capability;
  bool read_only = false;
  Texts secrets, volume_context;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &NodePublishVolume::volume_id);
    visit(2, &NodePublishVolume::publish_context);
    visit(3, &NodePublishVolume::staging_path);
    visit(4, &NodePublishVolume::target_path);
    visit(5, &NodePublishVolume::capability);
    visit(6, &NodePublishVolume::read_only);
    visit(7, &NodePublishVolume::secrets);
    visit(8, &NodePublishVolume::volume_context);
  }
};

struct NodeUnpublishVolume {
  static constexpr const char* kMethod = "/csi.v1.Node/NodeUnpublishVolume";
  using Response = Empty;
  std::string volume_id, target_path;
  template <class Visit>
  static void numbered(Visit&& visit) {
    visit(1, &NodeUnpublishVolume::volume_id);
    visit(2, &NodeUnpublishVolume::target_path);
  }
};

}  // namespace agent::client::csi
