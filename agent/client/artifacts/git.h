// SPDX-License-Identifier: MPL-2.0
// Clones repositories with the git program.
#pragma once

#include <string>

#include "core/base/result.h"
#include "core/model/job/artifact_source.h"

namespace agent::client {

// Clones into the new directory `name` in the working directory, at the ref that the source names, with
// submodules. `home`: an empty directory for git's settings and keys. Errc::unavailable: a retry may succeed.
core::Status clone(const core::model::ArtifactSource& source, const std::string& name,
                   const std::string& home, bool insecure);

}  // namespace agent::client
