// SPDX-License-Identifier: MPL-2.0
// The commands for the backups of host volumes. The leader and the volume's node do the work; a command may
// be interrupted at any time.
#include <algorithm>

#include "cli/commands.h"
#include "cli/common/follower.h"
#include "cli/common/job_file.h"
#include "cli/common/progress.h"
#include "cli/common/warnings.h"
#include "cli/features/volumes/backup.h"
#include "cli/features/volumes/copies.h"
#include "cli/features/volumes/restore.h"
#include "cli/moment.h"
#include "cli/volume/host_volume.h"
#include "core/base/json_members.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/features/volumes/backups/volume_backup_api.h"
#include "core/features/volumes/client/backups/restic.h"
#include "core/features/volumes/model/shrunken_backups.h"
#include "core/features/volumes/procedures.h"
#include "core/procedures/adapters.h"
#include "net/http/client/s3_object.h"
#include "net/secure/sealed_box.h"

namespace cli {
namespace {

using core::model::BackupOutcome;
using core::model::BackupStage;

constexpr core::Duration kBackupLookEvery = std::chrono::milliseconds(200);
constexpr int kFirstListingLooks = 50;

struct ShownBackups : core::model::VolumeBackups {
  core::Timestamp next;
  bool has_recovery_key = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    VolumeBackups::fields(visit);
    visit("Next", &ShownBackups::next);
    visit("HasRecoveryKey", &ShownBackups::has_recovery_key);
  }
};
struct BegunRun {
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("RunID", &BegunRun::id);
  }
};

core::Result<std::string> opened_password(const Call& call, std::string_view sealed) {
  auto typed = call.context.env("NOMAD_RECOVERY_KEY");
  if (typed.empty()) typed = call.context.ui.ask("Recovery key: ").value_or("");
  if (typed.empty()) return core::invalid("No recovery key was given: type it, or set NOMAD_RECOVERY_KEY");
  const auto key = net::secure::parse_key(core::ascii::trim(typed));
  auto password = key.ok()
                      ? net::secure::open_box(*key, core::from_base64(core::ascii::trim(sealed)).value_or(""))
                      : key.error();
  if (!password.ok()) return core::Error{core::Errc::denied, "The recovery key does not open these backups"};
  return password;
}

// Empty unless the restore has put the earlier data into one entry of the trash. It begins with a line break.
std::string undo_advice(const std::string& ns, const BackupOutcome& outcome) {
  constexpr std::string_view kTrash = "/.nomad/trash/";
  const auto at = outcome.replaced.find(kTrash);
  if (at == std::string::npos || outcome.replaced.contains(" and ")) return "";
  return "\n`" +
         core::model::volume_command("undelete -replace", ns, outcome.replaced.substr(at + kTrash.size())) +
         "` undoes the restore.";
}

// The requests about the volume that the command's first word names.
class BackupsOf {
 public:
  BackupsOf(const Call& call, HostVolumeStub volume) : call_(call), volume_(std::move(volume)) {}
  static core::Result<BackupsOf> named(const Call& call) {
    TRY(auto volume, existing_volume(call, call.word(0)));
    return BackupsOf(call, std::move(volume));
  }
  const std::string& name() const { return volume_.name; }
  const std::string& ns() const { return volume_.ns; }

  core::Result<Reply> get() const { return call_.get("Error querying backups", path("/backups"), scope()); }
  core::Result<ShownBackups> read() const {
    return call_.read<ShownBackups>("Error querying backups", path("/backups"), scope());
  }

