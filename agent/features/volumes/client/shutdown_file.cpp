// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/shutdown_file.h"

#include <unistd.h>

#include "agent/client/posix.h"

namespace agent::client {
namespace {

constexpr const char* kShutdownFolder = "/run/nomad-tasks";
constexpr auto kShutdownPollInterval = std::chrono::milliseconds(250);

}  // namespace

ShutdownFile::ShutdownFile(net::uv::Loop& loop, const std::string& node, std::function<void()> on_shutdown)
    : loop_(loop),
      offered_(kShutdownFolder + ("/standbys." + node)),
      asked_(offered_ + ".shutdown"),
      on_shutdown_(std::move(on_shutdown)),
      timer_(loop, [this] { poll(); }) {}

ShutdownFile::~ShutdownFile() { set_wanted(false); }

// Without the file a shutdown is an orderly stop of the agent, which loses nothing either. So errors are
// ignored.
void ShutdownFile::set_wanted(bool wanted) {
  if (std::exchange(wanted_, wanted) == wanted) return;
  if (!wanted) return void(::unlink(offered_.c_str()));
  (void)posix::make_directories(kShutdownFolder, 0700);
  (void)posix::replace_file(kShutdownFolder, offered_.substr(offered_.rfind('/') + 1), "", false);
  timer_.arm(loop_.now());
}

// It also looks once after the file is no longer wanted, since the unit may have just renamed it.
void ShutdownFile::poll() {
  if (wanted_) timer_.arm(loop_.now() + kShutdownPollInterval);
  if (shutting_down_ || ::access(asked_.c_str(), F_OK) != 0) return;
  shutting_down_ = true;
  on_shutdown_();
}

void ShutdownFile::release() {
  if (std::exchange(shutting_down_, false)) ::unlink(asked_.c_str());
}

}  // namespace agent::client
