// SPDX-License-Identifier: MPL-2.0
// Shows the files that a job puts below /etc or /usr beside those of the host. The merged directory is a
// tmpfs with a mount for each entry of the host. The job's files are links into its real directory, mounted
// as ".task", so that a template that is rendered again is seen; overlayfs would keep showing the old file.
#pragma once

#include <string>

#include "core/base/result.h"

namespace agent::client {

// Mounts the union of `host` and `own` on `own`, read-only. The job's entries win. `path` is that of `own`
// below `root`. REQUIRES: a mount namespace of its own, in which nothing is mounted on /dev yet.
core::Status mount_merged(int root, int host, int own, const std::string& path);
// Whether the path is a job's file in a merged directory.
bool is_merged_file(int root, const std::string& path);

}  // namespace agent::client
