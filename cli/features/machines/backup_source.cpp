// SPDX-License-Identifier: MPL-2.0
#include "cli/features/machines/backup_source.h"

#include <filesystem>
#include <format>
#include <fstream>

#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/model/stored_record.h"
#include "net/secure/sealed_box.h"

namespace cli::enroll {
namespace {

constexpr std::string_view kS3Scheme = "s3://";

core::Result<net::secure::Key> ask_recovery_key(const Call& call) {
  auto typed = call.context.env("NOMAD_RECOVERY_KEY");
  if (typed.empty()) typed = call.context.ui.ask("Recovery key: ").value_or("");
  auto key = net::secure::parse_key(core::ascii::trim(typed));
  if (key.ok()) return key;
  return core::Error{core::Errc::denied, "The recovery key does not decrypt " + call.text("restore") +
                                             ": a key is 44 characters of base64"};
}

core::Status fetch_backup(const Call& call, const std::string& name, Backup& backup) {
  backup.path = backup.where = backup.place.path + "/" + name;
  if (!backup.where.starts_with(kS3Scheme)) return core::ok_status();
  backup.download = std::make_shared<image::Scratch>();
  TRY(backup.download->make(call.context));
  backup.path = backup.download->file("backup.snap");
  std::ofstream file(backup.path, std::ios::binary);
  const auto read = agent::read_backup_file(backup.place, name, [&](core::ByteView piece) -> core::Status {
    if (file << piece << std::flush) return core::ok_status();
    return core::Error{core::Errc::io, "cannot write " + backup.path + "; $TMPDIR chooses another directory"};
  });
  return read.ok() ? read : core::within("Error downloading " + backup.where, read.error());
}

// Errc::denied: the backup is not for the recovery key.
core::Status load_backup(const Call& call, Backup& backup) {
  TRY(const auto file, agent::inspect_snapshot(backup.path));
  backup.bytes = file.bytes;
  TRY(backup.state, agent::load_snapshot(backup.path));
  const auto record = backup.state.view->record(core::server::kRecoveryRecord);
  if (!record)
    return core::Error{
        core::Errc::denied,
        backup.where +
            " has no keys: its cluster had no recovery key. Use `nomad operator snapshot restore`."};
  TRY(const auto recovery, core::model::decode_record<core::server::RecoveryRecord>(*record));
  backup.public_key = recovery.public_key;
  if (!backup.key) {
    if (call.has("plan")) return core::ok_status();
    TRY(backup.key, ask_recovery_key(call));
  }
  const auto opened = net::secure::open_box(*backup.key, core::from_base64(recovery.sealed).value_or(""));
  if (!opened.ok())
    return core::Error{core::Errc::denied, "The recovery key does not decrypt " + backup.where};
  TRY(backup.kit, core::from_json<core::server::RecoveryKit>(*opened));
  return core::ok_status();
}

// A backup that cannot be read right now ends the search: an older one would lose data for no reason.
core::Status load_newest(const Call& call, const std::vector<std::string>& names, Backup& backup) {
  std::map<std::string, std::size_t> locked;  // by cluster, the backups that the key does not open
  for (const auto& name : names) locked[core::server::cluster_of_backup(name)] = 0;
  if (!call.has("plan") || locked.size() > 1 || !call.context.env("NOMAD_RECOVERY_KEY").empty()) {
    TRY(backup.key, ask_recovery_key(call));
  }
  std::size_t skipped = 0;
  for (const auto& name : names) {
    TRY(fetch_backup(call, name, backup));
    const auto loaded = load_backup(call, backup);
    auto& of_cluster = locked[core::server::cluster_of_backup(name)];
    if (loaded.ok()) {
      call.out("Using the backup " + backup.where);
      if (of_cluster > 0)
        call.err("Warning: the same cluster has newer backups, which need a later recovery key.");
      else if (skipped > 0)
        call.say(std::format("Newer backups of other clusters, which the recovery key does not open: {}",
                             skipped));
      return core::ok_status();
    }
    if (loaded.error().code == core::Errc::denied) {
      ++of_cluster;
      ++skipped;
    } else if (loaded.error().code == core::Errc::corrupt) {
      call.err("Warning: skipping the damaged backup " + backup.where + ": " + loaded.error().detail);
    } else {
      return core::within(backup.where, loaded.error());
    }
  }
  return core::Error{core::Errc::denied,
                     "The recovery key does not decrypt any backup in " + backup.place.path};
}

}  // namespace

core::Result<core::server::BackupPlan> place_of_backups(const Call& call, std::string path) {
  core::server::BackupPlan plan{.path = std::move(path)};
  if (!plan.path.starts_with(kS3Scheme)) return plan;
  if (plan.path.find_first_not_of('/', kS3Scheme.size()) == std::string::npos)
    return call.misused("A bucket must follow s3://");
  plan.s3_endpoint = call.context.env("AWS_ENDPOINT_URL");
  plan.s3_region = call.context.env("AWS_REGION");
  if (plan.s3_region.empty()) plan.s3_region = call.context.env("AWS_DEFAULT_REGION");
  plan.s3_access_key = call.context.env("AWS_ACCESS_KEY_ID");
  plan.s3_secret_key = call.context.env("AWS_SECRET_ACCESS_KEY");
  if (!plan.s3_access_key.empty() && !plan.s3_secret_key.empty()) return plan;
  return call.misused("Backups to S3 need $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY");
}

core::Result<Backup> find_backup(const Call& call) {
  const auto given = call.text("restore");
  const bool in_s3 = given.starts_with(kS3Scheme);
  std::error_code ignored;
  Backup backup;
  TRY(backup.place,
      place_of_backups(call, in_s3 ? given : std::filesystem::absolute(given, ignored).string()));
  auto& path = backup.place.path;
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  backup.is_named_file = !in_s3 && !std::filesystem::is_directory(path, ignored);
  if (backup.is_named_file) {
    path = std::filesystem::path(path).parent_path();
    backup.path = backup.where = given;
    TRY(load_backup(call, backup));
    return backup;
  }
  if (const auto slash = path.rfind('/'); in_s3 && slash > kS3Scheme.size() && given.ends_with(".snap")) {
    const auto name = path.substr(slash + 1);
    path.erase(slash);
    TRY(fetch_backup(call, name, backup));
    TRY(load_backup(call, backup));
    call.out("Using the backup " + backup.where);
    return backup;
  }
  const auto files = agent::list_backup_files(backup.place, std::string(core::server::kBackupNames));
  if (!files.ok()) return core::within("Error listing the backups in " + path, files.error());
  const auto names = core::server::newest_backups(*files);
  if (names.empty())
    return core::Error{core::Errc::not_found,
                       path + " has no backups. Their names are nomad-<cluster>-<time>.snap."};
  TRY(load_newest(call, names, backup));
  return backup;
}

}  // namespace cli::enroll
