// SPDX-License-Identifier: MPL-2.0
// The block `snapshot_schedule`.
#pragma once

#include <optional>

#include "agent/config/config.h"
#include "core/server/cluster/backups.h"

namespace agent::config {

// Unset without the block.
inline std::optional<core::server::BackupPlan> backup_plan(const Config& config) {
  if (!config.snapshot_schedule) return std::nullopt;
  const auto& given = *config.snapshot_schedule;
  return core::server::BackupPlan{given.every,
                                  given.keep,
                                  given.path,
                                  given.s3_endpoint,
                                  given.s3_region,
                                  given.s3_access_key,
                                  given.s3_secret_key.text};
}

}  // namespace agent::config
