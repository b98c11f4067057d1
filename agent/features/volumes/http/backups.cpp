// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/http/backups.h"

#include <algorithm>

#include "agent/http/request_body.h"
#include "agent/http/streams.h"
#include "core/base/json_members.h"
#include "core/features/volumes/backups/orders.h"
#include "core/features/volumes/backups/step.h"
#include "core/features/volumes/backups/volume_backup_api.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

constexpr std::size_t kOfferedPasswordBytes = 256;

struct RestoreVolumeBody {
  std::string backup, node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("BackupID", &RestoreVolumeBody::backup);
    visit("Node", &RestoreVolumeBody::node);
  }
};
struct ExtractBackupBody {
  std::string backup;
  core::model::CopyTarget target;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("BackupID", &ExtractBackupBody::backup);
    visit("Target", &ExtractBackupBody::target);
  }
};

struct RefreshBackupsBody {
  std::string password;
  std::string node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Password", &RefreshBackupsBody::password);
    visit("Node", &RefreshBackupsBody::node);
  }
};

cs::RunVolumeBackup backup_command(const Call& call, cs::BackupOperation operation) {
  return {.operation = operation, .ns = call.ns(), .volume = call.id(), .run = net::secure::random_uuid()};
}

// A conflict means that the leader or a node has changed the record at the same moment.
void begin_backup_run(const Call& call, const cs::RunVolumeBackup& command, unsigned tries = 5) {
  call.submit(cs::RunVolumeBackup(command), [=](const core::Result<cs::Answer>& done) {
    if (!done.ok() && done.error().code == core::Errc::conflict && tries > 0)
      return begin_backup_run(call, command, tries - 1);
    if (!done.ok()) return call.fail(done.error());
    core::json::Writer w;
    core::JsonMembers(w).add("RunID", command.run).add("Index", done->index).add("Warnings", done->warnings);
    call.ok(w.take(), done->index);
  });
}

template <class Then>
void with_volume_backups(const Call& call, Then then) {
  call.api().gateway.current_state([call, then](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    const auto volume = core::model::find_dynamic_host_volume(**view, call.ns(), call.id());
    if (!volume) return call.fail(404, "volume not found");
    const auto backups = cs::backups_of(**view, *volume, call.api().streams.loop.wall());
    if (!backups) return call.fail(400, "volume " + core::quoted(volume->name) + " has no `backup` block");
    then(*backups, **view);
  });
}

}  // namespace

void list_volume_backups(const Call& call) {
  with_volume_backups(
      call, [call](const core::model::VolumeBackups& backups, const core::model::StateView& view) {
        const auto recovery = cs::recovery_key_of(view);
        const auto next = cs::next_backup_at(backups, recovery, call.api().streams.loop.wall());
        core::json::Writer w;
        w.begin_object();
        core::encode_members(w, backups);
        w.key("Next");
        core::encode(w, core::Timestamp{next.value_or(core::WallTime{})});
        w.key("HasRecoveryKey");
        w.boolean(!recovery.empty());
        w.end_object();
        call.ok(w.take(), view.records_index());
      });
}

void back_up_volume(const Call& call) {
  begin_backup_run(call, backup_command(call, cs::BackupOperation::backup));
}

void take_over_backups(const Call& call) {
  begin_backup_run(call, backup_command(call, cs::BackupOperation::take_over));
}

void end_volume_backups(const Call& call) {
  begin_backup_run(call, backup_command(call, cs::BackupOperation::forget));
}

void cancel_volume_backup(const Call& call) {
  begin_backup_run(call, backup_command(call, cs::BackupOperation::cancel));
}

// Supplying a password needs host-volume-register: anyone who knows a repository's password can put files
// into it, which a restore writes as root.
core::Status refresh_volume_backups(const Call& call) {
  TRY(const auto body,
      call.request().body.empty() ? RefreshBackupsBody{} : body_as<RefreshBackupsBody>(call));
  auto command = backup_command(call, cs::BackupOperation::list);
  command.node = body.node;
  if (body.password.empty()) return begin_backup_run(call, command), core::ok_status();
  if (!may(call.asker(), Right::host_volume_register, call.ns()))
    return permission_denied(call.asker(), "host-volume-register, to open the backups of another cluster");
  if (body.password.size() > kOfferedPasswordBytes ||
      std::ranges::any_of(body.password, [](unsigned char c) { return c < ' '; }))
    return core::invalid("Password is not the password of a repository");
  with_volume_backups(call, [call, command, password = body.password](const auto& backups, const auto&) {
    if (!backups.locked) return call.fail(400, "the backups of this volume need no other password");
    call.gateway().store_secret(cs::offered_password_key(backups.ns, backups.name), password,
                                [call, command](const core::Status& stored) {
                                  stored.ok() ? begin_backup_run(call, command) : call.fail(stored.error());
                                });
  });
  return core::ok_status();
}

core::Status restore_volume(const Call& call) {
  TRY(const auto body, call.request().body.empty() ? RestoreVolumeBody{} : body_as<RestoreVolumeBody>(call));
  auto command = backup_command(call, cs::BackupOperation::restore);
  command.backup = body.backup;
  command.node = body.node;
  begin_backup_run(call, command);
  return core::ok_status();
}

// The copy may get another name, so the asker needs the right to read the volume's files, as for an export.
core::Status extract_volume_backup(const Call& call) {
  TRY(const auto body, body_as<ExtractBackupBody>(call));
  auto command = backup_command(call, cs::BackupOperation::extract);
  command.backup = body.backup;
  command.extracts = body.target;
  with_volume_backups(call, [call, command](const auto& backups, const auto&) {
    if (!call.asker().free() && !call.asker().identity->rights.volume(backups.name, true))
      return call.fail(permission_denied(call.asker(), "a rule for the host volume"));
    begin_backup_run(call, command);
  });
  return core::ok_status();
}

}  // namespace agent::http
