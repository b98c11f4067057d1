// SPDX-License-Identifier: MPL-2.0
// The `backup` block of a host volume, in a volume file or where a job creates its volume.
//
//   backup {
//     every           = "24h"
//     keep            = 7
//     to              = "s3://bucket/prefix"   # or "s3:https://host/bucket/prefix", or a directory
//     command         = ["pg_dump", "-U", "shop", "shop"]   # a single string is run by /bin/sh -c
//     restore_command = ["psql", "-U", "shop", "shop"]
//     task            = "db"
//     quiesce         = "pause"                # or "stop", "none"; without `command`
//     credentials     = "volume-backups/s3"
//   }
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"

namespace core::model {

// What happens to the tasks that write to the volume during the last pass over its files.
enum class Quiesce { pause, stop, none };
constexpr std::array<std::string_view, 3> words(Quiesce) { return {"pause", "stop", "none"}; }

inline constexpr std::string_view kBackupCredentials = "volume-backups";

struct BackupPolicy {
  Duration every = 24h;
  std::int64_t keep = 7;
  std::string to = {};
  std::vector<std::string> command = {}, restore_command = {};
  std::string task = {};  // runs the commands; empty: the only one that mounts the volume
  Quiesce quiesce = Quiesce::pause;
  std::string credentials = {};  // a variable at or below kBackupCredentials; empty: that one
  // Set by the servers if the policy came from somebody who may register any directory as a volume. Only
  // then may it use directories that the node's configuration does not list, and the agent's credentials.
  // A job that sets it is refused.
  bool by_operator = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Every", &BackupPolicy::every);
    visit("Keep", &BackupPolicy::keep);
    visit("To", &BackupPolicy::to);
    visit("Command", &BackupPolicy::command);
    visit("RestoreCommand", &BackupPolicy::restore_command);
    visit("Task", &BackupPolicy::task);
    visit("Quiesce", &BackupPolicy::quiesce);
    visit("Credentials", &BackupPolicy::credentials);
    visit("ByOperator", &BackupPolicy::by_operator);
  }
  friend bool operator==(const BackupPolicy&, const BackupPolicy&) = default;
};

// What `to` names. The backups of a volume are the restic repository PLACE/NAMESPACE/NAME.
struct BackupPlace {
  std::string endpoint;  // "https://s3.amazonaws.com"; empty: `path` is a directory
  std::string path;      // "/var/backups", or "bucket/prefix"; without a final slash
  bool is_s3() const { return !endpoint.empty(); }
};
Result<BackupPlace> parse_backup_place(std::string_view to);

// Errc::invalid, with a text that begins with "backup: ". `in_job`: the policy is part of a job.
Status validate(const BackupPolicy& policy, bool in_job);

}  // namespace core::model
