// SPDX-License-Identifier: MPL-2.0
// The `backup` block, which job files and volume files share.
#pragma once

#include <optional>

#include "core/hcl/reader.h"
#include "core/model/job/resources/backup_policy.h"

namespace core::jobspec {

// Reads the block `backup` of `in`, if it has one.
void read_backup(hcl::BodyReader& in, std::optional<model::BackupPolicy>& out);

}  // namespace core::jobspec
