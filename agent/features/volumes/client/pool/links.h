// SPDX-License-Identifier: MPL-2.0
// A volume in the pool is a symbolic link in the place of its directory, so it keeps its path, and goes to
// the trash and back by a rename. Exactly one link refers to each directory.
#pragma once

#include <optional>
#include <string>

namespace agent::client::pool {

// The name of the pool's mount point in the folder of the volumes. The trash has a link to it with the same
// name.
inline constexpr const char* kPoolFolder = ".pool";

struct Target {
  std::string subvolume, directory;
  std::string in_pool() const { return subvolume + "/" + directory; }
  std::string link_text() const { return kPoolFolder + ("/" + in_pool()); }
};

// Unset unless the entry of that folder is such a link.
std::optional<Target> target_of(const std::string& folder, const std::string& name);
// Whether the agent could have given that name to something in the pool.
bool is_pool_name(const std::string& name);

}  // namespace agent::client::pool
