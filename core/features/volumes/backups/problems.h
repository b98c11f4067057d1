// SPDX-License-Identifier: MPL-2.0
// Backups of volumes that fail or are missing, as problems.
#pragma once

#include <vector>

#include "core/health/problem.h"
#include "core/model/view.h"

namespace core::server {

struct BackupProblems {
  std::vector<health::Suspicion> found;
  Duration next;  // until a backup may be missing, unless a record changes first
};
BackupProblems volume_backup_problems(const model::StateView& view, WallTime now);

}  // namespace core::server
