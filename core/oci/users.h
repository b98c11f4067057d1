// SPDX-License-Identifier: MPL-2.0
// Looks a container's user up in the files of its image.
#pragma once

#include "core/oci/manifest.h"

namespace core::oci {

struct User {
  std::uint32_t uid = 0, gid = 0;
  std::vector<std::uint32_t> groups;  // with `gid`
  std::string home = "/";
};

struct UserFiles {
  std::string passwd, group;
};

// `user`: "name", "name:group", or numbers; empty is root. A number needs no entry.
Result<User> resolve_user(std::string_view user, const Texts& more_groups, const UserFiles& files);

}  // namespace core::oci
