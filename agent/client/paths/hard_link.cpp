// SPDX-License-Identifier: MPL-2.0
#include "agent/client/paths/hard_link.h"

#include <fcntl.h>
#include <unistd.h>

#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"

namespace agent::client::paths {

core::Status hard_link(int file, const std::string& to) {
  if (::linkat(AT_FDCWD, through(file).c_str(), AT_FDCWD, to.c_str(), AT_SYMLINK_FOLLOW) == 0)
    return core::ok_status();
  return posix::failure("link " + to);
}

}  // namespace agent::client::paths
