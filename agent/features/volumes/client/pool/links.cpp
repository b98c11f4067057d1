// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/pool/links.h"

#include <unistd.h>

#include <climits>

#include "agent/client/paths/beneath.h"
#include "core/base/text/ascii.h"

namespace agent::client::pool {

bool is_pool_name(const std::string& name) {
  return !name.empty() && name.size() <= NAME_MAX &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == name.npos;
}

std::optional<Target> target_of(const std::string& folder, const std::string& name) {
  const auto directory = paths::open_root(folder);
  char text[PATH_MAX];
  const auto size = directory.ok() ? ::readlinkat(directory->number(), name.c_str(), text, sizeof text) : -1;
  if (size <= 0) return std::nullopt;
  const auto parts = core::ascii::split({text, static_cast<std::size_t>(size)}, '/');
  if (parts.size() != 3 || parts[0] != kPoolFolder) return std::nullopt;
  const Target out{std::string(parts[1]), std::string(parts[2])};
  return is_pool_name(out.subvolume) && is_pool_name(out.directory) ? std::optional(out) : std::nullopt;
}

}  // namespace agent::client::pool
