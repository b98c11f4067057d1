// SPDX-License-Identifier: MPL-2.0
// Renews anonymous volumes for `up -V`; see core/features/compose/job/renewal.h.
#pragma once

#include "cli/features/compose/change.h"

namespace cli::compose {

// Adds to the change what stops the services and moves their anonymous volumes to the trash. `next` is the
// version that starts them again, on their nodes. `running` is null if the project is not running.
core::Status plan_renewal(const Call& call, const core::compose::Progress* running, const Names& services,
                          core::model::Job& next, ProjectChange& change);
// Whether an `up -V` has stopped services of the job, and has not started them again.
bool is_renewing(const core::model::Job& job);
// Completes or rolls back an interrupted renewal, before the `selected` services start. Selected services
// that are not in `resumed` are skipped, since this command renews them anyway. Returns the services that
// need new containers.
core::Result<Names> settle_renewal(const Call& call, const core::model::Job& registered,
                                   const Names& selected, const Names& resumed, bool dry_run);

// down.cpp: the anonymous volumes of the services, and the volumes for the VOLUMEs of their images.
core::Result<std::vector<project::ProjectVolume>> anonymous_volumes(const Call& call, const Stack& stack,
                                                                    const Names& services);

}  // namespace cli::compose
