// SPDX-License-Identifier: MPL-2.0
#include "agent/metrics/disk_space.h"

#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <string_view>

#include "core/base/text/ascii.h"

namespace agent::metrics {
namespace {

constexpr std::array<std::string_view, 10> kLocalFileSystems{"bcachefs", "btrfs",   "ext2",  "ext3", "ext4",
                                                             "f2fs",     "overlay", "tmpfs", "xfs",  "zfs"};

struct MountedDisk {
  std::string device, point;  // "8:1", "/var"
  bool local = false;
  bool given_up = false;  // ext4 after an error; since Linux 6.15 statvfs() does not call that read-only
};

std::vector<MountedDisk> mounted_disks() {
  std::vector<MountedDisk> out;
  std::ifstream table("/proc/self/mountinfo");
  for (std::string line; std::getline(table, line);) {
    const auto words = core::ascii::fields(line);
    const auto dash = std::ranges::find(words, std::string_view("-"));
    if (dash - words.begin() < 6 || words.end() - dash < 3) continue;
    const auto is_error = [](std::string_view option) {
      return option == "emergency_ro" || option == "shutdown";
    };
    out.push_back({std::string(words[2]), std::string(words[4]),
                   std::ranges::find(kLocalFileSystems, dash[1]) != kLocalFileSystems.end(),
                   std::ranges::any_of(core::ascii::fields(words.back(), ","), is_error)});
  }
  return out;
}

bool has_disk_failed(const std::string& directory, const std::vector<MountedDisk>& mounts) {
  struct stat found {};
  if (::stat(directory.c_str(), &found) != 0) return errno == EIO;
  const auto device = std::to_string(major(found.st_dev)) + ":" + std::to_string(minor(found.st_dev));
  return std::ranges::any_of(mounts, [&](const auto& one) { return one.given_up && one.device == device; });
}

// By the path alone, since looking at it may block.
bool is_on_local_disk(const std::string& path, const std::vector<MountedDisk>& mounts) {
  const MountedDisk* nearest = nullptr;
  for (const auto& one : mounts)
    if ((one.point == "/" || (path + "/").starts_with(one.point + "/")) &&
        (nearest == nullptr || one.point.size() >= nearest->point.size()))
      nearest = &one;
  return nearest != nullptr && nearest->local;
}

std::vector<core::watch::DiskSpace> measure_disks(const std::vector<std::string>& directories,
                                                  const std::vector<MountedDisk>& mounts,
                                                  bool may_be_read_only) {
  std::vector<core::watch::DiskSpace> out;
  for (const auto& directory : directories) {
    struct statvfs disk {};
    if (::statvfs(directory.c_str(), &disk) != 0) continue;
    const bool read_only = (disk.f_flag & ST_RDONLY) != 0;
    if (read_only && may_be_read_only) continue;
    out.push_back({directory, disk.f_blocks * disk.f_frsize, disk.f_bavail * disk.f_frsize, disk.f_files,
                   disk.f_favail, read_only || has_disk_failed(directory, mounts)});
  }
  return out;
}

}  // namespace

std::vector<core::watch::DiskSpace> disk_space(const std::vector<std::string>& directories) {
  return measure_disks(directories, mounted_disks(), false);
}

std::vector<core::watch::DiskSpace> volume_space(std::vector<std::string> paths) {
  if (paths.empty()) return {};
  const auto mounts = mounted_disks();
  std::erase_if(paths, [&](const std::string& path) { return !is_on_local_disk(path, mounts); });
  return measure_disks(paths, mounts, true);
}

}  // namespace agent::metrics
