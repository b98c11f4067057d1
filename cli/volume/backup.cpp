// SPDX-License-Identifier: MPL-2.0
// The commands for the backups of host volumes. The leader and the volume's node do the work; a command may
// be interrupted at any time.
#include <algorithm>

#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "cli/common/progress.h"
#include "cli/volume/host_volume.h"
#include "core/base/json_members.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/client/backups/restic.h"
#include "net/http/client/s3_object.h"
#include "net/secure/sealed_box.h"

namespace cli {
namespace {

using core::model::BackupOutcome;
using core::model::BackupStage;

constexpr core::Duration kBackupLookEvery = std::chrono::milliseconds(200);
// A leader may be elected, or a server restart, during a long run.
constexpr int kBackupLooksMissed = 150;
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

std::string_view stage_text(BackupStage stage) {
  constexpr std::array<std::string_view, 9> kTexts{"Reading the repository",
                                                   "Saving",
                                                   "Marking the backup as complete",
                                                   "Removing old backups",
                                                   "Fetching the backup",
                                                   "Stopping the allocations that use the volume",
                                                   "Switching to the restored data",
                                                   "Offering the volume on its new node",
                                                   "Running restore_command"};
  return kTexts.at(static_cast<std::size_t>(stage));
}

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

// The requests about the volume that the command's first word names.
class BackupsOf {
 public:
  static core::Result<BackupsOf> named(const Call& call) {
    TRY(auto volume, host_volume_named(call, call.word(0)));
    if (!volume)
      return core::Error{core::Errc::not_found, "No host volume " + core::quoted(call.word(0)) + " found"};
    return BackupsOf(call, std::move(*volume));
  }
  const std::string& name() const { return volume_.name; }

  core::Result<Reply> get() const { return call_.get("Error querying backups", path("/backups"), scope()); }
  core::Result<ShownBackups> read() const {
    return call_.read<ShownBackups>("Error querying backups", path("/backups"), scope());
  }

