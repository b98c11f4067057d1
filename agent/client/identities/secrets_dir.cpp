// SPDX-License-Identifier: MPL-2.0
#include "agent/client/identities/secrets_dir.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <utility>

#include "agent/client/drivers/users.h"
#include "agent/client/executor/posix.h"

namespace agent::client {
namespace {

bool others_may_enter(const std::string& directory) {
  struct stat info {};
  return ::stat(directory.c_str(), &info) != 0 || (info.st_mode & (S_IXGRP | S_IXOTH)) != 0;
}

// `user`: empty for the agent's own.
core::Status reserve_for(const std::string& user, const std::string& task_dir, const std::string& path) {
  TRY(const auto root, posix::open_directory(task_dir));
  TRY(const auto directory, posix::open_beneath(root.number(), path, O_RDONLY | O_DIRECTORY));
  if (::fchmod(directory.number(), 0700) != 0) return posix::failure("chmod " + path);
  if (::geteuid() != 0) return core::ok_status();
  // If there is no such user, the driver says so.
  const auto found = find_user(user.empty() ? "0" : user);
  if (::fchown(directory.number(), found.ok() ? found->uid : 0, found.ok() ? found->gid : 0) != 0)
    return posix::failure("chown " + path);
  return core::ok_status();
}

core::Status close_secrets_of(const TaskSpec& spec) {
  // The user of a container is not known here. Its engine mounts the secrets, so the directory around them
  // can be closed.
  if (spec.task->driver == "docker" || spec.task->driver == "podman")
    return reserve_for("", spec.dirs.task, ".");
  const auto user = spec.env.replace(spec.task->user);
  return reserve_for(user.empty() && spec.own_root ? "nobody" : user, spec.dirs.task, "secrets");
}

}  // namespace

MakeStep close_secrets(net::uv::Loop& loop, std::string alloc_root) {
  return [&loop, root = std::move(alloc_root)](TaskSpec& spec,
                                               SetupOutlets outlets) -> std::unique_ptr<SetupStep> {
    const auto closed = others_may_enter(root) ? close_secrets_of(spec) : core::ok_status();
    if (closed.ok()) return nullptr;
    loop.defer([outlets, error = closed.error()] {
      outlets.done(SetupFailure{.error = core::within("cannot keep other users out of secrets", error)});
    });
    return std::make_unique<SetupStep>();
  };
}

}  // namespace agent::client
