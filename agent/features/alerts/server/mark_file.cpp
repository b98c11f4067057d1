// SPDX-License-Identifier: MPL-2.0
#include "agent/features/alerts/server/mark_file.h"

#include <format>

#include "core/base/text/integer.h"

namespace agent::server {
namespace {

constexpr std::size_t kMarkDigits = 20;

std::string leader_mark_path(const std::string& directory) { return directory + "/leader-seen"; }

}  // namespace

std::optional<core::WallTime> read_leader_mark(store::Env& env, const std::string& directory) {
  const auto file = env.open(leader_mark_path(directory), store::Open::read);
  if (!file.ok()) return std::nullopt;
  const auto digits = (*file)->read_exactly(0, kMarkDigits);
  const auto time = digits.ok() ? core::parse_integer<std::int64_t>(*digits).value_or(0) : 0;
  return time > 0 ? std::optional(core::WallTime{time}) : std::nullopt;
}

// It is written in place and not synced, so that an idle server causes no flush. After a power failure the
// file has a slightly older time.
core::Status write_leader_mark(store::Env& env, const std::string& directory, core::WallTime at) {
  const auto path = leader_mark_path(directory);
  TRY(const bool exists, env.exists(path));
  if (!at.set()) return exists ? env.remove(path) : core::ok_status();
  TRY(const auto file, env.open(path, exists ? store::Open::write : store::Open::create));
  TRY(file->write_at(0, std::format("{:0{}}\n", at.ns, kMarkDigits)));
  return file->close();
}

}  // namespace agent::server
