// SPDX-License-Identifier: MPL-2.0
#include "agent/features/maintenance/package_locks.h"

#include <fcntl.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace agent::maintenance {
namespace {

// apt holds the first between its runs of dpkg.
constexpr std::array kPackageLocks{"/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock",
                                   "/var/lib/rpm/.rpm.lock"};

// A lock of the open file, since one of the process would end when package_manager_runs() closes the file.
struct flock whole_file_lock() {
  struct flock out {};
  out.l_type = F_WRLCK;
  out.l_whence = SEEK_SET;
  return out;
}

}  // namespace

bool package_manager_runs(const std::string& root) {
  return std::ranges::any_of(kPackageLocks, [&](const char* path) {
    const net::uv::Descriptor file(::open((root + path).c_str(), O_RDONLY | O_CLOEXEC));
    auto lock = whole_file_lock();
    return file.number() >= 0 && ::fcntl(file.number(), F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
  });
}

core::Result<std::vector<net::uv::Descriptor>> lock_packages(const std::string& root) {
  std::vector<net::uv::Descriptor> out;
  for (const char* path : kPackageLocks) {
    net::uv::Descriptor file(::open((root + path).c_str(), O_RDWR | O_CLOEXEC));
    if (file.number() < 0) continue;  // the machine has another package manager
    auto lock = whole_file_lock();
    if (::fcntl(file.number(), F_OFD_SETLK, &lock) != 0 && (errno == EAGAIN || errno == EACCES))
      return core::Error{core::Errc::busy, std::string("a package manager holds ") + path};
    out.push_back(std::move(file));
  }
  return out;
}

}  // namespace agent::maintenance
