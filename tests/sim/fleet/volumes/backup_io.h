// SPDX-License-Identifier: MPL-2.0
// Carries out the calls of an agent's BackupRunner.
#pragma once

#include "core/features/volumes/client/backups/runner.h"
#include "tests/sim/fleet/volumes/tools.h"

namespace sim::fleet {

inline constexpr const char* kBackedVolume = "archive";

class BackupIo {
 public:
  explicit BackupIo(VolumeTools& tools);

  void follow(const core::model::NodeOrders& orders);

 private:
  using Work = core::client::backups::Work;
  using Response = core::client::backups::Response;
  using Life = std::pair<core::AllocId, std::uint64_t>;  // one process of the task

  void carry_out(const core::client::backups::Output& out);
  void begin(core::CallId call, const Work& work);
  core::Result<Response> finish(const Work& work, bool was_quiet);
  core::Result<Response> finish_restore(const Work& work);
  core::Result<Response> keep_present(const core::model::BackupOrder& order, bool quiet);
  core::Result<Response> exchange(const core::model::BackupOrder& order);
  core::client::backups::Users users();
  std::set<Life> lives();
  bool is_quiet();

  VolumeTools& tools_;
  Machine& machine_;
  Fleet& fleet_;
  std::set<core::CallId> cancelled_;
  std::set<std::string> holds_, kept_;      // runs
  std::map<std::string, Store> snapshots_;  // by run
  std::set<Life> seen_, frozen_, stopped_;
  client::Stepper<core::client::backups::BackupRunner> runner_;
};

}  // namespace sim::fleet
