// SPDX-License-Identifier: MPL-2.0
// Finds the backup that `-restore` means: a file, an object in S3, or the newest in a directory or below a
// prefix.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "agent/run.h"
#include "cli/call.h"
#include "cli/features/images/builder.h"
#include "core/features/machines/membership/enrollment.h"
#include "net/secure/keys.h"

namespace cli::enroll {

struct Backup {
  core::server::BackupPlan place;  // where the backup is stored; has no schedule
  bool is_named_file = false;      // the user named a file, which may be outside the backup location
  std::string where, path;         // its location for messages, and its path on this machine
  std::shared_ptr<image::Scratch> download;
  std::uint64_t bytes = 0;
  agent::SnapshotState state;
  std::string public_key;
  std::optional<net::secure::Key> key;  // the recovery key; with -plan it may be unset, and the kit empty
  core::server::RecoveryKit kit;
  bool without_keys = false;  // some of its variables cannot be decrypted, and the user has accepted that
};

// A directory, or s3://bucket/prefix with the settings of the AWS_ variables.
core::Result<core::server::BackupPlan> place_of_backups(const Call& call, std::string path);
// Checks the backup, and opens its keys with the recovery key from the environment or the user. With -plan,
// the user is asked only if the place has backups of several clusters.
core::Result<Backup> find_backup(const Call& call);

}  // namespace cli::enroll
