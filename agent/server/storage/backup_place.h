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

struct BackupContent {
  std::uint64_t bytes = 0;
  core::Bytes sha256;
  std::function<core::Result<core::Bytes>(std::uint64_t offset, std::size_t size)> read;
  std::uint64_t reserve = 0;  // bytes of a directory's disk that must stay free

  // The argument must outlive the result.
  static BackupContent of(const SavedState& state);
  static BackupContent of(core::ByteView bytes);
};

class BackupPlace {
 public:
  using Sink = std::function<core::Status(core::ByteView)>;

  virtual ~BackupPlace() = default;
  // Stores the backup durably, reads it back and compares. Returns its path or URL.
  virtual core::Result<std::string> put(const std::string& name, const BackupContent& content) = 0;
  virtual core::Status get(const std::string& name, const Sink& sink) = 0;
  // Returns at least the names that begin with `prefix`. Errc::not_found: there is no such directory.
  virtual core::Result<std::vector<std::string>> list(const std::string& prefix) = 0;
  virtual core::Status remove(const std::string& name) = 0;
};

// REQUIRES: a directory's path is absolute. `env` outlives the result.
std::unique_ptr<BackupPlace> backup_place(store::Env& env, core::server::BackupPlan plan);

}  // namespace agent::server
