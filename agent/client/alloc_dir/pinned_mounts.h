// SPDX-License-Identifier: MPL-2.0
// Paths for a container engine that no task can redirect. An engine takes the source of a mount by name and
// resolves it when the container starts; meanwhile another task of the allocation could put a link into the
// path. So the agent mounts each source on a path of its own, and gives the engine that one:
//
//   <alloc_dir>/.<allocation>.mounts/<task>/<number>
//
// The mounts are on a tmpfs, and are needed only until the container has started. Beneath the tmpfs are links
// of the same names, for `docker cp` and for an engine that does not see the agent's mounts.
#pragma once

#include <string>
#include <vector>

#include "agent/client/paths/mounts.h"

namespace agent::client {

class Pins {
 public:
  // Creates no files yet. `alloc`: the allocation's directory.
  Pins(const std::string& alloc, const std::string& task);

  // Returns the path for the engine. `exact`: the source, without links (paths::exact_path).
  std::string add(std::string exact, const paths::BindRules& rules);
  // Mounts all sources that were added. Blocking.
  core::Status mount() const;
  // Detaches the task's mounts, also those of an earlier agent. Blocking.
  core::Status release() const;

 private:
  struct Pin {
    std::string name, exact;
    paths::BindRules rules;
  };
  core::Status mount_here() const;
  core::Status check_links_suffice() const;

  std::string directory_;
  std::vector<Pin> pins_;
};

// Removes the pins that the allocation's tasks have left.
core::Status remove_pins(const std::string& alloc);

}  // namespace agent::client
