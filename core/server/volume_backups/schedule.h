// SPDX-License-Identifier: MPL-2.0
// The leader's duty for the backups of host volumes: begins those that are due, takes the steps of a restore
// that no node reports, and ends runs that cannot go on. Each step follows from the state, so a new leader
// resumes wherever the last one has stopped.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/containers/deadlines.h"
#include "core/model/log/change.h"
#include "core/server/commands/commands.h"

namespace core::server {

class BackupStep;

class BackupSchedule {
 public:
  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  // The events are to be proposed at once. What has no effect is proposed again.
  std::vector<model::VolumeBackupsChanged> advance(Setting& s, Instant now);
  std::optional<Instant> next_deadline() const { return due_.next(); }

 private:
  // An event, or when to look again; neither: when something changes.
  struct Next {
    std::optional<model::VolumeBackupsChanged> event = {};
    std::optional<Duration> wait = {};
  };
  struct Running {
    NodeId node;
    std::string repository;
  };

  void note(const model::Record& record, bool removed, Instant now);
  Next look_at(const std::string& key, Setting& s);
  Next begin_due(const std::string& key, BackupStep step, Setting& s);
  static Next watch_run(BackupStep step, Setting& s);

  // Volumes are named as their records are: "NAMESPACE/ID".
  Deadlines<std::string> due_;
  std::set<std::string> known_;                             // those with a record of backups
  std::map<std::string, Running> running_;                  // also runs that are only proposed
  std::map<model::JobKey, std::set<std::string>> created_;  // by the job whose `create` block has the policy
};

}  // namespace core::server
