// SPDX-License-Identifier: MPL-2.0
// The `backup` and `standby` blocks, which job files and volume files share.
#pragma once

#include <optional>

#include "core/hcl/reader.h"
#include "core/model/job/resources/backup_policy.h"
#include "core/model/job/resources/snapshot_policy.h"
#include "core/model/job/resources/standby_policy.h"

namespace core::jobspec {

// Reads the block `backup` of `in`, if it has one.
void read_backup(hcl::BodyReader& in, std::optional<model::BackupPolicy>& out);
void read_standby(hcl::BodyReader& in, std::optional<model::StandbyPolicy>& out);
void read_snapshots(hcl::BodyReader& in, std::optional<model::SnapshotPolicy>& out);

}  // namespace core::jobspec
