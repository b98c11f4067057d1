// SPDX-License-Identifier: MPL-2.0
// The volume commands for host volumes; volume.cpp calls them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/call.h"
#include "cli/common/alloc_stub.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace cli {

extern const std::string_view kHostVolumeExample;

struct ShownStandby {
  std::string description = {};
  core::model::StandbyPolicy policy = {};
  core::json::Raw last_failover = {};
  std::string state = {};
  bool has_copy = false;  // also while its node is down
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Description", &ShownStandby::description);
    visit("Policy", &ShownStandby::policy);
    visit("LastFailover", &ShownStandby::last_failover);
    visit("State", &ShownStandby::state);
    visit("HasCopy", &ShownStandby::has_copy);
  }
};

struct HostVolumeStub {
  std::string id, name, ns, plugin_id, node_id, node_pool, state;
  std::string move = {};  // its id, while the volume is being copied to another node
  bool has_backups = false;
  bool lost = false;
  std::string awaits = {};  // what must happen before that is known
  std::optional<ShownStandby> standby = {};
  std::optional<core::model::SnapshotPolicy> snapshots = {};
  std::string created_by = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &HostVolumeStub::id);
    visit("Name", &HostVolumeStub::name);
    visit("Namespace", &HostVolumeStub::ns);
    visit("PluginID", &HostVolumeStub::plugin_id);
    visit("NodeID", &HostVolumeStub::node_id);
    visit("NodePool", &HostVolumeStub::node_pool);
    visit("State", &HostVolumeStub::state);
    visit("MoveID", &HostVolumeStub::move);
    visit("HasBackups", &HostVolumeStub::has_backups);
    visit("Lost", &HostVolumeStub::lost);
    visit("Awaits", &HostVolumeStub::awaits);
    visit("StandbyStatus", &HostVolumeStub::standby);
    visit("Snapshots", &HostVolumeStub::snapshots);
    visit("CreatedByJob", &HostVolumeStub::created_by);
  }

  // Also by the name that release 0.4 gave an anonymous volume.
  bool is_called(const std::string& typed) const;
};

// Creates the volume of a file, or registers its directory if `registers`, and waits until it is ready.
core::Result<int> make_host_volume(const Call& call, core::model::DynamicHostVolume volume, bool registers);
// Volumes whose id or name begins with `typed`, which may be empty.
core::Result<std::vector<HostVolumeStub>> host_volumes(const Call& call, const std::string& typed);
// The one that `typed` names; no value: there is none. Errc::conflict if it names several.
core::Result<std::optional<HostVolumeStub>> host_volume_named(const Call& call, const std::string& typed);
core::Result<int> delete_host_volume(const Call& call, const HostVolumeStub& volume);
core::Result<int> show_host_volume(const Call& call, const HostVolumeStub& volume);
void show_host_volumes(const Call& call, const std::vector<HostVolumeStub>& volumes);

core::Result<int> list_claims(Call& call);
core::Result<int> delete_claim(Call& call);

// volume.cpp: the table of allocations below a volume.
void show_volume_users(const Call& call, const std::vector<AllocStub>& allocations);

}  // namespace cli
