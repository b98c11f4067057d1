// SPDX-License-Identifier: MPL-2.0
// Asks the nodes whether the ports that an update publishes are free, before anything is changed.
#pragma once

#include "cli/call.h"
#include "core/features/compose/job/progress.h"
#include "core/features/compose/job/translate.h"

namespace cli::project {

// `running` may be null. `plan` is the answer to the plan of `next`. A taken port is an error in a dry run,
// and if the update would stop a container. Otherwise it is a warning, since the port may become free.
core::Status check_ports(const Call& call, const core::compose::Progress* running,
                         const core::compose::Translation& next, const Reply& plan, bool dry_run);

}  // namespace cli::project
