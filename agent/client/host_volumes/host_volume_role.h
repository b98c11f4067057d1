// SPDX-License-Identifier: MPL-2.0
// Keeps this node's host volumes as the servers list them: makes and deletes what is pending, and offers what
// is ready.
//
//   1. The agent starts: known volumes are made again, since a plugin may have to mount them, and offered.
//   2. Servers say with the assignments that the node's volumes changed: their list is fetched.
//   3. One after the other, on a worker: make, write the record, offer, report; or withdraw, delete, report.
// Failures are reported; work whose report was lost is done again, which is safe. Moves, which come with the
// list, are left to MoveRole.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "agent/client/host_volumes/move_role.h"
#include "agent/client/host_volumes/volume_plugins.h"
#include "agent/client/host_volumes/volume_records.h"
#include "agent/client/link/server_link.h"
#include "agent/client/node_driver.h"
#include "core/base/backoff.h"
#include "core/server/commands/host_volume_api.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace agent::client {

class HostVolumeRole {
 public:
  // `link` must outlive the object.
  HostVolumeRole(net::uv::Loop& loop, VolumePlaces places, std::string records, ServerLink& link,
                 const core::Logger& logger);
  ~HostVolumeRole() { plugins_.leave(); }  // the worker is awaited

  // Before the node is registered: adds its volumes, and its plugins as attributes. Blocking.
  void prepare(core::model::Node& node);
  // `node` must outlive the object.
  void serve(NodeDriver& node);

 private:
  using Work = core::server::NodeVolume;
  void fetch();
  void fetched(const core::Result<core::server::FetchedHostVolumes>& answer);
  bool is_offered(const core::model::MadeVolume& volume) const;
  void forget_others(const core::server::FetchedHostVolumes& listed);
  net::uv::Worker& worker();
  void work_on_next();
  void made(const Work& work, const core::Result<VolumePlugins::Made>& outcome);
  void removed(const Work& work, const core::Status& outcome);
  void offer(const core::model::MadeVolume& volume);
  void withdraw(const std::string& id);
  void report(const Work& work, const core::Status& outcome, const VolumePlugins::Made& made = {});
  void end(bool well);

  net::uv::Loop& loop_;
  VolumePlugins plugins_;
  VolumeRecords records_;
  ServerLink& link_;
  core::Logger log_;
  NodeDriver* node_ = nullptr;
  std::string wanted_;  // the stamp of the newest list that servers have
  // The stamp of the last list that was fetched; unset if there is still something to do.
  std::optional<std::string> known_ = "";
  bool busy_ = false;      // fetching, or working on what was fetched
  std::deque<Work> work_;  // the first one is under way
  bool well_ = true;       // whether all volumes succeeded since the last list
  core::Backoff retry_{std::chrono::seconds(1),
                       std::chrono::seconds(64)};  // of requests or of volumes that have to be offered
  net::uv::Lifetime lifetime_;
  net::uv::Timer again_;
  std::optional<net::uv::Worker> worker_;  // most nodes never need its thread
  std::optional<MoveRole> moves_;
};

}  // namespace agent::client
