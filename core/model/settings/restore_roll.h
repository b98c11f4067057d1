// SPDX-License-Identifier: MPL-2.0
// The roll call after a restore. A snapshot does not know what the nodes have started since it was saved. So
// the entry that restores it stores the list of nodes, and a node leaves the list when it reports that it has
// stopped all that the restored state does not have (core/client/client_restore.cpp), or when an operator
// purges it. Until then allocations are held back: see RestoreHold.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <set>
#include "core/model/cluster/predecessors.h"
#include "core/model/record.h"

namespace core::model {

// Its create_index is the epoch. It is deleted when the roll call is over.
inline const RecordKey kRestoreRollRecord{RecordKind::cluster, "restore"};

struct RestoreRoll {
  std::map<NodeId, std::string> awaited;  // with their names
  // Nodes may still be looking for the servers. Meanwhile the snapshot's word that one is down does not
  // count.
  bool gathering = true;
  // The replaced state did not know the cluster's nodes, so some may have joined that nobody knows of.
  bool incomplete = false;
  std::vector<NodeId> down_in_snapshot;  // of the awaited ones; sorted
  // These two are from kLevel5 on. Only drains wait for the nodes that were down in the replaced state;
  // sorted.
  std::vector<NodeId> down_before = {};
  // The volumes, as "NAMESPACE/NAME", of which a node has a copy that the snapshot does not know.
  std::map<NodeId, std::vector<std::string>> later_volumes = {};
  template <class Visit>
  static void fields_of_level4(Visit&& visit) {
    visit("Awaited", &RestoreRoll::awaited);
    visit("Gathering", &RestoreRoll::gathering);
    visit("Incomplete", &RestoreRoll::incomplete);
    visit("DownInSnapshot", &RestoreRoll::down_in_snapshot);
  }
  template <class Visit>
  static void fields(Visit&& visit) {
    fields_of_level4(visit);
    visit("DownBefore", &RestoreRoll::down_before);
    visit("LaterVolumes", &RestoreRoll::later_volumes);
  }

  // The roll call that begins when `restored` takes the place of `replaced`.
  static RestoreRoll between(const StateView& replaced, const StateView& restored);
  bool over() const { return awaited.empty() && !(gathering && incomplete); }
  Record record() const;
};

// Decides which allocations of one node must not start because of the roll call. The node itself is not
// waited for: it orders its own starts.
//
// An allocation of a job from before the restore waits until each other node has reported or is down. One
// that writes to a single-writer CSI volume waits for nodes that are down too, whatever its job.
// One with a host volume waits while another copy of it may be newer.
class RestoreHold {
 public:
  RestoreHold(const StateView& view, const NodeId& node);

  // Also for an allocation that the state calls running: only its node knows whether it does.
  std::optional<Predecessor> of(const Allocation& alloc) const;
  // Why no job may create this host volume on the node; empty if one may. `on_each_node`: see OwnVolumes.
  std::string of_creation(const std::string& ns, const std::string& name, bool on_each_node) const;
  // False if of() has no value for any allocation.
  bool may_hold() const { return epoch_ != Index{} || !forked_.empty() || !forgotten_.empty(); }
  // False if of_creation() is empty for every node.
  bool may_refuse() const { return roll_ != nullptr || !forgotten_.empty(); }

 private:
  void read_reports();
  std::optional<Predecessor> of_host_volumes(const Allocation& alloc) const;
  std::optional<Predecessor> unreported(const std::string& volume, bool only_own_node) const;

  const StateView& view_;
  NodeId node_;
  const RestoreRoll* roll_ = nullptr;
  std::set<std::string> forked_;                  // of the node, as in RestoreRoll::later_volumes
  std::multimap<std::string, NodeId> forgotten_;  // the volumes that only nodes know
  bool silent_ = false;                           // writers wait only for a node that is down
  Index epoch_;
  std::string for_all_, for_writers_;  // what is waited for; empty: nothing
};

// Whether the roll call waits for this node, which the state may not have.
bool is_awaited_after_restore(const StateView& view, const NodeId& node);
// The single-writer CSI volume that the allocation writes to; empty if there is none.
std::string exclusive_csi_volume(const Allocation& alloc);

}  // namespace core::model
