// SPDX-License-Identifier: MPL-2.0
// The leader's duty that begins the backups that are due, and keeps the policy of a job's volumes as the job
// has it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/features/volumes/model/event_volume_backups.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/server/commands/commands.h"

namespace core::server {

class BackupStep;

class BackupSchedule {
 public:
  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  std::vector<model::Event> advance(Setting& s, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<model::RecordKey> agenda;

 private:
  // The event to propose, or the delay until the next check. If both are unset, the next change of a record
  // triggers the check.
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
  void look_by(const std::string& name, Instant at) {
    agenda.look_by(model::DynamicHostVolume::kPlace.key(name), at);
  }

  // Volumes are named as their records are: "NAMESPACE/ID".
  std::set<std::string> known_;                             // volumes that have a VolumeBackups record
  std::map<std::string, Running> running_;                  // also runs that are only proposed
  std::map<model::JobKey, std::set<std::string>> created_;  // by the job whose `create` block has the policy
};

}  // namespace core::server