  core::Result<std::string> begin(std::string_view failing, const char* what, std::string body) const {
    TRY(const auto reply, call_.put(failing, path(what), std::move(body), scope()));
    show_reply_warnings(call_, reply);
    TRY(const auto run, call_.shown<BegunRun>(failing, reply.body.root()));
    return run.id;
  }
  core::Result<BackupOutcome> follow(std::string_view failing, const std::string& run, bool tells) const {
    BackupOutcome outcome;
    const auto look = [&]() -> core::Result<Procedure> {
      TRY(const auto all, read());
      if (const auto found = std::ranges::find(all.outcomes, run, &BackupOutcome::run);
          found != all.outcomes.end())
        outcome = *found;
      for (auto& one : core::procedures::procedures_in(all))
        if (one.id == run) return std::move(one);
      return core::within(failing, {core::Errc::not_found, "its outcome is no longer known"});
    };
    TRY(follow_procedure(call_, look, [&](const Procedure& now) {
      if (tells) show_stage(call_, now);
      return core::ok_status();
    }));
    if (!outcome.error.empty())
      return core::within(failing, {core::Errc::rejected, outcome.error + undo_advice(volume_.ns, outcome)});
    return outcome;
  }
  core::Status end() const {
    const auto done = call_.api.remove(path("/backups"), scope());
    return done.ok() ? core::ok_status() : core::within("Error ending the backups", done.error());
  }

  core::Status cancel() const {
    const auto done = call_.api.remove(path("/backups/run"), scope());
    return done.ok() ? core::ok_status() : core::within("Error canceling", done.error());
  }

  // The node reads the repository of a new volume at once. Until then the list would be empty.
  core::Status await_first_listing() const {
    int looks = 0;
    return poll_progress(kBackupLookEvery, [&]() -> core::Result<bool> {
      TRY(const auto all, read());
      return all.listed || !all.backups.empty() || (all.run && all.run->stage != BackupStage::listing) ||
             ++looks >= kFirstListingLooks;
    });
  }

  // Has the node read the repository. With `unlocks`, one of another cluster is opened by its recovery key.
  core::Status refresh(bool unlocks, const std::string& node = "") const {
    constexpr std::string_view kFailing = "Error reading the repository";
    const auto request = [&](const std::string& password) {
      core::json::Writer body;
      core::JsonMembers(body).add("Password", password).add("Node", node);
      return body.take();
    };
    TRY(auto run, begin(kFailing, "/backups/refresh", request("")));
    const auto listed = follow(kFailing, run, false);
    if (listed.ok()) return core::ok_status();
    TRY(const auto all, read());
    if (!all.locked || !unlocks) return listed.error();
    if (all.sealed_password.empty())
      return core::Error{core::Errc::denied,
                         all.error + ", which had no recovery key. Restore a snapshot of that cluster."};
    call_.err("Another cluster has made these backups. Its recovery key opens them.");
    TRY(const auto password, opened_password(call_, all.sealed_password));
    TRY(run, begin(kFailing, "/backups/refresh", request(password)));
    TRY(follow(kFailing, run, false));
    return core::ok_status();
  }

 private:
  std::string path(const char* what) const { return "/v1/volume/host/" + path_id(volume_.id) + what; }
  Api::Parameters scope() const { return {{"namespace", volume_.ns}}; }

  const Call& call_;
  HostVolumeStub volume_;
};

void warn_if_foreign(const Call& call, const ShownBackups& all) {
  if (all.foreign)
    call.err(
        "Warning: another cluster writes to this repository, so this one makes no backups of the volume. If "
        "that cluster is lost: " +
        core::model::volume_command("backup -take-over", all.ns, all.volume));
}

void warn_if_shrunken(const Call& call, const ShownBackups& all, const core::model::VolumeBackup& backup) {
  if (const auto shrink = core::model::shrink_before(all, backup))
    call.err("Warning: " + shrink->text() + ". Check that the smaller one has all data." +
             (shrink->drastic && backup.bytes > 0 ? " A restore must name its backup." : ""));
}

