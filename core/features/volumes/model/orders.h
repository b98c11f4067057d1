// SPDX-License-Identifier: MPL-2.0
// The orders of the servers for a node's host volumes. Servers never call a node: its assignments carry a
// stamp of its orders, and it fetches the orders when the stamp changes. So outstanding work is part of the
// replicated state, and survives a change of leader or a restart of the agent.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/copies.h"
#include "core/features/volumes/model/inventory.h"
#include "core/features/volumes/model/standby.h"
#include "core/features/volumes/model/volume_move.h"

namespace core::model {

struct NodeVolume {
  DynamicHostVolume volume;
  Index change;  // the record's modify index, which a report names
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &NodeVolume::volume);
    visit("Change", &NodeVolume::change);
  }
};

struct NodeOrders {
  std::string stamp = {};                // empty: there are none
  std::vector<NodeVolume> volumes = {};  // all volumes of the node
  std::vector<MoveOrder> moves = {};     // active moves from or to the node
  std::vector<BackupOrder> backups = {};
  // If false, `backups` may be incomplete, and the node sends FetchBackupOrders.
  bool has_all_backups = false;
  bool has_generations = false;  // always set by the servers; only clients of 0.6 read it
  std::string cluster = {};
  Index epoch = {};
  Timestamp time = {};
  std::string reported = {};  // NodeCopies::digest of the node's last report
  // By volume id: the current generation of each volume in that report that now belongs to another node.
  std::map<std::string, Generation> elsewhere = {};
  std::vector<std::string> erasing = {};   // NodeCopies::erasing
  std::vector<std::string> unfilled = {};  // ids; see VolumeBackups::unfilled
  std::vector<StandbyOrder> standbys = {};
  bool has_inventory = false;                      // as `has_generations`
  std::vector<VolumeDeployment> deployments = {};  // of its volumes
  std::vector<JobKey> awaiting = {};      // the jobs whose new tasks wait for such a snapshot, on any node
  std::vector<std::string> deleted = {};  // the volumes of its inventory that are gone, also from the trash
  // From kLevel7 on: the sources of moves in its trash whose volumes are sound, on other nodes that are up.
  std::vector<std::string> redundant = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Stamp", &NodeOrders::stamp);
    visit("Volumes", &NodeOrders::volumes);
    visit("Moves", &NodeOrders::moves);
    visit("Backups", &NodeOrders::backups);
    visit("HasAllBackups", &NodeOrders::has_all_backups);
    visit("HasGenerations", &NodeOrders::has_generations);
    visit("ClusterID", &NodeOrders::cluster);
    visit("Epoch", &NodeOrders::epoch);
    visit("Time", &NodeOrders::time);
    visit("Reported", &NodeOrders::reported);
    visit("Elsewhere", &NodeOrders::elsewhere);
    visit("Erasing", &NodeOrders::erasing);
    visit("Unfilled", &NodeOrders::unfilled);
    visit("Standbys", &NodeOrders::standbys);
    visit("HasInventory", &NodeOrders::has_inventory);
    visit("Deployments", &NodeOrders::deployments);
    visit("Awaiting", &NodeOrders::awaiting);
    visit("Deleted", &NodeOrders::deleted);
    visit("Redundant", &NodeOrders::redundant);
  }

  // Null if it is not listed.
  const DynamicHostVolume* volume(std::string_view id) const {
    const auto found =
        std::ranges::find_if(volumes, [&](const NodeVolume& one) { return one.volume.id == id; });
    return found == volumes.end() ? nullptr : &found->volume;
  }
};

// A node has made or deleted a volume, or has failed.
struct VolumeResult {
  std::string ns = {}, id = {};
  Index change = {};
  std::string error = {}, host_path = {};
  std::int64_t capacity = 0;
};

using OrderReport =
    std::variant<VolumeResult, MoveResult, BackupReport, NodeCopies, StandbyReport, NodeInventory>;

}  // namespace core::model
