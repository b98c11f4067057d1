// SPDX-License-Identifier: MPL-2.0
#include "agent/server/keys/pem_file.h"

#include <sys/stat.h>

#include "store/env_posix.h"
#include "store/replace_file.h"

namespace agent::server {

core::Status replace_pem(const std::string& path, const std::string& text) {
  struct stat before {};
  const bool was_there = ::stat(path.c_str(), &before) == 0;
  store::PosixEnv env;
  TRY(store::replace_file(env, path, text));
  if (was_there) ::chmod(path.c_str(), before.st_mode & 0777);
  return core::ok_status();
}

}  // namespace agent::server