void show_backup_state(const Call& call, const ShownBackups& all) {
  const auto& policy = all.policy;
  std::vector<std::pair<std::string, std::string>> lines{
      {"Volume", all.name},
      {"Repository", std::string(core::ascii::trim(policy.to, " ")) + (policy.to.ends_with('/') ? "" : "/") +
                         core::model::repository_name(all.ns, all.name)},
      {"Every", core::format_duration(policy.every)},
      {"Keep", std::to_string(policy.keep)}};
  if (all.run) lines.emplace_back("Now", core::procedures::procedures_in(all).back().row().text);
  if (!all.run)
    lines.emplace_back("Next", all.next.at.set() ? core::format_rfc3339(all.next.at)
                               : all.ended       ? "none: the job has no backup block"
                                                 : "none, until a restore has finished");
  lines.emplace_back(
      "Read Back", all.read_back.at.set() ? "all data, " + call.time(all.read_back.at) : "not all data yet");
  if (!all.error.empty()) lines.emplace_back("Last Failure", all.error);
  call.out(call.key_values(lines));
  if (all.locked) call.err("Another cluster has made the backups: -unlock opens them with its recovery key.");
  warn_if_foreign(call, all);
  if (!all.has_recovery_key)
    call.err("Warning: this cluster has no recovery key, so only the cluster itself can open these backups.");
  if (!policy.command.empty() && policy.restore_command.empty())
    call.err(
        "Warning: the backup block has no restore_command, which `nomad volume restore` needs for a dump.");
}

core::Result<int> list_backups(Call& call) {
  TRY(const auto volume, BackupsOf::named(call));
  if (call.has("end")) {
    TRY(volume.end());
    return call.say("The backups of volume " + core::quoted(volume.name()) +
                    " have ended. Their repository stays."),
           0;
  }
  if (call.has("refresh") || call.has("unlock") || call.has("node"))
    TRY(volume.refresh(call.has("unlock"), call.text("node")));
  TRY(volume.await_first_listing());
  TRY(const auto reply, volume.get());
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto all, call.shown<ShownBackups>("Error querying backups", reply.body.root()));
  show_backup_state(call, all);
  std::vector<Row> rows{{"ID", "Time", "Kind", "Size", "Volume ID"}};
  for (const auto& one : all.backups)
    rows.push_back({call.id(one.id), call.time(one.time.at), std::string(core::to_word(one.kind)),
                    size_text(one.bytes), call.id(one.volume)});
  call.out(all.backups.empty() ? "\nNo backups" : "\nBackups\n" + call.table(std::move(rows)));
  if (!all.backups.empty()) warn_if_shrunken(call, all, all.backups.front());
  return 0;
}

core::Result<int> cancel_run(const Call& call, const BackupsOf& volume) {
  TRY(volume.cancel());
  call.out("Canceled the run of volume " + core::quoted(volume.name()));
  return 0;
}

core::Result<int> back_up(Call& call) {
  constexpr std::string_view kFailing = "Error backing up the volume";
  TRY(const auto volume, BackupsOf::named(call));
  if (call.has("cancel")) return cancel_run(call, volume);
  if (call.has("take-over")) {
    TRY(volume.await_first_listing());
    TRY(const auto all, volume.read());
    if (all.locked) TRY(volume.refresh(true));
  }
  TRY(const auto run,
      volume.begin(kFailing, call.has("take-over") ? "/backups/take-over" : "/backups", "{}"));
  if (call.has("detach"))
    return call.out("The backup of volume " + core::quoted(volume.name()) + " has begun"), 0;
  TRY(const auto outcome, volume.follow(kFailing, run, true));
  call.out("Saved backup " + call.id(outcome.backup) + " of volume " + core::quoted(volume.name()));
  if (const auto all = volume.read(); all.ok())
    for (const auto& one : all->backups)
      if (one.id == outcome.backup) warn_if_shrunken(call, *all, one);
  return 0;
}

struct RestoreRequest {
  std::string backup, node;  // no backup: the newest
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("BackupID", &RestoreRequest::backup);
    visit("Node", &RestoreRequest::node);
  }
};

