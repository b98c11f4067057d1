// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/backups/problems.h"

#include <algorithm>

#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/shrunken_backups.h"
#include "core/model/settings/trial.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

constexpr Duration kBackupProblemsInterval = 10min;

// The time from which a backup counts as overdue. It allows for the backup's duration, and for its wait
// behind other backups on the node.
WallTime missing_from(const model::VolumeBackups& backups) {
  const auto every = backups.policy.every;
  return std::max(backups.saved.at, backups.since.at) + every + std::clamp<Duration>(every, 1min, 6h);
}

// A new volume's first backup may precede its first write. An owner who has emptied a volume on purpose makes
// a few more backups, after which the smaller size counts as the normal one.
std::string why_data_may_lack(const model::VolumeBackups& all, const model::StateView& view) {
  constexpr std::ptrdiff_t kBackupsUntilNormal = 3;
  auto own = all.backups;
  std::erase_if(own, [&](const model::VolumeBackup& one) { return one.volume != all.volume; });
  if (own.empty()) return "";
  if (const auto shrink = model::shrink_before(all, own.front()); shrink && shrink->drastic) {
    const auto since = std::ranges::find(own, shrink->larger.id, &model::VolumeBackup::id) - own.begin();
    if (since <= kBackupsUntilNormal || own.front().bytes == 0) return shrink->text();
  }
  const auto volume = model::find_dynamic_host_volume(view, all.ns, all.volume);
  if (!volume || own.size() < 2 || own[0].bytes > 0 || own[1].bytes > 0) return "";
  const auto ran_then = [&](const model::AllocPtr& alloc) {
    return alloc->client_status == model::ClientStatus::running && alloc->create_time < own[0].time.at;
  };
  return std::ranges::any_of(model::volume_users(view, *volume), ran_then)
             ? "the last backups are empty, although a task that mounts the volume runs"
             : "";
}

std::optional<health::Problem> volume_backup_problem(const model::VolumeBackups& backups,
                                                     const model::StateView& view, WallTime now) {
  using enum health::CauseKind;
  const auto found = [&](health::CauseKind cause, const char* what, std::string detail, const char* command,
                         health::Severity severity = health::Severity::critical) {
    const bool usual = backups.ns == "default";
    return health::Problem{
        .id = "backup/" + backups.ns + "/" + backups.name + "/" + backups.volume.substr(0, 8),
        .kind = health::ObjectKind::backup,
        .ns = backups.ns,
        .name = backups.name,
        .object_id = backups.volume,
        .severity = severity,
        .cause = cause,
        .summary = "volume " + backups.name + (usual ? "" : " in " + backups.ns) + ": " + what,
        .detail = std::move(detail),
        .remedy = std::string(command) + (usual ? " " : " -namespace " + backups.ns + " ") +
                  backups.volume.substr(0, 8)};
  };
  const bool restoring = backups.run && backups.run->restores() && !backups.run->extracts;
  if (restoring && !backups.run->trouble.empty())
    return found(backup_failed, "its restore is stuck", backups.run->trouble,
                 "Remove the cause; the node keeps trying. Or name another node to: nomad volume restore");
  if (!restoring && (backups.incomplete || backups.torn))
    return found(backup_failed, "its restore did not finish",
                 backups.torn ? "no job gets the volume, since its files may be incomplete"
                              : "its data may be incomplete, so no backups are made",
                 "Accept its data by a backup, or restore it again: nomad volume restore");
  if (backups.ended)
    return found(backup_overdue, "backups have ended", "the present version of its job has no backup block",
                 "Put the block back, or confirm their end: nomad volume backups -end",
                 health::Severity::warning);
  if (backups.foreign)
    return found(backup_failed, "backups fail",
                 "another cluster writes to the repository, so this one only reads it",
                 "Choose another place. Only if that cluster is lost: nomad volume backup -take-over");
  if (backups.locked)
    return found(backup_failed, "backups fail", backups.error,
                 "Give the recovery key of the cluster that made them: nomad volume backups -unlock");
  if (!backups.error.empty())
    return found(backup_failed, "backups fail", "the last backup failed: " + backups.error,
                 "Remove the cause, and try again: nomad volume backup");
  if (now >= missing_from(backups))
    return found(backup_overdue, "backups are missing",
                 backups.saved.at.set() ? "the newest backup is from " + format_rfc3339(backups.saved.at)
                                        : std::string("there is no backup yet"),
                 "See what holds them up: nomad volume backups");
  if (auto why = why_data_may_lack(backups, view); !why.empty())
    return found(backup_shrunken, "its backups may lack its data", std::move(why),
                 "Check the path that its service writes to, and `command`. If the data is right, the next "
                 "backups end this: nomad volume backup",
                 health::Severity::warning);
  if (backups.tidy_error.empty()) return std::nullopt;
  return found(backup_failed, "old backups are not removed", backups.tidy_error,
               "Remove the cause, and try again: nomad volume backup", health::Severity::warning);
}

}  // namespace

BackupProblems volume_backup_problems(const model::StateView& view, WallTime now) {
  BackupProblems out{{}, kBackupProblemsInterval};
  view.each_record(model::RecordKind::volume_backups, [&](const model::RecordPtr& record) {
    const auto* backups = model::contents_of<model::VolumeBackups>(*record);
    if (backups == nullptr || (model::is_trial(view) && !backups->incomplete && !backups->torn)) return;
    if (auto problem = volume_backup_problem(*backups, view, now)) out.found.push_back({std::move(*problem)});
    if (const auto from = missing_from(*backups); from > now) out.next = std::min(out.next, from - now);
  });
  return out;
}

}  // namespace core::server
