// SPDX-License-Identifier: MPL-2.0
// The builds of a run. The stage `plan` lists them, `build` makes an archive of each, and `deploy` pushes
// those.
#pragma once

#include "cli/call.h"

namespace cli::git {

core::Status push_built_images(const Call& call);

}  // namespace cli::git
