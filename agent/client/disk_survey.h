// SPDX-License-Identifier: MPL-2.0
// Measures what takes the space of one disk: volumes, containers and the directories of allocations.
// core/watch/disk_cause.h decides when. Blocking.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/alloc/alloc.h"
#include "core/watch/disk_cause.h"

namespace agent::client {

struct SurveyRequest {
  struct Allocation {
    core::model::AllocPtr alloc;
    bool ended = false;
    std::map<std::string, std::int32_t> processes = {};  // one of each running task
  };
  std::string directory;  // on the disk
  std::string alloc_root, state_dir;
  std::map<std::string, std::string> volumes = {};  // paths by name
  std::vector<Allocation> allocs = {};
};

core::watch::DiskSurvey survey_disk(const SurveyRequest& request);

// The disks of host volumes and the like, as far as they can be measured without blocking for ever.
std::vector<core::watch::DiskSpace> disks_of_volumes(std::vector<std::string> paths);
// The writable layer of the root file system in a /proc/PID/mountinfo; empty if it has no absolute path.
std::string upper_directory_in(std::string_view mountinfo);

}  // namespace agent::client
