// SPDX-License-Identifier: MPL-2.0
// Carries out what core::client::volumes::Syncer decides, and passes the orders on to moves, standbys and
// backups.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "agent/client/networks/firewall.h"
#include "agent/client/task_start.h"
#include "agent/features/volumes/client/move_role.h"
#include "agent/features/volumes/client/primary_role.h"
#include "agent/features/volumes/client/snapshot_role.h"
#include "agent/features/volumes/client/transfer/node_end.h"
#include "agent/features/volumes/client/transfer/stager.h"
#include "agent/features/volumes/client/watch_role.h"
#include "core/features/volumes/client/syncer.h"

namespace agent::client {

class HostVolumeRole {
 public:
  struct Outlets {
    std::function<void(const core::model::NodeOrders&)> backups;
    Firewall* firewall = nullptr;
  };

  // `link` must outlive the object.
  HostVolumeRole(net::uv::Loop& loop, const VolumePlaces& places, std::string state,
                 core::Duration standby_lease, ServerLink& link, const core::Logger& logger);
  ~HostVolumeRole() { tools_.disk->plugins().leave(); }  // the worker is awaited

  // Before the node is registered: adds its volumes, and its plugins as attributes. Blocking.
  void prepare(core::model::Node& node);
  // `node` must outlive the object.
  void serve(NodeDriver& node, Outlets outlets);
  // StartStep::closed_ports. It also tells the watch for writes of each start.
  MakeStep step();
  MakeStep standby_step();
  // See PrimaryRole and ReplicaRole. REQUIRES: serve() was called.
  void announce_stop(std::function<void()> done);
  // Answers a request of `volume import` or `export`. REQUIRES: serve() was called.
  void serve_transfer(transfer::NodeEnd::Request request, core::Bytes body, net::uv::Done<core::Bytes> done);
  // The same for `volume restore -at` and its relatives.
  void serve_staging(transfer::Stager::Request request, net::uv::Done<transfer::Stager::Staged> done);
  VolumeTools& tools() { return tools_; }
  // After VolumeDisk::add_to_trash().
  void report_trash() { syncer_->tell(Syncer::Imported{}); }

 private:
  using Syncer = core::client::volumes::Syncer;

  void carry_out(Syncer::Output& out);
  void start(core::CallId call, const Syncer::Request& request);
  void close_users();
  std::optional<fw::Endpoint> ports_to_close(const core::model::Allocation& alloc) const;

  core::Logger log_;
  core::Duration standby_lease_;
  VolumeTools tools_;
  std::shared_ptr<transfer::NodeEnd> transfers_;  // only used on the worker
  std::shared_ptr<transfer::Stager> stager_;      // likewise
  core::client::volumes::Orders orders_;
  NodeDriver* node_ = nullptr;
  Outlets outlets_;
  core::client::volumes::Names awaiting_dumps_;
  std::set<std::string> closed_;
  std::optional<net::uv::StepDriver<Syncer>> syncer_;
  std::optional<SnapshotRole> snapshots_;
  std::optional<PrimaryRole> primary_;
  std::optional<ReplicaRole> replicas_;
  std::optional<MoveRole> moves_;
  std::optional<WatchRole> watch_;
};

}  // namespace agent::client
