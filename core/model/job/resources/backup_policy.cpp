// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/resources/backup_policy.h"

#include <algorithm>
#include <format>

#include "core/base/limits/volume_backups.h"
#include "core/model/access/variable.h"

namespace core::model {
namespace {

constexpr const char* kPlaceForms =
    R"(must be an absolute directory, "s3://bucket/prefix" or "s3:https://host/bucket/prefix")";

bool has_only(std::string_view text, std::string_view others) {
  return std::all_of(text.begin(), text.end(), [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           others.find(c) != others.npos;
  });
}

// `path` has no slash at its beginning.
bool has_plain_parts(std::string_view path) {
  for (std::size_t at = 0; at <= path.size();) {
    const auto end = std::min(path.find('/', at), path.size());
    const auto part = path.substr(at, end - at);
    if (part.empty() || part == "." || part == "..") return false;
    at = end + 1;
  }
  return std::none_of(path.begin(), path.end(), [](unsigned char c) { return c < ' '; });
}

Result<BackupPlace> s3_place(std::string_view rest) {
  BackupPlace place{"https://s3.amazonaws.com", ""};
  if (rest.starts_with("//")) {
    place.path = rest.substr(2);
  } else {
    const bool clear = rest.starts_with("http://");
    if (clear || rest.starts_with("https://")) rest.remove_prefix(rest.find("//") + 2);
    const auto host = rest.substr(0, rest.find('/'));
    if (host.empty() || !has_only(host, ".-:[]")) return invalid(kPlaceForms);
    place.endpoint = (clear ? "http://" : "https://") + std::string(host);
    place.path = rest.substr(std::min(host.size() + 1, rest.size()));
  }
  if (!has_plain_parts(place.path) || !has_only(place.path, "._-/"))
    return invalid("must name a bucket, and its prefix may have letters, digits, '.', '_', '-' and '/'");
  return place;
}

Status check_backup_command(std::string_view key, const std::vector<std::string>& words) {
  std::size_t bytes = 0;
  for (const auto& word : words) {
    if (word.find('\0') != word.npos) return invalid(std::format("backup: {} has a zero byte", key));
    bytes += word.size() + 1;
  }
  if (!words.empty() && words.front().empty())
    return invalid(std::format("backup: {} names no program", key));
  if (bytes > limits::kBackupCommandBytesMax)
    return invalid(std::format("backup: {} is longer than {} bytes", key, limits::kBackupCommandBytesMax));
  return ok_status();
}

}  // namespace

Result<BackupPlace> parse_backup_place(std::string_view to) {
  if (to.size() > limits::kBackupPlaceBytesMax)
    return invalid(std::format("is longer than {} bytes", limits::kBackupPlaceBytesMax));
  while (to.ends_with('/')) to.remove_suffix(1);
  if (to.starts_with("s3:") && to.find('@') != to.npos)
    return invalid(std::format("must not contain credentials: put them into the variable {}",
                               quoted(kBackupCredentials)));
  if (to.starts_with("s3:")) return s3_place(to.substr(3));
  if (!to.starts_with('/')) return invalid(kPlaceForms);
  if (!has_plain_parts(to.substr(1))) return invalid(R"(must not contain "..", "." or "//")");
  return BackupPlace{"", std::string(to)};
}

Status validate(const BackupPolicy& policy, bool in_job) {
  if (policy.to.empty()) return invalid("backup: `to` is missing; it " + std::string(kPlaceForms));
  if (const auto place = parse_backup_place(policy.to); !place.ok())
    return invalid("backup: `to` " + place.error().detail);
  if (policy.every < limits::kVolumeBackupEveryMin) return invalid("backup: every must be at least 1s");
  if (policy.every > 10 * limits::kYear) return invalid("backup: every must be at most ten years");
  if (policy.keep < 1 || policy.keep > limits::kVolumeBackupsKeptMax)
    return invalid(std::format("backup: keep must be from 1 to {}", limits::kVolumeBackupsKeptMax));
  TRY(check_backup_command("command", policy.command));
  TRY(check_backup_command("restore_command", policy.restore_command));
  if (policy.task.size() > limits::kIdBytesMax) return invalid("backup: task is too long for a task's name");
  if (!policy.task.empty() && policy.command.empty() && policy.restore_command.empty())
    return invalid("backup: task names the task that runs `command`, and there is no command");
  const auto& variable = policy.credentials;
  if (!variable.empty() && (!(variable + "/").starts_with(std::string(kBackupCredentials) + "/") ||
                            !check_variable_path(variable).ok()))
    return invalid(std::format("backup: credentials must be the variable {}, or one below it",
                               quoted(kBackupCredentials)));
  if (in_job && policy.by_operator) return invalid("backup: a job cannot set ByOperator");
  return ok_status();
}

}  // namespace core::model
