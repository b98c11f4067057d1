// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/shutdown_file.h"

#include <unistd.h>

#include <utility>
#include "agent/client/posix.h"

namespace agent::client {
namespace {

constexpr const char* kShutdownFolder = "/run/nomad-tasks";

}  // namespace

ShutdownFile::ShutdownFile(const std::string& node)
    : offered_(kShutdownFolder + ("/standbys." + node)), asked_(offered_ + ".shutdown") {}

ShutdownFile::~ShutdownFile() { set_wanted(false); }

// Without the file a shutdown is an orderly stop of the agent, which loses nothing either. So errors are
// ignored.
void ShutdownFile::set_wanted(bool wanted) {
  if (std::exchange(wanted_, wanted) == wanted) return;
  if (!wanted) return void(::unlink(offered_.c_str()));
  (void)posix::make_directories(kShutdownFolder, 0700);
  (void)posix::replace_file(kShutdownFolder, offered_.substr(offered_.rfind('/') + 1), "", false);
}

bool ShutdownFile::take_request() {
  if (shutting_down_ || ::access(asked_.c_str(), F_OK) != 0) return false;
  return shutting_down_ = true;
}

void ShutdownFile::release() {
  if (std::exchange(shutting_down_, false)) ::unlink(asked_.c_str());
}

}  // namespace agent::client
