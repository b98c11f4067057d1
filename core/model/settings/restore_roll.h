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
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Awaited", &RestoreRoll::awaited);
    visit("Gathering", &RestoreRoll::gathering);
    visit("Incomplete", &RestoreRoll::incomplete);
    visit("DownInSnapshot", &RestoreRoll::down_in_snapshot);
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
class RestoreHold {
 public:
  RestoreHold(const StateView& view, const NodeId& node);

  // Also for an allocation that the state calls running: only its node knows whether it does.
  std::optional<Predecessor> of(const Allocation& alloc) const;

 private:
  bool silent_ = false;  // writers wait only for a node that is down
  Index epoch_;
  std::string for_all_, for_writers_;  // what is waited for; empty: nothing
};

// Whether the roll call waits for this node, which the state may not have.
bool is_awaited_after_restore(const StateView& view, const NodeId& node);
// The single-writer CSI volume that the allocation writes to; empty if there is none.
std::string exclusive_csi_volume(const Allocation& alloc);

}  // namespace core::model
