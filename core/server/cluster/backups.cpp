// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/backups.h"

#include <algorithm>
#include <format>

namespace core::server {
namespace {

constexpr Duration kBackupSoon = std::chrono::minutes(1);
constexpr std::size_t kClusterIdDigits = 8;

}  // namespace

bool backup_due(const BackupStatus& last, Duration every, WallTime since, WallTime now) {
  const auto soon = std::min(every, kBackupSoon);
  if (!last.attempted.at.set()) return now - since >= soon;
  const auto passed = now - last.attempted.at;
  // A time far ahead comes from a wrong clock, and must not put off backups until then.
  return passed >= (last.error.empty() ? every : soon) || passed < -every;
}

bool backup_overdue(const BackupStatus& status, WallTime now) {
  return status.every.count() > 0 && status.saved.at.set() &&
         now - status.saved.at > 2 * status.every + kBackupSoon;
}

std::string backup_prefix(std::string_view cluster_id) {
  return std::string(kBackupNames) + std::string(cluster_id.substr(0, kClusterIdDigits)) + "-";
}

std::string backup_name(std::string_view cluster_id, WallTime at) {
  auto second = format_rfc3339({at.ns - at.ns % std::nano::den});
  std::erase_if(second, [](char c) { return c == '-' || c == ':' || c == 'Z'; });
  return std::format("{}{}.{:03}Z.snap", backup_prefix(cluster_id), second,
                     at.ns % std::nano::den / 1'000'000);
}

std::vector<std::string> surplus_backups(std::vector<std::string> names, std::string_view cluster_id,
                                         std::string_view newest, std::int64_t keep) {
  std::erase_if(names, [&, prefix = backup_prefix(cluster_id)](const std::string& name) {
    return !name.starts_with(prefix) || !name.ends_with("Z.snap") || name.size() != newest.size() ||
           name == newest;
  });
  std::ranges::sort(names);
  names.resize(static_cast<std::size_t>(std::max<std::int64_t>(0, std::ssize(names) - (keep - 1))));
  return names;
}

std::vector<std::string> newest_backups(std::vector<std::string> names) {
  const auto size = backup_name(std::string(kClusterIdDigits, '0'), {std::nano::den}).size();
  std::erase_if(names, [&](const std::string& name) {
    return !name.starts_with(kBackupNames) || !name.ends_with("Z.snap") || name.size() != size;
  });
  std::ranges::sort(names, std::greater(), [](std::string_view name) {
    return name.substr(kBackupNames.size() + kClusterIdDigits);
  });
  return names;
}

std::string cluster_of_backup(const std::string& name) {
  return name.substr(kBackupNames.size(), kClusterIdDigits);
}

}  // namespace core::server
