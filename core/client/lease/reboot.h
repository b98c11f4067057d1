// SPDX-License-Identifier: MPL-2.0
// What an agent makes of records from before a reboot, or from the machine that this one is a copy of.
#pragma once

#include "core/client/records.h"

namespace core::client {

// No task starts before the servers have confirmed its allocation. A task that ran shows the reboot by its
// lost process, but one that waited for its restart does not.
inline Restored after_reboot(Restored restored) {
  for (auto& alloc : restored.allocs)
    for (auto& [name, task] : alloc.tasks) task.needs_contact = true;
  return restored;
}

}  // namespace core::client
