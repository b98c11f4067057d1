// SPDX-License-Identifier: MPL-2.0
// The tasks of an allocation as `alloc status` lists them.
#pragma once

#include <string>
#include <vector>

#include "core/model/alloc/alloc.h"

namespace cli {

struct ShownTask {
  std::string name;
  std::string lifecycle;  // "main", or the hook, such as "prestart" and "prestart sidecar"
  core::model::TaskState state;
  std::vector<core::model::Volume> mounted;  // read-only if the volume or its mount is
};

// In the order in which they start, and then by name. REQUIRES: the allocation has its job.
std::vector<ShownTask> shown_tasks(const core::model::Allocation& alloc);

}  // namespace cli
