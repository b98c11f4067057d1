// SPDX-License-Identifier: MPL-2.0
// The I/O of the servers' backups (core/features/machines/backup/backup_duty.h): a place for files that all
// servers share and that fails now and then, and an operator who asks for backups and replaces the recovery
// key.
//
// I25: a backup that is reported as good is in the place, and has a kit with the keys of its state.
#pragma once

#include <map>
#include <string>

#include "core/features/machines/backup/backup_io.h"
#include "tests/sim/cluster.h"
#include "tests/sim/feature.h"

namespace sim {

inline void tell_backups(Node& node, core::server::backup::Input input) {
  node.inform(core::server::FeatureInput{std::move(input)});
}

// Acts in one seed of four.
class ScheduledBackups final : public Participant {
 public:
  // REQUIRES: the servers have not started.
  ScheduledBackups(World& world, Cluster& cluster, core::Rng rng);

  // No call fails from now on, and no new backup gets past its first step.
  void calm() override { calm_ = true; }

 private:
  using Done = core::server::backup::Done;
  struct Local {
    core::Index written;  // by its last command
    std::string kit;      // of the state that it has saved
  };

  void carry_out(Node& node, const core::server::backup::Output& out);
  void start(Node& node, const core::server::backup::GatherKeys& work);
  void start(Node& node, const core::server::backup::SealKit& work);
  void start(Node& node, const core::server::backup::Submit& work);
  void start(Node& node, const core::server::backup::SaveState& work);
  void start(Node& node, const core::server::backup::DropState& work);
  void start(Node& node, const core::server::backup::Store& work);
  void start(Node& node, const core::server::backup::Prune& work);
  void start(Node& node, const core::server::backup::ListBlobs& work);
  void start(Node& node, const core::server::backup::SaveBlob& work);
  // Does `work` a little later, unless the server has ended by then.
  void later(Node& node, std::function<void()> work);
  // The same for a call that may fail instead.
  void call(Node& node, std::function<Done()> work);
  void check_stored(const core::model::BackupStatus& status);
  void meddle();

  World& world_;
  Cluster& cluster_;
  core::Rng rng_;
  bool calm_ = false;
  std::uint64_t kits_ = 0;
  std::map<const Node*, Local> local_;
  std::map<std::string, std::string> stored_;  // every file that ever was, with its kit
  std::vector<std::string> files_;
};

}  // namespace sim
