// SPDX-License-Identifier: MPL-2.0
// Renews anonymous volumes for `up -V`; see core/features/compose/job/renewal.h.
#pragma once

#include "cli/features/compose/stack.h"

namespace cli::compose {

// Stops the services, and moves their anonymous volumes to the trash. `running` is null if the project is
// not. Returns the exit code.
core::Result<int> renew_anonymous_volumes(const Call& call, const core::compose::Progress* running,
                                          const Names& services);
// Deals with one that was interrupted, before the `selected` services start. Those of them that are not
// `resumed` are renewed anyway. Returns those that need new containers.
core::Result<Names> settle_renewal(const Call& call, const core::model::Job& registered,
                                   const Names& selected, const Names& resumed, bool dry_run);

// down.cpp: those of the services, and of their images.
core::Result<std::vector<project::ProjectVolume>> anonymous_volumes(const Call& call, const Stack& stack,
                                                                    const Names& services);
// down.cpp: goes on with the others if one cannot be deleted. Returns the exit code.
int delete_volumes(const Call& call, const std::vector<project::ProjectVolume>& volumes, bool dry);

}  // namespace cli::compose
