// SPDX-License-Identifier: MPL-2.0
// The part of VolumeDisk that tells whether a volume is unwritten.
#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <format>
#include <memory>

#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/volume_disk.h"
#include "core/base/limits/instance_volumes.h"

namespace agent::client {

namespace {

// The latest time that a file's timestamp can stand for. A file system that keeps only whole seconds has
// rounded it down.
core::WallTime latest_meant_by(const timespec& time) {
  constexpr std::int64_t kNsPerSecond = 1'000'000'000;
  return {(time.tv_sec * kNsPerSecond) + (time.tv_nsec == 0 ? kNsPerSecond : time.tv_nsec)};
}

// Collects the entries of a tree with their ctimes. A task can set a file's mtime, but not its ctime.
struct TreeScan {
  std::vector<std::string> entries;
  core::WallTime changed;

  core::Status add(int opened, const std::string& path) {
    const std::unique_ptr<DIR, int (*)(DIR*)> directory(::opendir(paths::through(opened).c_str()),
                                                        ::closedir);
    if (!directory) return posix::failure("list " + path);
    for (;;) {
      errno = 0;
      const auto* entry = ::readdir(directory.get());  // NOLINT(concurrency-mt-unsafe): its own stream
      if (entry == nullptr) return errno == 0 ? core::ok_status() : posix::failure("list " + path);
      const std::string child = entry->d_name;
      if (child == "." || child == "..") continue;
      if (entries.size() == core::limits::kUnwrittenEntriesMax)
        return core::Error{core::Errc::too_large, "the volume has too many files"};
      const auto below = path + "/" + child;
      struct stat info {};
      if (::fstatat(opened, child.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0)
        return posix::failure("stat " + below);
      changed = std::max(changed, latest_meant_by(info.st_ctim));
      entries.push_back(std::format("{}.{} {} {} {}", info.st_ctim.tv_sec, info.st_ctim.tv_nsec, info.st_mode,
                                    info.st_size, below));
      if (!S_ISDIR(info.st_mode)) continue;
      TRY(const auto inner, paths::find_directory(opened, child));
      TRY(add(inner.number(), below));
    }
  }
};

}  // namespace

// The owner of the top directory does not count: engines set it at each start on an empty volume.
core::Result<core::client::volumes::ScannedTree> VolumeDisk::scan(const DynamicHostVolume& volume) {
  TRY(const auto place, look(volume));
  TRY(const auto root, posix::open_directory(place.path));
  TreeScan tree;
  TRY(tree.add(root.number(), "."));
  if (tree.entries.empty()) return core::client::volumes::ScannedTree{};
  struct stat info {};
  if (::fstat(root.number(), &info) != 0) return posix::failure("stat " + place.path);
  std::ranges::sort(tree.entries);
  std::string all;
  for (const auto& entry : tree.entries) all += entry + '\0';
  return core::client::volumes::ScannedTree{core::to_hex(core::digest({all})),
                                            std::max(tree.changed, latest_meant_by(info.st_mtim))};
}

}  // namespace agent::client
