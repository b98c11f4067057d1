// SPDX-License-Identifier: MPL-2.0
#include "agent/client/identities/secrets_dir.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "agent/client/users.h"
#include "core/model/job/containers.h"

namespace agent::client {
namespace {

// Empty if the directory cannot be examined.
std::optional<struct stat> status_of(const std::string& directory) {
  const auto found = paths::open_root(directory);
  struct stat info {};
  return found.ok() && ::fstat(found->number(), &info) == 0 ? std::optional(info) : std::nullopt;
}

bool others_may_enter(const std::string& directory) {
  const auto info = status_of(directory);
  return !info || (info->st_mode & (S_IXGRP | S_IXOTH)) != 0;
}

// `user`: empty for the agent's own.
core::Status reserve_for(const std::string& user, const paths::Place& place) {
  TRY(const auto directory, paths::find_directory(place));
  paths::Owner owner{.mode = 0700, .uid = {}, .gid = {}};
  if (::geteuid() == 0) {
    const auto found = find_user(user.empty() ? "0" : user);  // if there is no such user, the driver says so
    owner.uid = found.ok() ? found->uid : 0;
    owner.gid = found.ok() ? found->gid : 0;
  }
  return paths::set_owner(directory.number(), owner, place.path);
}

core::Status close_secrets_of(const TaskSpec& spec) {
  // The user of a container is not known here. Its engine mounts the secrets, so the directory around them
  // can be closed.
  if (core::model::is_container_driver(spec.task->driver))
    return reserve_for("", spec.dirs.place(spec.dirs.task));
  const auto user = spec.env.replace(spec.task->user);
  return reserve_for(user.empty() && spec.own_root ? "nobody" : user, spec.dirs.place(spec.dirs.secrets));
}

// Such a task reaches its directories by their paths on the host, without the agent's rights.
bool runs_as_other_user(const core::model::Task& task) {
  return task.driver == "raw_exec" && !task.user.empty();
}

bool group_has_other_user(const TaskSpec& spec) {
  const auto* group = spec.alloc->job->group(spec.alloc->task_group);
  return group != nullptr && std::any_of(group->tasks.begin(), group->tasks.end(), runs_as_other_user);
}

core::Status prepare(const TaskSpec& spec, const std::string& root) {
  const auto alloc = spec.dirs.alloc();
  const bool opens = group_has_other_user(spec);
  if (opens || (others_may_enter(root) && others_may_enter(alloc))) TRY(close_secrets_of(spec));
  if (!opens || others_may_enter(alloc)) return core::ok_status();
  TRY(const auto directory, paths::open_root(alloc));
  return paths::set_owner(directory.number(), {.mode = 0711, .uid = {}, .gid = {}}, alloc);
}

// The directory, `root` or one above it, that the task's user may not enter; empty if there is none.
std::string barrier(const TaskSpec& spec, const std::string& root) {
  if (!runs_as_other_user(*spec.task)) return {};
  const auto user = find_user(spec.env.replace(spec.task->user));
  if (!user.ok() || user->uid == 0) return {};
  for (auto path = root; path != "/" && path != "."; path = paths::split_last(path).first)
    if (const auto info = status_of(path); info && !others_may_enter(path) && info->st_uid != user->uid)
      return path;
  return {};
}

}  // namespace

MakeStep close_secrets(net::uv::Loop& loop, std::string alloc_root) {
  return [&loop, root = std::move(alloc_root)](TaskSpec& spec,
                                               SetupOutlets outlets) -> std::unique_ptr<SetupStep> {
    const auto prepared = prepare(spec, root);
    const auto closed = barrier(spec, root);
    if (prepared.ok() && closed.empty()) return nullptr;
    loop.defer([outlets, prepared, closed] {
      if (!prepared.ok())
        return outlets.done(SetupFailure{
            .error = core::within("cannot restrict access to the secrets directory", prepared.error())});
      outlets.tell("Task Setup", "The task's user cannot reach the task's directories: it may not enter " +
                                     closed + " (allow it with chmod o+x)");
      outlets.done(std::nullopt);
    });
    return std::make_unique<SetupStep>();
  };
}

}  // namespace agent::client
