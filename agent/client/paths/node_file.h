// SPDX-License-Identifier: MPL-2.0
// Files of the node that a job names by an absolute path: a local artifact, a seccomp profile, a device.
#pragma once

#include <string>

#include "agent/client/paths/beneath.h"

namespace agent::client::paths {

// Resolves the path with the caller's rights and follows links, but not those in /proc that lead into other
// processes. Files in /proc are refused: they show command lines and environments. Like find(), it gives no
// access to the content; the caller judges the result.
core::Result<Descriptor> find_on_node(const std::string& path);

}  // namespace agent::client::paths
