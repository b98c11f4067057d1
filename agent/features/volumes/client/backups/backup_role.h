// SPDX-License-Identifier: MPL-2.0
// Carries out the requests of core::client::backups::BackupRunner.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "agent/client/launch_gate.h"
#include "agent/client/node_driver.h"
#include "agent/config/config.h"
#include "agent/features/volumes/client/backups/pauses.h"
#include "agent/features/volumes/client/backups/present_data.h"
#include "agent/features/volumes/client/backups/repository.h"
#include "agent/features/volumes/client/backups/restic_process.h"
#include "agent/features/volumes/client/backups/volume_files.h"
#include "agent/features/volumes/client/volume_tools.h"
#include "core/features/volumes/client/backups/runner.h"
#include "net/uv/lazy_worker.h"
#include "net/uv/step_driver.h"

namespace agent::client {

class BackupRole {
 public:
  struct Options {
    std::string state;  // a directory for restic's cache and temporary files
    VolumePlaces volumes;
    std::vector<std::string> allowed;  // see BackupPlaces
  };
  // `tools` must outlive the object.
  BackupRole(VolumeTools& tools, Options options, const core::Logger& logger);

  // Holds back the start of a task during the last pass over a volume to which it writes.
  MakeStep step();
  // `node` must outlive the object, and start no task after the object's end.
  void serve(NodeDriver& node);
  void follow(const core::model::NodeOrders& orders) {
    machine_.tell(core::client::backups::Listed{orders.backups, orders.has_all_backups});
  }

 private:
  using Work = core::client::backups::Work;
  using Reply = std::function<void(core::Result<core::client::backups::Response>)>;

  // backup_role.cpp
  void carry_out(core::client::backups::Output& out);
  void start(core::CallId call, const core::client::backups::Request& request);
  bool may_start(const core::client::TaskId& task) const;
  core::client::backups::Users users_of(const core::model::DynamicHostVolume& volume) const;
  core::Status pause(const Work& work);

  // steps.cpp
  core::Status start(core::CallId call, const Work& work, const Reply& reply);
  template <class Job>
  core::Status on_worker(net::uv::LazyWorker& worker, const Reply& reply, Job job);
  core::Result<ResticCommand> restic_command(const Work& work,
                                             const core::client::backups::ResticPaths& paths) const;
  core::Status run_restic(core::CallId call, const Work& work, const ResticCommand& command,
                          const Reply& reply);
  core::Status probe(const Work& work, const Reply& reply);
  core::Status save_files(core::CallId call, const Work& work, const Reply& reply);
  core::Status save_dump(core::CallId call, const Work& work, const Reply& reply);
  core::Status fetch(core::CallId call, const Work& work, const Reply& reply);
  core::Status shelve(const Work& work, const Reply& reply);
  core::Status exchange(const Work& work, const Reply& reply);
  core::Status keep(core::CallId call, const Work& work, const Reply& reply);
  void go_on_keeping(core::CallId call, const std::shared_ptr<PresentData>& data, const Reply& reply);
  core::Status feed(core::CallId call, const Work& work, const Reply& reply);
  paths::Place place_of(const Work& work) const;
  RestoreFiles files_of(const Work& work) const {
    return {options_.volumes.volumes, place_of(work), work.order};
  }

  net::uv::Loop& loop_;
  Options options_;
  VolumeTools& tools_;
  core::Logger log_;
  NodeDriver* node_ = nullptr;
  bool sparse_ = false;  // as the last probe has found
  Pauses pauses_;
  std::map<std::string, core::client::backups::OrderPtr> holds_;  // by run
  LaunchGate gate_;
  net::uv::LazyWorker& disk_;  // one thread, so that a sweep never overtakes the work of its run
  net::uv::LazyWorker waits_;  // for the place of the backups, and for syncs
  std::map<core::CallId, std::shared_ptr<void>> running_;            // destroying an entry ends its processes
  std::map<std::string, std::weak_ptr<ResticProcess>> held_passes_;  // by run
  net::uv::StepDriver<core::client::backups::BackupRunner> machine_;
  net::uv::Lifetime lifetime_;
};

BackupRole::Options backup_options(const config::Config& config);

}  // namespace agent::client
