// SPDX-License-Identifier: MPL-2.0
// Requests about host volumes that are made by command (core/model/volume/made_volume.h).
//
// Servers never call a node. A node hears with its assignments that its volumes changed, fetches their list,
// makes or deletes what is pending, and reports the results. So outstanding work is part of the replicated
// state, and goes on after a change of leader or a restart of the agent.
//
//   ChangeHostVolume: create ──> pending ── FetchHostVolumes ── ReportHostVolume ──> ready
//   ChangeHostVolume: remove ──> deleting ─ FetchHostVolumes ── ReportHostVolume ──> (gone)
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/model/volume/volume_move.h"

namespace core::server {

// ---- operators ---------------------------------------------------------------------------------------

enum class HostVolumeOperation {
  create,
  enroll,  // an existing directory
  change,  // a volume that exists
  remove,
  give_back  // a claim of a sticky request
};
constexpr std::array<std::string_view, 5> words(HostVolumeOperation) {
  return {"create", "register", "change", "delete", "delete-claim"};
}
// The answer does not wait for the node: the volume's state tells how it went.
struct ChangeHostVolume {
  static constexpr const char* kName = "HostVolume.Change";
  HostVolumeOperation operation = HostVolumeOperation::create;
  model::MadeVolume volume;  // remove, give_back: namespace and id
  bool force = false;        // remove: also if its node is away, which then keeps the data
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Wish", &ChangeHostVolume::operation);
    visit("Volume", &ChangeHostVolume::volume);
    visit("Force", &ChangeHostVolume::force);
  }
};

// ---- nodes -------------------------------------------------------------------------------------------

struct FetchHostVolumes {
  static constexpr const char* kName = "HostVolume.Fetch";
  NodeId node;
  std::string secret_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &FetchHostVolumes::node);
    visit("SecretID", &FetchHostVolumes::secret_id);
  }
};
struct NodeVolume {
  model::MadeVolume volume;
  Index change;  // the record's modify index, which a report names
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &NodeVolume::volume);
    visit("Change", &NodeVolume::change);
  }
};
struct FetchedHostVolumes {
  std::string stamp;  // another one whenever a volume of the node changed; empty: there are none
  std::vector<NodeVolume> volumes;           // all of the node
  std::vector<model::MoveOrder> moves = {};  // that have not ended, from or to the node
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Stamp", &FetchedHostVolumes::stamp);
    visit("Volumes", &FetchedHostVolumes::volumes);
    visit("Moves", &FetchedHostVolumes::moves);
  }
};
FetchedHostVolumes host_volumes_on(const model::StateView& view, const NodeId& node);
// Its part about moves; in core/server/volume_moves.
void add_move_orders(const model::StateView& view, const NodeId& node, FetchedHostVolumes& out);

// The result of creating or deleting a volume. A report about a change that is no longer the last one
// succeeds, too, and has no effect.
struct ReportHostVolume {
  static constexpr const char* kName = "HostVolume.Report";
  NodeId node;
  std::string secret_id;
  std::string ns, id;
  Index change;
  std::string error;  // empty: success
  std::string host_path;
  std::int64_t capacity = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportHostVolume::node);
    visit("SecretID", &ReportHostVolume::secret_id);
    visit("Namespace", &ReportHostVolume::ns);
    visit("ID", &ReportHostVolume::id);
    visit("Change", &ReportHostVolume::change);
    visit("Error", &ReportHostVolume::error);
    visit("HostPath", &ReportHostVolume::host_path);
    visit("CapacityBytes", &ReportHostVolume::capacity);
  }
};

}  // namespace core::server
