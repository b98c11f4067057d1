// SPDX-License-Identifier: MPL-2.0
// The storage of backups: a directory, or a prefix in an S3 bucket. All calls block.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/gateway.h"
#include "core/server/cluster/backups.h"
#include "store/env.h"

namespace agent::server {

class BackupPlace {
 public:
  virtual ~BackupPlace() = default;
  // Stores the backup durably, reads it back and compares. Returns its path or URL.
  virtual core::Result<std::string> put(const std::string& name, const SavedState& state) = 0;
  // Returns at least the names that begin with `prefix`.
  virtual core::Result<std::vector<std::string>> list(const std::string& prefix) = 0;
  virtual core::Status remove(const std::string& name) = 0;
};

// REQUIRES: a directory's path is absolute. `env` outlives the result.
std::unique_ptr<BackupPlace> backup_place(store::Env& env, core::server::BackupPlan plan);

}  // namespace agent::server
