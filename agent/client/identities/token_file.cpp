// SPDX-License-Identifier: MPL-2.0
#include "agent/client/identities/token_file.h"

#include <unistd.h>

#include "agent/client/users.h"
#include "core/base/text/integer.h"
#include "core/model/job/containers.h"

namespace agent::client {

// An image may have a user of its own that the job does not name, so without a user of this host the file is
// open to whoever can enter the secrets directory (secrets_dir.h).
core::Result<Owner> token_owner(const core::model::Task& task) {
  const Owner open{.mode = 0644, .uid = {}, .gid = {}};
  if (::geteuid() != 0) return Owner{.mode = 0600, .uid = {}, .gid = {}};
  if (task.user.empty()) return open;
  const bool container = core::model::is_container_driver(task.driver);
  if (container &&
      (task.user.find(':') != std::string::npos || core::parse_integer<std::uint32_t>(task.user)))
    return open;  // the engine may map numbers to others
  const auto found = find_user(task.user);
  if (!found.ok()) return container ? core::Result<Owner>(open) : found.error();
  return Owner{.mode = 0600, .uid = found->uid, .gid = {}};
}

core::Status write_token(const TaskDirs& dirs, const std::string& path, const std::string& token,
                         const core::model::Task& task) {
  TRY(const auto place, place_of(path, dirs));
  TRY(auto owner, token_owner(task));
  // As in Nomad. A name can be another user in an image than on the host.
  if (path == "secrets/vault_token" && ::geteuid() == 0) owner = {.mode = 0644, .uid = {}, .gid = {}};
  TRY(write_to(place, token, owner));
  return core::ok_status();
}

}  // namespace agent::client
