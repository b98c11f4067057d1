// SPDX-License-Identifier: MPL-2.0
// Mounts between descriptors, so that neither the source nor the target can be redirected by a task. Needs
// root.
#pragma once

#include <string>

#include "agent/client/paths/beneath.h"

namespace agent::client::paths {

// Restrictions are only added: what the source's mounts forbid stays forbidden.
struct BindRules {
  bool read_only = false;
  bool set_user_id = false;  // the bit has its effect
  bool devices = false;      // device files can be opened
  bool propagates = false;   // later mounts below the source appear in the copy; the reverse unless read-only
};

// Mounts `source`, with all mounts below it, on `target`. The rules hold for each of these mounts. Returns
// the new mount.
core::Result<Descriptor> bind(int source, int target, const BindRules& rules, const std::string& shown);
// Mounts a new file system. `flags` and `options` as for mount(2).
core::Status mount_new(int target, const char* name, const char* type, unsigned long flags,
                       const char* options, const std::string& shown);
// Whether something is mounted on `name` in the directory.
bool is_mount_point(int directory, const std::string& name);
// Detaches the mount on `name` in the directory, with all mounts below it. No error if there is none. If it
// was bound with `propagates`, call make_private() first, or the originals of those below are detached too.
core::Status unmount(int directory, const std::string& name);
core::Status make_private(int mount, const std::string& shown);
// The directory without the mounts below it, so that files can be renamed between its subdirectories.
// Without the right to mount, it is the directory as it is.
core::Result<Descriptor> without_mounts(const std::string& root);

}  // namespace agent::client::paths
