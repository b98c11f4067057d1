// SPDX-License-Identifier: MPL-2.0
// Reads what a task of a dispatched or periodic job passes on to the next job of a chain
// (core/model/alloc/chain.h): the KEY=value lines of <task>/local/result.env.
#pragma once

#include <optional>
#include <string>

#include "agent/client/paths/beneath.h"
#include "core/model/alloc/alloc.h"

namespace agent::client {

// Whether a job can follow the job of this allocation.
bool may_have_result(const core::model::Allocation& alloc);

// The task event that holds the result, or says why the file is of no use; nullopt if there is no file.
// Blocking; call on a worker.
std::optional<core::model::TaskEvent> read_result(const paths::Place& local, core::WallTime now);

}  // namespace agent::client
