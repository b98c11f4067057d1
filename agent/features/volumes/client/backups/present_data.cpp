// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/backups/present_data.h"

#include <sys/statvfs.h>

#include <chrono>

#include "agent/client/paths/tree_size.h"
#include "agent/client/posix.h"
#include "core/base/text/size.h"

namespace agent::client {
namespace {

// The thread has other volumes to serve.
constexpr auto kPresentCopyStep = std::chrono::milliseconds(200);

}  // namespace

PresentData::PresentData(std::shared_ptr<VolumeDisk> disk, paths::Place volume, RestoreFiles files,
                         core::model::TrashEntry entry)
    : disk_(std::move(disk)), volume_(std::move(volume)), files_(std::move(files)), entry_(std::move(entry)) {
  entry_.volume.host_path = disk_->pool().volumes() + "/" + entry_.volume.id;
}

std::string PresentData::path() const {
  return disk_->pool().volumes() + "/" + kHiddenVolumeFolder + "/trash/" + entry_.id;
}

// A copy that cannot fit would first fill the disk for all other volumes.
core::Status PresentData::begin_copy() {
  TRY(workplace_, files_.begin_present());
  TRY(const auto size, paths::tree_size(volume_, [] { return true; }));
  struct statvfs disk {};
  TRY(const auto folder, paths::open_root(workplace_));
  if (::fstatvfs(folder.number(), &disk) != 0) return posix::failure("statvfs " + workplace_);
  if (const auto free = std::uint64_t{disk.f_bavail} * disk.f_frsize; free < size.bytes)
    return core::Error{core::Errc::no_space, "its copy needs " + core::format_size(size.bytes) +
                                                 ", and only " + core::format_size(free) +
                                                 " are free; make room, or restore on another node"};
  return copy_.emplace(volume_, paths::Place{workplace_, ""}).begin(true);
}

core::Result<bool> PresentData::advance() {
  if (!copy_) {
    if (const auto pooled = pool::target_of(disk_->pool().volumes(), entry_.volume.id)) {
      TRY(disk_->pool().clone_subvolume(pooled->subvolume, {entry_}, {pooled->directory}));
      return true;
    }
    TRY(begin_copy());
  }
  const auto until = std::chrono::steady_clock::now() + kPresentCopyStep;
  while (std::chrono::steady_clock::now() < until) {
    TRY(const bool complete, copy_->advance());
    if (!complete) continue;
    TRY(disk_->shelve(entry_, workplace_));
    return true;
  }
  return false;
}

}  // namespace agent::client
