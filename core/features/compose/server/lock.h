// SPDX-License-Identifier: MPL-2.0
// A project's lock follows from its active operation and its allocations. No command holds it, so none can
// leave it behind.
#pragma once

#include "core/features/compose/model/operation.h"
#include "core/model/view.h"

namespace core::server {

// Unset if the project is not locked.
std::optional<model::ProjectLock> project_lock(const model::StateView& view, const model::JobKey& project);
// Whether the version would stop or replace one of the lock's services, other than by `compose stop` of the
// migration itself.
bool disturbs_migration(const model::ProjectLock& lock, const model::Job& current, const model::Job& next);
// The text of a refusal.
std::string locked_text(const model::ProjectLock& lock);
// Errc::conflict if the lock of the job's project forbids this registration.
Status check_project_unlocked(const model::JobRegistered& event, const model::StateView& view);

}  // namespace core::server
