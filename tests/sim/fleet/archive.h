// SPDX-License-Identifier: MPL-2.0
// The place where backups are kept. Does for each server's BackupDuty what agent/server/storage does. A
// recovery kit is a number: a later one has the keys of all earlier ones.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/features/machines/backup/backup_io.h"
#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {

class Archive {
 public:
  // REQUIRES: the servers have not started.
  explicit Archive(Fleet& fleet);

  // Gives the cluster a recovery key.
  void set_up();
  // Backups from now on have all jobs, and storing one may fail.
  void begin_trouble() { troubled_ = collects_ = true; }
  void calm() { troubled_ = false; }
  // An operator saves a snapshot by hand.
  void save();
  // The databases that were reported as good since the cluster was set up.
  const std::vector<std::shared_ptr<const core::Bytes>>& good() const { return good_; }

 private:
  struct File {
    std::shared_ptr<const core::Bytes> database;
    bool has_keys = false;  // its kit is no older than its attempt
    bool whole = false;     // it was saved after the cluster was set up
  };
  struct Attempt {
    std::uint64_t kit = 0;  // the newest one when it began, or its own
    File saved;
  };

  void carry_out(Node& server, const core::server::backup::Output& out);
  void carry_out(Node& server, const core::server::backup::Work& work);
  void save_state(Node& server);
  void answer(Node& server, std::uint64_t life, core::server::backup::Done done);
  // I25: a backup that is reported as good is there, with the keys that it needs.
  std::string check_good(const std::string& name) const;

  Fleet& fleet_;
  core::Rng rng_;
  bool troubled_ = false, collects_ = false;
  std::uint64_t kits_ = 0;
  std::map<std::string, Attempt> attempts_;  // by server
  std::map<std::string, File> files_;
  std::vector<std::shared_ptr<const core::Bytes>> good_;
};

}  // namespace sim::fleet
