// SPDX-License-Identifier: MPL-2.0
// A migration is a one-time service whose completion another service waits for
// (`service_completed_successfully`). Killing it halfway may leave a database between two schemas.
#pragma once

#include <set>

#include "core/model/alloc/alloc.h"

namespace core::model {

// The names of their groups. Empty if the job is stopped, or is no project's.
std::set<std::string> migrations_of(const Job& job);
// Those that have an allocation which is running or about to start. One that has failed and waits for its
// restart is not among them, so that the update which repairs it can pass.
std::set<std::string> running_migrations(const Job& job, const std::vector<AllocPtr>& allocs);

}  // namespace core::model