// A word is a backup if the volume has one that begins so, and a node otherwise.
core::Result<RestoreRequest> restore_request(const Call& call, const ShownBackups& all) {
  auto backup = call.text("backup"), node = call.text("node");
  for (std::size_t i = 1; i < call.words.size(); ++i) {
    const auto& word = call.words[i];
    const bool is_backup =
        word == "latest" || (word.size() >= 4 && std::ranges::any_of(all.backups, [&](const auto& one) {
                               return one.id.starts_with(word);
                             }));
    auto& place = is_backup ? backup : node;
    if (!place.empty())
      return call.misused(
          core::quoted(word) +
          (is_backup ? " is a second backup" : " is no backup of the volume, and a node is named already"));
    place = word;
  }
  return RestoreRequest{backup == "latest" ? "" : backup, node};
}

constexpr std::string_view kRestoreFailing = "Error restoring the volume";

core::Status follow_restore(const Call& call, const BackupsOf& volume, const std::string& run) {
  if (call.has("detach"))
    return call.out("The restore of volume " + core::quoted(volume.name()) + " has begun"), core::ok_status();
  TRY(const auto outcome, volume.follow(kRestoreFailing, run, true));
  call.out("Restored backup " + call.id(outcome.backup) + " of volume " + core::quoted(volume.name()));
  std::string undo;
  if (const auto all = volume.read(); all.ok()) {
    for (const auto& one : all->backups) {
      if (one.id != outcome.backup) continue;
      call.say("It lacks what was written after " + core::format_rfc3339(one.time.at) + ".");
      if (one.kind == core::model::BackupKind::dump) undo = undo_advice(volume.ns(), outcome);
    }
    if (!all->backups.empty() && all->backups.front().bytes == 0 && all->backups.front().id != outcome.backup)
      call.say("The newer backup " + call.id(all->backups.front().id) + " is empty.");
    warn_if_foreign(call, *all);
  }
  if (!outcome.replaced.empty())
    call.say("The data that it had before is in " + outcome.replaced + " until you remove it." +
             (outcome.replaced.ends_with("/old") ? ""
                                                 : " Nodes keep such data of `mkdir` volumes in their trash; "
                                                   "see `nomad volume trash -verbose`.") +
             undo);
  return core::ok_status();
}

core::Result<std::vector<HostVolumeStub>> lost_volumes(const Call& call) {
  const Api::Parameters scope{{"type", "host"},
                              {"namespace", call.has("namespace") ? call.text("namespace") : "*"}};
  std::vector<HostVolumeStub> lost;
  std::set<std::string> said{""};
  TRY(poll_progress(std::chrono::seconds(1), [&]() -> core::Result<bool> {
    TRY(lost, call.read<std::vector<HostVolumeStub>>("Error querying volumes", "/v1/volumes", scope));
    for (const auto& volume : lost)
      if (said.insert(volume.awaits).second) call.say("==> Waiting until " + volume.awaits);
    return std::ranges::all_of(lost, [](const HostVolumeStub& volume) { return volume.awaits.empty(); });
  }));
  std::erase_if(lost, std::not_fn(&HostVolumeStub::lost));
  return lost;
}

std::string way_out_without_backups(const Call& call, const HostVolumeStub& volume) {
  if (const auto copy = newest_spare_copy(call, volume);
      copy && copy->command.find(" failover ") == std::string::npos)
    return "it has no backups, and its newest copy is " + copy->text() + ". Run: " + copy->command;
  const auto failover = core::model::volume_command("failover", volume.ns, volume.id);
  const auto standby = volume.standby.value_or(ShownStandby{.state = "missing"});
  const auto text = "it has no backups" + (volume.standby ? "; its standby is " + standby.description : "");
  if (standby.state != "missing") return text + ". If the volume's node does not return, run: " + failover;
  if (standby.has_copy) return text + ". Bring that node back, and run: " + failover;
  return text + ". If " + (volume.standby ? "no node with a copy returns" : "its node does not return") +
         ", its jobs start without its data after: " +
         core::model::volume_command("delete -type host -force", volume.ns, volume.id);
}

