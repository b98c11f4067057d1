// SPDX-License-Identifier: MPL-2.0
// Finds an update that takes a volume from one service and gives it to another.
#pragma once

#include "core/model/job/job.h"

namespace core::compose {

// A service that has left the job stops at once, and its node makes the next writer wait. One that stays is
// updated in its own time, so both would write. Errc::conflict then, with the way out.
Status check_volume_transfers(const model::Job& running, const model::Job& next);

// The same for a group that stays although the files no longer have it: a new writer is likely its new name.
Status check_kept_orphan(const model::Job& running, const model::TaskGroup& orphan, const model::Job& next);

}  // namespace core::compose
