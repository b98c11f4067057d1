// SPDX-License-Identifier: MPL-2.0
#include "agent/client/paths/entries.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "agent/client/posix.h"

namespace agent::client::paths {

core::Result<Descriptor> open_found_directory(int found, const std::string& shown) {
  constexpr int kFlags = O_RDONLY | O_DIRECTORY | O_CLOEXEC;
  const auto path = through(found);
  int opened = ::open(path.c_str(), kFlags | O_NOATIME);
  if (opened < 0 && errno == EPERM) opened = ::open(path.c_str(), kFlags);
  if (opened < 0) return posix::failure("open " + shown);
  return Descriptor(opened);
}

core::Status set_whole_mode(int directory, const std::string& name, unsigned mode, const std::string& shown) {
  TRY(const auto found, find(directory, name));
  return ::chmod(through(found.number()).c_str(), mode & 07777) == 0 ? core::ok_status()
                                                                     : posix::failure("chmod " + shown);
}

core::Status link_entry(int from, const std::string& first, int to, const std::string& name,
                        const std::string& shown) {
  ASSERT(first.find('/') == std::string::npos && name.find('/') == std::string::npos);
  return ::linkat(from, first.c_str(), to, name.c_str(), 0) == 0 ? core::ok_status()
                                                                 : posix::failure("link " + shown);
}

}  // namespace agent::client::paths
