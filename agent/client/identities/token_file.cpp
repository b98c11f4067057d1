// SPDX-License-Identifier: MPL-2.0
#include "agent/client/identities/token_file.h"

#include <unistd.h>

#include "agent/client/users.h"

namespace agent::client {

core::Result<Owner> token_owner(const core::model::Task& task) {
  Owner out{.mode = 0600, .uid = {}, .gid = {}};
  // Containers have users of their own. Without a user in the job, they run as the image's root.
  const bool isolated = task.driver == "exec" || task.driver == "java" || task.driver == "qemu";
  const auto user = task.user.empty() && isolated ? std::string("nobody") : task.user;
  if (user.empty() || ::geteuid() != 0) return out;
  auto found = find_user(user.substr(0, user.find(':')));
  if (!found.ok() && !isolated && task.driver != "raw_exec") return out;
  if (!found.ok()) return std::move(found).error();
  out.uid = found->uid;
  out.gid = found->gid;
  return out;
}

core::Status write_token(const TaskDirs& dirs, const std::string& path, const std::string& token,
                         const core::model::Task& task) {
  TRY(const auto place, place_of(path, dirs));
  TRY(const auto owner, token_owner(task));
  TRY(write_to(place, token, owner));
  return core::ok_status();
}

}  // namespace agent::client
