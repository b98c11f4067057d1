// SPDX-License-Identifier: MPL-2.0
// The sizes and the snapshots of the volumes on a node, and the snapshots that precede deployments.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {

// Says that a snapshot has the data as it was before any task of the job's versions after `from`, up to
// `version`.
struct DeploymentMark {
  JobId job = {};
  Index created = {};  // of the job, whose versions begin anew after a purge
  std::uint64_t from = 0, version = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &DeploymentMark::job);
    visit("JobCreateIndex", &DeploymentMark::created);
    visit("FromVersion", &DeploymentMark::from);
    visit("Version", &DeploymentMark::version);
  }
  friend bool operator==(const DeploymentMark&, const DeploymentMark&) = default;
};

struct VolumeSnapshot {
  Timestamp time = {};  // names it among those of its volume on its node
  std::optional<DeploymentMark> before = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Time", &VolumeSnapshot::time);
    visit("Before", &VolumeSnapshot::before);
  }
};

// What one node has of one volume, besides the trash and the copy of a standby.
struct StoredVolume {
  std::string id = {}, ns = {}, name = {};
  std::uint64_t bytes = 0;  // of its directory; 0 if the node has none, or has not measured it
  Timestamp written = {};   // the last change in a directory that is not the volume's current one
  std::string fault = {};   // why snapshots are missing
  std::vector<DeploymentMark> followed = {};  // the orders for a snapshot that it has carried out or given up
  std::vector<VolumeSnapshot> snapshots = {};  // oldest first
  // The SQL view `volume_copies` splits the text at "VolumeID".
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("VolumeID", &StoredVolume::id);
    visit("Namespace", &StoredVolume::ns);
    visit("Name", &StoredVolume::name);
    visit("Bytes", &StoredVolume::bytes);
    visit("Written", &StoredVolume::written);
    visit("Fault", &StoredVolume::fault);
    visit("Followed", &StoredVolume::followed);
    visit("Snapshots", &StoredVolume::snapshots);
  }
};

// The last report of a node, named by the node's id. Its newest snapshots are missing for up to a minute.
struct NodeInventory {
  static constexpr RecordPlace kPlace{.prefix = "volume-inventory/"};
  NodeId node = {};
  std::vector<StoredVolume> volumes = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &NodeInventory::node);
    visit("Volumes", &NodeInventory::volumes);
  }
};

// The newest version of a job that uses a volume with snapshots. It is named "VOLUME/JOB", and is also the
// order for the volume's node.
struct VolumeDeployment {
  static constexpr RecordPlace kPlace{.prefix = "volume-deployment/"};
  std::string ns = {}, volume = {};
  NodeId node = {};
  DeploymentMark mark = {};
  Timestamp since =
      {};  // unset: no snapshot is wanted, because the version is older than the `snapshots` block
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &VolumeDeployment::ns);
    visit("VolumeID", &VolumeDeployment::volume);
    visit("NodeID", &VolumeDeployment::node);
    visit("Mark", &VolumeDeployment::mark);
    visit("Since", &VolumeDeployment::since);
  }
  std::string name() const { return volume + "/" + mark.job.text; }
};

Record to_record(const NodeInventory& inventory);
Record to_record(const VolumeDeployment& deployment);

// Null if the node has reported nothing of the volume.
const StoredVolume* stored_on(const StateView& view, const NodeId& node, std::string_view volume_id);
// Whether the volume's node has taken that snapshot or has given it up, or none is wanted.
bool is_followed(const StateView& view, const VolumeDeployment& deployment);

}  // namespace core::model