  core::Result<std::string> begin(std::string_view failing, const char* what, std::string body) const {
    TRY(const auto reply, call_.put(failing, path(what), std::move(body), scope()));
    TRY(const auto run, call_.shown<BegunRun>(failing, reply.body.root()));
    return run.id;
  }
  core::Result<BackupOutcome> follow(std::string_view failing, const std::string& run, bool tells) const {
    BackupOutcome outcome;
    std::string said;
    int missed = 0;
    TRY(poll_progress(kBackupLookEvery, [&]() -> core::Result<bool> {
      const auto all = read();
      if (!all.ok())
        return all.error().code != core::Errc::not_found && ++missed < kBackupLooksMissed
                   ? core::Result<bool>(false)
                   : all.error();
      missed = 0;
      if (all->run && all->run->id == run) {
        const auto text =
            std::string(stage_text(all->run->stage)) +
            (all->run->trouble.empty() ? "" : " has failed, and is tried again: " + all->run->trouble);
        if (tells && std::exchange(said, text) != text) call_.out("==> " + text);
        return false;
      }
      const auto found = std::ranges::find(all->outcomes, run, &BackupOutcome::run);
      outcome =
          found != all->outcomes.end() ? *found : BackupOutcome{.error = "its outcome is no longer known"};
      return true;
    }));
    if (!outcome.error.empty()) return core::within(failing, {core::Errc::rejected, outcome.error});
    return outcome;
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
  core::Status refresh(bool unlocks) const {
    constexpr std::string_view kFailing = "Error reading the repository";
    TRY(auto run, begin(kFailing, "/backups/refresh", "{}"));
    const auto listed = follow(kFailing, run, false);
    if (listed.ok()) return core::ok_status();
    TRY(const auto all, read());
    if (!all.locked || !unlocks) return listed.error();
    if (all.sealed_password.empty())
      return core::Error{core::Errc::denied,
                         all.error + ", which had no recovery key. Restore a snapshot of that cluster."};
    call_.err("Another cluster has made these backups. Its recovery key opens them.");
    TRY(const auto password, opened_password(call_, all.sealed_password));
    core::json::Writer body;
    core::JsonMembers(body).add("Password", password);
    TRY(run, begin(kFailing, "/backups/refresh", body.take()));
    TRY(follow(kFailing, run, false));
    return core::ok_status();
  }

 private:
  BackupsOf(const Call& call, HostVolumeStub volume) : call_(call), volume_(std::move(volume)) {}
  std::string path(const char* what) const { return "/v1/volume/host/" + path_id(volume_.id) + what; }
  Api::Parameters scope() const { return {{"namespace", volume_.ns}}; }

  const Call& call_;
  HostVolumeStub volume_;
};

void show_backup_state(const Call& call, const ShownBackups& all) {
  const auto& policy = all.policy;
  std::vector<std::pair<std::string, std::string>> lines{
      {"Volume", all.name},
      {"Repository", std::string(core::ascii::trim(policy.to, " ")) + (policy.to.ends_with('/') ? "" : "/") +
                         core::model::repository_name(all.ns, all.name)},
      {"Every", core::format_duration(policy.every)},
      {"Keep", std::to_string(policy.keep)}};
  if (all.run) lines.emplace_back("Now", stage_text(all.run->stage));
  if (!all.run)
    lines.emplace_back(
        "Next", all.next.at.set() ? core::format_rfc3339(all.next.at) : "none, until a restore has finished");
  if (!all.error.empty()) lines.emplace_back("Last Failure", all.error);
  call.out(call.key_values(lines));
  if (all.locked) call.err("Another cluster has made the backups: -unlock opens them with its recovery key.");
  if (!all.has_recovery_key)
    call.err("Warning: this cluster has no recovery key, so only the cluster itself can open these backups.");
  if (!policy.command.empty() && policy.restore_command.empty())
    call.err(
        "Warning: the backup block has no restore_command, which `nomad volume restore` needs for a dump.");
}

core::Result<int> list_backups(Call& call) {
  TRY(const auto volume, BackupsOf::named(call));
  if (call.has("refresh") || call.has("unlock")) TRY(volume.refresh(call.has("unlock")));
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
  TRY(const auto run, volume.begin(kFailing, "/backups", "{}"));
  if (call.has("detach"))
    return call.out("The backup of volume " + core::quoted(volume.name()) + " has begun"), 0;
  TRY(const auto outcome, volume.follow(kFailing, run, true));
  call.out("Saved backup " + call.id(outcome.backup) + " of volume " + core::quoted(volume.name()));
  return 0;
}

// A word is a backup if the volume has one that begins so, and a node otherwise.
core::Result<std::string> restore_request(const Call& call, const ShownBackups& all) {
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
  core::json::Writer body;
  core::JsonMembers(body).add("BackupID", backup == "latest" ? "" : backup).add("Node", node);
  return body.take();
}

core::Result<int> restore_backup(Call& call) {
  constexpr std::string_view kFailing = "Error restoring the volume";
  TRY(const auto volume, BackupsOf::named(call));
  if (call.has("cancel")) return cancel_run(call, volume);
  TRY(auto all, volume.read());
  if (all.locked || all.backups.empty()) {
    TRY(volume.refresh(true));
    TRY(all, volume.read());
  }
  TRY(auto body, restore_request(call, all));
  TRY(const auto run, volume.begin(kFailing, "/restore", std::move(body)));
  if (call.has("detach"))
    return call.out("The restore of volume " + core::quoted(volume.name()) + " has begun"), 0;
  TRY(const auto outcome, volume.follow(kFailing, run, true));
  call.out("Restored backup " + call.id(outcome.backup) + " of volume " + core::quoted(volume.name()));
  if (!outcome.replaced.empty())
    call.say("The data that it had before is in " + outcome.replaced + " until you remove it.");
  return 0;
}

core::Result<std::string> sealed_password_in(const Call& call, const std::string& repository) {
  if (!repository.starts_with("s3:")) return read_file(repository + "/" + core::model::kRecoveryKeyFile);
  const auto place =
      core::client::backups::place_at_endpoint(repository, call.context.env("AWS_ENDPOINT_URL"));
  if (!place.ok()) return core::within(repository, place.error());
  const auto region = core::client::backups::signing_region(*place, call.context.env("AWS_REGION"));
  const net::http::S3Access access{
      {region, call.context.env("AWS_ACCESS_KEY_ID"), call.context.env("AWS_SECRET_ACCESS_KEY")},
      call.context.env("AWS_SESSION_TOKEN")};
  const auto url = core::client::backups::bucket_url(*place, region) + "/" + core::model::kRecoveryKeyFile;
  TRY(auto sealed, net::http::get_s3_object(url, access));
  if (!sealed) return core::Error{core::Errc::not_found, url + " does not exist"};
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
  return {{{"volume backup",
            "Backs up a host volume now",
            {"volume"},
            {kDetach, kCancel, kVerbose},
            "Makes a backup as the volume's `backup` block says, beside those of its schedule."},
           back_up},
          {{"volume backups",
            "Lists the backups of a host volume",
            {"volume"},
            {flag("refresh", "Have the volume's node read the repository first."),
             flag("unlock", "The same, and open the backups of a lost cluster with its recovery key."),
             kVerbose, kJson, kTemplate}},
           list_backups},
          {{"volume restore",
            "Restores a backup of a host volume",
            {"volume", "[backup]", "[node]"},
            {option("backup", "id", "The backup; by default the newest."),
             option("node", "node", "The node that gets the volume; by default the one that has it."),
             kDetach, kCancel, kVerbose},
            "Fetches the whole backup first. Files then take the place of the volume's, while its jobs are "
            "stopped; "
            "the replaced files stay on the node. A dump is fed to restore_command in the running task. The "
            "backups of "
            "a lost cluster need its recovery key, from NOMAD_RECOVERY_KEY or the terminal."},
           restore_backup},
          {std::move(password), print_backup_password}};
}

}  // namespace cli
