// SPDX-License-Identifier: MPL-2.0
// What the entry that restores a snapshot does with the machines of the snapshot's cluster.
//
//   takeover: its servers are lost. Their certificates are revoked, and their nodes are written off.
//   trial:    it may still run. The same happens to all its machines, and the state forgets each way to reach
//             them or their storage. Each later restore in a trial cluster is a trial too.
//
// A node that is written off has been disconnected since the beginning of time. So the leader marks it as
// down at once, with the usual evaluations, whatever `lost_after` its jobs have.
#pragma once

#include <map>
#include <vector>

#include "core/model/log/event.h"
#include "core/model/view.h"

namespace core::server {

using RecordChanges = std::map<model::RecordKey, model::RecordPtr>;  // a null one is deleted

struct Takeover {
  bool trial = false;
  std::vector<model::NodePtr> written_off = {};  // as they are to be stored, without services
  RecordChanges records = {};
};
// Empty for an ordinary restore. Machines that `replaced` has as its own are left alone.
Takeover plan_takeover(const model::StateView& replaced, const model::StateView& restored,
                       const model::SnapshotRestored& event);
// Refuses a restore that would turn a working cluster into a trial, or a trial's state into production.
Status check_takeover(const model::StateView& replaced, const model::StateView& restored,
                      const model::SnapshotRestored& event);

inline bool is_written_off(const model::Node& node) {
  return node.status == model::NodeStatus::disconnected && !node.status_updated_at.set();
}

}  // namespace core::server
