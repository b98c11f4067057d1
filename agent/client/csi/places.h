// SPDX-License-Identifier: MPL-2.0
// The directories for CSI plugins and volumes, below a directory of the agent:
//
//   plugins/<short allocation id>-<task number>/csi.sock   socket of a plugin's task
//   node/<plugin>/staging/<namespace>/<volume>/<use>       a staged volume, shared by all allocations
//   node/<plugin>/per-alloc/<allocation>/<volume>/<use>    the volume as mounted for one allocation
//   volumes/<allocation>/<name>                            record of what must be unmounted
//
// The plugin's task sees node/<plugin> at another path.
#pragma once

#include <string>
#include <string_view>

#include "core/model/alloc/alloc.h"
#include "core/model/job/csi.h"

namespace agent::client::csi {

inline constexpr const char* kSocket = "csi.sock";

// Converts an id to a file name; characters that a file name cannot contain are replaced by their codes.
std::string file_name(std::string_view id);

class Places {
 public:
  explicit Places(std::string root) : root_(std::move(root)) {}

  const std::string& root() const { return root_; }
  std::string plugins() const { return root_ + "/plugins"; }
  // Short, because the path of a socket is limited to 107 bytes.
  std::string socket_directory(const core::model::Allocation& alloc, std::string_view task) const;
  std::string mounts_of(std::string_view plugin) const { return root_ + "/node/" + file_name(plugin); }
  std::string records() const { return root_ + "/volumes"; }

 private:
  std::string root_;
};

// "rw-file-system-single-node-writer": a volume is staged separately for each use.
std::string use_of(const core::model::CsiClaim& claim);
// Relative to the directory for the plugin's mounts.
std::string staging_path(std::string_view ns, std::string_view volume, std::string_view use);
std::string target_path(std::string_view alloc, std::string_view volume, std::string_view use);

}  // namespace agent::client::csi
