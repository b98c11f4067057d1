// SPDX-License-Identifier: MPL-2.0
#include "agent/scratch.h"

#include <sys/stat.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <utility>

#include "agent/client/paths/mounts_below.h"

namespace agent {

core::Result<Scratch> Scratch::make() {
  const char* base = std::getenv("TMPDIR");
  std::string name = std::string(base == nullptr ? "/tmp" : base) + "/nomad-dev-XXXXXX";
  // Tasks that run as another user reach their directories through it.
  if (::mkdtemp(name.data()) == nullptr || ::chmod(name.c_str(), 0711) != 0)
    return core::Error{core::Errc::io, name + ": " + std::strerror(errno)};
  Scratch scratch;
  scratch.path_ = std::move(name);
  return scratch;
}

Scratch::Scratch(Scratch&& other) noexcept : path_(std::exchange(other.path_, {})) {}
Scratch& Scratch::operator=(Scratch&& other) noexcept {
  std::swap(path_, other.path_);
  return *this;
}

// A storage plugin may still have a volume mounted for a task. If it cannot be unmounted, the directory is
// kept, since deleting it would delete the volume's files.
Scratch::~Scratch() {
  std::error_code ignored;
  if (!path_.empty() && client::detach_mounts(path_)) std::filesystem::remove_all(path_, ignored);
}

}  // namespace agent
