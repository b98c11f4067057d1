// SPDX-License-Identifier: MPL-2.0
// Renews anonymous volumes for `up -V`; see core/features/compose/job/renewal.h.
#pragma once

#include "cli/features/compose/stack.h"

namespace cli::compose {

// Stops the services, and moves their anonymous volumes to the trash. `running` is null if the project is not
// running. Returns the exit code.
core::Result<int> renew_anonymous_volumes(const Call& call, const core::compose::Progress* running,
                                          const Names& services);
// Completes or rolls back an interrupted renewal, before the `selected` services start. Selected services
// that are not in `resumed` are skipped, since this command renews them anyway. Returns the services that
// need new containers.
core::Result<Names> settle_renewal(const Call& call, const core::model::Job& registered,
                                   const Names& selected, const Names& resumed, bool dry_run);

// down.cpp: the anonymous volumes of the services, and the volumes for the VOLUMEs of their images.
core::Result<std::vector<project::ProjectVolume>> anonymous_volumes(const Call& call, const Stack& stack,
                                                                    const Names& services);
// down.cpp: deletes the volumes, and continues if one cannot be deleted. Returns the exit code.
int delete_volumes(const Call& call, const std::vector<project::ProjectVolume>& volumes, bool dry);

}  // namespace cli::compose
