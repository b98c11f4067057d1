// SPDX-License-Identifier: MPL-2.0
#include "agent/client/state/reserve.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <limits>

#include "agent/client/posix.h"

namespace agent::client {
namespace {

constexpr std::int64_t kReserveBytes = 4 << 20, kReservePart = 128 << 10, kReserveForStarts = 1 << 20;

}  // namespace

// A disk that cannot be measured does not count as full.
std::int64_t DiskReserve::free_bytes() const {
  struct statvfs disk {};
  if (::statvfs(directory_.c_str(), &disk) != 0) return std::numeric_limits<std::int64_t>::max();
  return static_cast<std::int64_t>((::geteuid() == 0 ? disk.f_bfree : disk.f_bavail) * disk.f_frsize);
}

bool DiskReserve::refill() const {
  const posix::Descriptor file(::open(path_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  struct stat info {};
  if (::fstat(file.number(), &info) != 0) return false;
  const auto missing = std::max<std::int64_t>(kReserveBytes - info.st_size, 0);
  if (free_bytes() < missing + kReserveBytes) return false;
  return missing == 0 || ::posix_fallocate(file.number(), 0, kReserveBytes) == 0;
}

bool DiskReserve::spend_on_save() const { return spend(kReserveForStarts); }

bool DiskReserve::spend(std::int64_t kept) const {
  struct stat info {};
  return ::stat(path_.c_str(), &info) == 0 && info.st_size > kept &&
         ::truncate(path_.c_str(), std::max(info.st_size - kReservePart, kept)) == 0;
}

bool DiskReserve::is_full(const core::Error& error) const {
  return error.code == core::Errc::no_space || (error.code == core::Errc::io && free_bytes() < kReserveBytes);
}

}  // namespace agent::client
