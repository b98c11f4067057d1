// SPDX-License-Identifier: MPL-2.0
// Writes the payload of a dispatched job to <task>/local/FILE, as its tasks request. Blocking; call on a
// worker.
#pragma once

#include "agent/client/alloc_dir/alloc_dir.h"

namespace agent::client {

// Does nothing if the job has no payload or no task requests it. REQUIRES: the directory is built, and the
// allocation has its job.
core::Status put_payload(const AllocDir& dir, const core::model::Allocation& alloc);

}  // namespace agent::client
