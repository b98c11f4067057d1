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

#include "core/client/csi/names.h"
#include "core/model/alloc/alloc.h"
#include "core/model/job/resources/csi.h"

namespace agent::client::csi {

inline constexpr const char* kSocket = "csi.sock";

using namespace core::client::csi;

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

}  // namespace agent::client::csi
