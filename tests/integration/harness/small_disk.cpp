// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/harness/small_disk.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <vector>

namespace integration {
namespace {

// The mount namespace that the test was in, while it has small disks. It must return there: a container
// engine that was started earlier sees only the mounts that agents make in that one.
int home_mounts = -1;
int disks = 0;

bool enter_own_mounts() {
  if (disks++ > 0) return true;
  home_mounts = ::open("/proc/thread-self/ns/mnt", O_RDONLY | O_CLOEXEC);
  return ::unshare(CLONE_NEWNS) == 0 && ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0;
}

void leave_own_mounts() {
  if (--disks > 0) return;
  const auto here = std::filesystem::current_path();  // setns() changes it
  if (::unshare(CLONE_FS) == 0 && ::setns(home_mounts, CLONE_NEWNS) == 0) std::filesystem::current_path(here);
  ::close(home_mounts);
}

}  // namespace

SmallDisk::SmallDisk(int mebibytes) {
  const auto options = "mode=700,size=" + std::to_string(mebibytes) + "m";
  const bool mounted =
      enter_own_mounts() && ::mount("tmpfs", directory_.path().c_str(), "tmpfs", 0, options.c_str()) == 0;
  if (!mounted) missing_ = std::string("no file system of its own can be mounted: ") + std::strerror(errno);
}

SmallDisk::~SmallDisk() {
  if (missing_.empty()) ::umount2(directory_.path().c_str(), MNT_DETACH);
  leave_own_mounts();
}

void SmallDisk::fill() const {
  const int file = ::open((path() + "/filler").c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  // In smaller and smaller pieces, until no byte is free.
  for (std::size_t size = 1 << 20; size > 0; size /= 2) {
    const std::vector<char> piece(size, 'x');
    while (::write(file, piece.data(), size) == static_cast<ssize_t>(size)) {
    }
  }
  ::close(file);
}

void SmallDisk::empty() const { ::unlink((path() + "/filler").c_str()); }

}  // namespace integration
