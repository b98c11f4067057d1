// SPDX-License-Identifier: MPL-2.0
// Finds an update that takes a volume from a service, and gives it to another or to none.
#pragma once

#include "core/model/job/job.h"

namespace core::compose {

// Errc::conflict, with the remedy, if a volume passes from a service that stays in the job to another
// service. The two are updated independently, so both could write at once. A service that leaves the job is
// safe: it stops at once, and its node makes the next writer wait.
Status check_volume_transfers(const model::Job& running, const model::Job& next);

// The same check for an orphan that is kept. A new writer of its volume is probably the same service,
// renamed.
Status check_kept_orphan(const model::Job& running, const model::TaskGroup& orphan, const model::Job& next);

// A warning for each mount at which another volume takes the place of a project folder's, as after a rename
// of the folder. Under Docker Compose the data would have gone with the folder.
std::vector<std::string> left_folder_warnings(const model::Job& registered, const model::Job& next);

// A line for each volume that a service writes to, and would no longer find at its path.
std::vector<std::string> abandoned_volumes(const model::Job& registered, const model::Job& next);

}  // namespace core::compose
