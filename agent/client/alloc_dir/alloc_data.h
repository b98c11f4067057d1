// SPDX-License-Identifier: MPL-2.0
// Data that a new allocation takes over from an earlier one on another node. Blocking; call on a worker.
#pragma once

#include <string>
#include <vector>

#include "agent/client/alloc_dir/alloc_dir.h"
#include "core/base/fields.h"

namespace agent::client {

inline constexpr const char* kDataTokenHeader = "X-Nomad-Token";

// The answer of a node whose allocation has ended.
struct DataOffer {
  bool in_passes = false;  // see ../copy/wire.h
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("InPasses", &DataOffer::in_passes);
  }
};

// The directories that are transferred: alloc/data and <task>/local.
std::vector<std::string> data_roots(const core::model::Allocation& alloc);
// Whether a root has a directory, a file or a symbolic link. True if that cannot be found out.
bool has_data(const AllocDir& dir, const std::vector<std::string>& roots);

}  // namespace agent::client