// All begin before the first is followed: a task that is to load a dump may need the other volumes too.
core::Result<int> restore_lost(const Call& call) {
  TRY(const auto lost, lost_volumes(call));
  if (lost.empty()) return call.out("No volume is on a node that is down or gone"), 0;
  int code = 0;
  const auto fail = [&](const std::string& name, const std::string& why) {
    code = 1, call.err("Volume " + core::quoted(name) + ": " + why);
  };
  std::vector<std::pair<BackupsOf, std::string>> begun;
  for (const auto& stub : lost) {
    const BackupsOf volume(call, stub);
    if (!stub.has_backups && !volume.read().ok()) {
      fail(stub.name, way_out_without_backups(call, stub));
      continue;
    }
    core::json::Writer body;
    core::JsonMembers(body).add("Node", call.has("node") ? call.text("node") : core::server::kAnyNode);
    const auto run = volume.begin(kRestoreFailing, "/restore", body.take());
    run.ok() ? void(begun.emplace_back(volume, *run)) : fail(stub.name, run.error().detail);
  }
  for (const auto& [volume, run] : begun)
    if (const auto done = follow_restore(call, volume, run); !done.ok())
      fail(volume.name(), done.error().detail);
  return code;
}

core::Result<int> restore_backup(Call& call) {
  if (call.has("lost") &&
      (!call.words.empty() || call.has("backup") || call.has("cancel") || names_a_copy(call)))
    return call.misused("-lost takes no volume and no backup");
  if (call.has("lost")) return restore_lost(call);
  if (call.words.empty()) return call.misused("Name a volume, or use -lost");
  if (names_a_copy(call)) return restore_copy(call);
  TRY(const auto volume, BackupsOf::named(call));
  if (call.has("cancel")) return cancel_run(call, volume);
  TRY(auto all, volume.read());
  if (all.locked || all.backups.empty()) {
    TRY(volume.refresh(true));
    TRY(all, volume.read());
  }
  TRY(const auto request, restore_request(call, all));
  // As on the servers, the newest backup is one with data. They refuse a backup that is not listed.
  std::ranges::stable_partition(all.backups, [](const auto& one) { return one.bytes > 0; });
  const auto chosen =
      std::ranges::find_if(all.backups, [&](const auto& one) { return one.id.starts_with(request.backup); });
  if (chosen != all.backups.end())
    if (const auto code = unless_restore_confirmed(
            call, volume.name(), "backup " + call.id(chosen->id) + " of " + local_time(chosen->time.at),
            chosen->time.at))
      return *code;
  TRY(const auto run, volume.begin(kRestoreFailing, "/restore", core::to_json(request)));
  TRY(follow_restore(call, volume, run));
  return 0;
}

core::Result<std::string> sealed_password_in(const Call& call, const std::string& repository) {
  if (!repository.starts_with("s3:")) return read_file(repository + "/" + core::model::kRecoveryKeyFile);
  const auto place =
      core::client::backups::place_at_endpoint(repository, call.context.env("AWS_ENDPOINT_URL"));
  if (!place.ok()) return core::within(repository, place.error());
  const auto region = core::client::backups::signing_region(
      *place, call.context.env(call.context.env("AWS_REGION").empty() ? "AWS_DEFAULT_REGION" : "AWS_REGION"));
  const net::http::S3Access access{
      {region, call.context.env("AWS_ACCESS_KEY_ID"), call.context.env("AWS_SECRET_ACCESS_KEY")},
      call.context.env("AWS_SESSION_TOKEN")};
  const auto url = core::client::backups::bucket_url(*place, region) + "/" + core::model::kRecoveryKeyFile;
  TRY(auto sealed, net::http::get_s3_object(url, access));
  if (!sealed)
    return core::Error{core::Errc::not_found,
                       std::string("the bucket has no ") + core::model::kRecoveryKeyFile};
  return std::move(*sealed);
}

