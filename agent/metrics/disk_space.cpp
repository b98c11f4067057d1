// SPDX-License-Identifier: MPL-2.0
#include "agent/metrics/disk_space.h"

#include <sys/statvfs.h>

namespace agent::metrics {

std::vector<core::watch::DiskSpace> disk_space(const std::vector<std::string>& directories) {
  std::vector<core::watch::DiskSpace> out;
  for (const auto& directory : directories)
    if (struct statvfs disk{}; ::statvfs(directory.c_str(), &disk) == 0)
      out.push_back({directory, disk.f_blocks * disk.f_frsize, disk.f_bavail * disk.f_frsize, disk.f_files,
                     disk.f_favail});
  return out;
}

}  // namespace agent::metrics
