// SPDX-License-Identifier: MPL-2.0
// The requests of users about backups, and the reports of nodes.
#include <algorithm>

#include "core/base/text/utf8.h"
#include "core/server/volume_backups/step.h"

namespace core::server {
namespace {

using model::BackupStage;

constexpr std::size_t kReportedTextBytes = 1024;

Error backup_refused(std::string why) { return {Errc::rejected, std::move(why)}; }

Result<model::VolumeBackup> backup_named(const model::VolumeBackups& all, const std::string& typed) {
  if (all.locked)
    return backup_refused("another cluster has made the backups of volume " + quoted(all.name) +
                          ": give its recovery key to `nomad volume restore`");
  const auto matches = [&](const model::VolumeBackup& one) { return one.id.starts_with(typed); };
  const auto found = std::ranges::find_if(all.backups, matches);
  if (found == all.backups.end())
    return Error{Errc::not_found, "volume " + quoted(all.name) + " has no backup" +
                                      (typed.empty() ? "" : " " + quoted(typed)) +
                                      (all.error.empty() ? "" : ": " + all.error)};
  if (!typed.empty() && std::ranges::count_if(all.backups, matches) > 1)
    return invalid(quoted(typed) + " is the beginning of several backups");
  return *found;
}

Result<model::NodePtr> restore_target(const model::StateView& view, const std::string& typed) {
  std::vector<model::NodePtr> found;
  view.each_node([&](const model::NodePtr& node) {
    if (node->name == typed || node->id.text.starts_with(typed)) found.push_back(node);
  });
  const auto keep_if = [&](auto is) {
    if (std::ranges::any_of(found, is)) std::erase_if(found, std::not_fn(is));
  };
  keep_if([&](const model::NodePtr& node) { return node->name == typed; });
  keep_if([](const model::NodePtr& node) { return !node->away(); });
  if (found.empty()) return Error{Errc::not_found, "there is no node " + quoted(typed)};
  if (found.size() > 1) return invalid(quoted(typed) + " names several nodes");
  return found.front();
}

// Why the volume cannot become one of the node.
Status check_new_home(const model::MadeVolume& volume, const model::Node& node,
                      const model::StateView& view) {
  if (!node.takes_work()) return backup_refused("node " + node.name + " is not eligible");
  if (!node.attributes.find("plugins.host_volume.mkdir.version"))
    return backup_refused("node " + node.name + " creates no host volumes");
  if (model::is_discarding(view, node.id, volume))
    return backup_refused("node " + node.name + " is still deleting the copy of " + quoted(volume.name) +
                          " that a move has left there; try again when the move has ended");
  const auto offered = node.host_volumes.find(volume.name);
  bool taken = offered != node.host_volumes.end() && offered->second.id != volume.id;
  model::each_made_volume(view, [&](const model::MadeVolume& other, const auto&) {
    taken = taken || (other.node == node.id && other.name == volume.name);
  });
  return taken
             ? backup_refused("node " + node.name + " has a host volume " + quoted(volume.name) + " already")
             : ok_status();
}

Status begin_restore(const RunVolumeBackup& command, BackupStep& step, const Setting& s) {
  const auto& volume = step.volume();
  TRY(auto backup, backup_named(step.backups(), command.backup));
  auto node = volume.node;
  if (!command.node.empty()) {
    TRY(const auto target, restore_target(s.view, command.node));
    node = target->id;
    if (node != volume.node && !target->away()) TRY(check_new_home(volume, *target, s.view));
  }
  if (const auto why = unfit_for_backups(s.view, node); !why.empty())
    return backup_refused(why + (command.node.empty() ? ": name another node to restore the volume on" : ""));
  if (node == volume.node && volume.state != model::MadeVolumeState::ready)
    return backup_refused("volume " + quoted(volume.name) + " is not ready");
  if (backup.kind == model::BackupKind::dump) {
    if (step.backups().policy.restore_command.empty())
      return backup_refused("the backup is a dump, and the volume's `backup` block has no restore_command");
    if (node == volume.node && step.users().empty())
      return backup_refused("the backup is a dump, which restore_command reads in a task: run the job first");
  }
  step.begin(command.run, BackupStage::fetching, node, false);
  step.run().backup = std::move(backup);
  return ok_status();
}

// A restore gives way only to another one, and only if it is stuck.
Status make_way(BackupWish wish, BackupStep& step, const Setting& s) {
  const auto& run = step.backups().run;
  if (!run)
    return wish == BackupWish::cancel ? backup_refused("no backup or restore is under way") : ok_status();
  const bool stuck = !run->trouble.empty() || !unfit_for_backups(s.view, run->node).empty();
  const bool changes_files = run->stage == BackupStage::switching || run->stage == BackupStage::placing;
  const bool gives_way = wish == BackupWish::cancel    ? !changes_files
                         : run->restores()             ? wish == BackupWish::restore && stuck
                         : wish == BackupWish::restore ? true
                                                       : run->scheduled;
  if (!gives_way)
    return Error{Errc::in_use, "volume " + quoted(step.volume().name) + " is being " +
                                   (run->restores() ? "restored" : "backed up") + " (" +
                                   std::string(to_word(run->stage)) + ")"};
  step.drop(wish == BackupWish::cancel ? "it was canceled" : "another request took its place");
  return ok_status();
}

bool is_snapshot_id(const std::string& id) {
  return id.size() >= 8 && id.size() <= 64 && id.find_first_not_of("0123456789abcdef") == id.npos;
}

// The node is not trusted with the size of the state, nor with the arguments of another node's restic.
void restrain(model::BackupReport& report) {
  for (auto* text : {&report.error, &report.sealed_password, &report.host_path, &report.replaced})
    *text = utf8::repaired(std::string_view(*text).substr(0, kReportedTextBytes));
  std::erase_if(report.snapshots, [](const model::VolumeBackup& one) {
    return !is_snapshot_id(one.id) || !is_uuid(one.volume) || !is_uuid(one.run) || one.time.at.ns < 0 ||
           one.time.at.ns > INT64_MAX / 2;
  });
}

void on_kept(model::BackupReport report, BackupStep& step) {
  const auto made = std::ranges::find_if(report.snapshots, [&](const model::VolumeBackup& one) {
    return one.complete && one.run == step.run().id && one.volume == step.volume().id;
  });
  if (made == report.snapshots.end()) return step.end("the new backup is not in the repository");
  step.run().backup = *made;
  step.take_listing(std::move(report.snapshots));
  step.backups().recovery = step.run().recovery;
  step.backups().incomplete = step.backups().torn;  // only a user asks for a backup after a failed restore
  step.run().stage = BackupStage::tidying;
  if (step.run().expired.empty()) step.end("");
}

void on_stage_failed(const model::BackupReport& report, BackupStep& step) {
  auto& all = step.backups();
  if (report.locked) {
    all.locked = true;
    all.sealed_password = report.sealed_password;
  }
  if (report.stage != BackupStage::switching) return step.end(report.error);
  if (report.touched && !step.run().elsewhere()) return void(step.run().trouble = report.error);
  all.torn = step.run().was_torn;
  step.end(report.error);
}

void on_stage_done(model::BackupReport report, BackupStep& step) {
  switch (report.stage) {
    case BackupStage::listing:
      step.take_listing(std::move(report.snapshots));
      return step.end("");
    case BackupStage::saving:
      if (report.snapshots.size() != 1) return step.end("the node has reported no snapshot");
      step.run().backup = report.snapshots.front();
      step.run().stage = BackupStage::keeping;
      return;
    case BackupStage::keeping:
      return on_kept(std::move(report), step);
    case BackupStage::fetching:
      if (step.run().backup.kind == model::BackupKind::dump && !step.run().elsewhere())
        return step.begin_feeding();
      return void(step.stop_users());
    case BackupStage::switching:
      return step.switched(report);
    case BackupStage::tidying:
    case BackupStage::feeding:
    case BackupStage::stopping:
    case BackupStage::placing:
      return step.end("");
  }
}

}  // namespace

Result<Prepared> prepare(const RunVolumeBackup& command, Setting& s) {
  if (!is_uuid(command.run)) return invalid("the id of a run must be a UUID");
  TRY(auto step, BackupStep::of(s, command.ns, command.volume));
  const auto& volume = step.volume();
  TRY(make_way(command.wish, step, s));
  if (command.wish == BackupWish::cancel) return Prepared(Write{std::move(step).take(), Answer{}});
  if (!volume.move.empty()) return Error{Errc::in_use, "volume " + quoted(volume.name) + " is being moved"};
  if (volume.state == model::MadeVolumeState::deleting)
    return backup_refused("volume " + quoted(volume.name) + " is being deleted");
  if (command.wish == BackupWish::restore) {
    TRY(begin_restore(command, step, s));
    return Prepared(Write{std::move(step).take(), Answer{}});
  }
  if (const auto why = unfit_for_backups(s.view, volume.node); !why.empty()) return backup_refused(why);
  const bool saves = command.wish == BackupWish::backup;
  if (saves && (volume.state != model::MadeVolumeState::ready || step.backups().torn))
    return backup_refused("volume " + quoted(volume.name) +
                          (step.backups().torn ? " has an unfinished restore" : " is not ready"));
  step.begin(command.run, saves ? BackupStage::saving : BackupStage::listing, volume.node, false);
  return Prepared(Write{std::move(step).take(), Answer{}});
}

Result<Prepared> prepare(ReportVolumeBackup&& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  auto& report = command.report;
  auto step = BackupStep::of(s, report.ns, report.volume);
  if (!step.ok() || !step->backups().run) return Prepared(Answer{});
  const auto& run = step->run();
  if (run.id != report.run || run.stage != report.stage || !run.is_nodes_turn()) return Prepared(Answer{});
  if (run.node != node->id) return Error{Errc::denied, "this node has no work in the run"};
  restrain(report);
  if (!report.error.empty() && report.error == run.trouble) return Prepared(Answer{});
  if (auto why = why_run_is_over(*step, s.view); !why.empty())
    step->drop(why);
  else if (report.error.empty())
    on_stage_done(std::move(report), *step);
  else
    on_stage_failed(report, *step);
  return Prepared(Write{std::move(*step).take(), Answer{}});
}

}  // namespace core::server