core::Result<int> print_backup_password(Call& call) {
  const auto sealed = sealed_password_in(call, call.word(0));
  if (!sealed.ok()) return core::within("Error reading the repository", sealed.error());
  TRY(const auto password, opened_password(call, *sealed));
  call.out(password);
  return 0;
}

}  // namespace

core::Result<std::string> extract_backup(const Call& call, const HostVolumeStub& volume,
                                         const std::string& backup, const core::model::CopyTarget& target) {
  constexpr std::string_view kFailing = "Error reading the backup";
  const BackupsOf backups(call, volume);
  core::json::Writer body;
  core::JsonMembers(body).add("BackupID", backup).add("Target", target);
  TRY(const auto run, backups.begin(kFailing, "/backups/extract", body.take()));
  TRY(const auto outcome, backups.follow(kFailing, run, true));
  return outcome.replaced;
}

core::Status restore_backup_by_id(const Call& call, const HostVolumeStub& volume, const std::string& backup) {
  const BackupsOf backups(call, volume);
  core::json::Writer body;
  core::JsonMembers(body).add("BackupID", backup).add("Node", std::string(core::server::kAnyNode));
  TRY(const auto run, backups.begin(kRestoreFailing, "/restore", body.take()));
  return follow_restore(call, backups, run);
}

Commands volume_backup_commands() {
  constexpr auto kDetach = flag("detach", "Do not wait for the end.");
  constexpr auto kCancel = flag("cancel", "End the backup or restore that is under way.");
  Spec password{"volume backup-password",
                "Prints the restic password of a volume's backups",
                {"repository"},
                {},
                "Opens a repository without any cluster, with the recovery key from NOMAD_RECOVERY_KEY or "
                "the terminal. "
                "The repository is the `to` of the backup block, followed by /NAMESPACE/NAME. For S3, set "
                "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY."};
  password.asks = Asks::no_agent;
  Commands all{
      {{"volume backup",
        "Backs up a host volume now",
        {"volume"},
        {flag("take-over",
              "Accept the repository as it is: that of a lost cluster, or a new one in the place of one that "
              "is gone."),
         kDetach, kCancel, kVerbose},
        "Makes a backup as the volume's `backup` block says, beside those of its schedule."},
       back_up},
      {{"volume backups",
        "Lists the backups of a host volume",
        {"volume"},
        {flag("refresh", "Have a node read the repository first."),
         option("node", "node", "The same, with this node."),
         flag("unlock", "The same, and open the backups of a lost cluster with its recovery key."),
         flag("end", "Confirm that the backups end, after the job has lost its backup block."), kVerbose,
         kJson, kTemplate}},
       list_backups},
      {{"volume restore",
        "Takes a host volume back to a backup or to an earlier moment",
        {"[volume]", "[backup]", "[node]"},
        {kAtOption, kCopyOption,
         option("into", "volume", "Make this new volume of the copy, and leave the volume as it is."),
         kPathOption, flag("live", "With -path: also while tasks use the volume."),
         option("backup", "id", "The backup; by default the newest."),
         option("node", "node", "The node that gets the volume; by default the one that has it."),
         flag("lost",
              "Restore the volumes of all nodes that are down or gone, on nodes that can run their jobs."),
         flag("yes", "Do not ask on a terminal."), kDetach, kCancel, kVerbose},
        "With -at or -copy it takes any copy that `volume copies` lists, and otherwise a backup. On a "
        "terminal it "
        "says how far back that goes, and asks. Files take the place of the volume's, while its jobs are "
        "stopped. "
        "A dump is fed to restore_command in the running task. In both cases the node keeps the present "
        "data. "
        "The backups of a lost cluster need its recovery key, from NOMAD_RECOVERY_KEY or the terminal."},
       restore_backup}};
  all.back().spec.flags_may_follow = true;
  all.push_back({std::move(password), print_backup_password});
  return all;
}

}  // namespace cli
