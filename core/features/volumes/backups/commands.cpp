// SPDX-License-Identifier: MPL-2.0
// The requests of users about backups, and the reports of nodes.
#include <algorithm>

#include "core/base/text/utf8.h"
#include "core/features/volumes/backups/restoring.h"
#include "core/features/volumes/model/covered_mounts.h"
#include "core/model/settings/trial.h"
#include "core/procedures/locks.h"

namespace core::server {
namespace {

using model::BackupStage;

constexpr std::size_t kReportedTextBytes = 1024;

Error backup_refused(std::string why) { return {Errc::rejected, std::move(why)}; }

// Any node of the volume's pool can read the repository. It gets the password and the keys for that.
Result<NodeId> listing_node(const std::string& typed, const model::DynamicHostVolume& volume,
                            const model::StateView& view) {
  auto out = volume.node;
  const auto may_read = [&](const model::Node& node) {
    return node.id == volume.node || (node.takes_work() && node.node_pool == volume.node_pool);
  };
  if (!typed.empty() && typed != kAnyNode) {
    TRY(const auto named, node_named(view, typed));
    if (!may_read(*named))
      return backup_refused("node " + named->name + " is not eligible, or not in the volume's node pool");
    return named->id;
  }
  if (!unfit_for_backups(view, out).empty())
    view.each_node([&](const model::NodePtr& node) {
      if (out == volume.node && may_read(*node) && unfit_for_backups(view, node->id).empty()) out = node->id;
    });
  return out;
}

Status check_may_save(BackupStep& step, const model::StateView& view) {
  const auto which = "volume " + quoted(step.volume().name);
  if (model::is_trial(view)) return backup_refused("this is a trial cluster, which only reads backups");
  if (step.backups().torn) return backup_refused(which + " has an unfinished restore");
  if (step.volume().hold == model::VolumeHold::fork) return backup_refused(which + " has copies that differ");
  return step.volume().state == model::DynamicHostVolumeState::ready
             ? ok_status()
             : backup_refused(which + " is not ready");
}

void note_read_back(std::uint32_t parts, model::VolumeBackups& all, WallTime now) {
  if (parts == 0 || ++all.parts_read < parts) return;
  all.parts_read = 0;
  all.read_back = {now};
}

// Ends the current run if the request may preempt it, and fails otherwise. A restore is preempted only by a
// cancellation, or by another restore while it is stuck.
Status preempt_run(BackupOperation operation, BackupStep& step, const Setting& s) {
  const auto& run = step.backups().run;
  if (!run)
    return operation == BackupOperation::cancel ? backup_refused("no backup or restore is under way")
                                                : ok_status();
  const bool stuck = !run->trouble.empty() || !unfit_for_backups(s.view, run->node).empty();
  const bool changes_files = run->stage == BackupStage::switching || run->stage == BackupStage::placing;
  const bool gives_way = operation == BackupOperation::cancel ? !changes_files
                         : run->restores()                    ? operation == BackupOperation::restore && stuck
                         : operation == BackupOperation::restore ? true
                                                                 : run->scheduled;
  if (!gives_way)
    return Error{Errc::in_use, "volume " + quoted(step.volume().name) + " is being " +
                                   (run->restores() ? "restored" : "backed up") + " (" +
                                   std::string(to_word(run->stage)) + ")"};
  step.drop(operation == BackupOperation::cancel ? "it was canceled" : "another request took its place");
  return ok_status();
}

bool is_snapshot_id(const std::string& id) {
  return id.size() >= 8 && id.size() <= 64 && id.find_first_not_of("0123456789abcdef") == id.npos;
}

// Truncates and filters a report. A node must not be able to inflate the state, or to inject arguments into
// restic on another node.
void sanitize_report(model::BackupReport& report) {
  for (auto* text :
       {&report.error, &report.sealed_password, &report.host_path, &report.replaced, &report.repository})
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
  step.take_listing(std::move(report));
  step.backups().recovery = step.run().recovery;
  step.backups().unfilled = step.backups().interrupted = false;
  step.backups().incomplete = step.backups().torn;  // only a user asks for a backup after a failed restore
  step.enter(BackupStage::tidying);
  if (step.run().expired.empty()) step.end("");
}

void on_stage_failed(const model::BackupReport& report, BackupStep& step) {
  auto& all = step.backups();
  all.foreign |= report.foreign;
  if (report.locked) {
    all.locked = true;
    all.sealed_password = report.sealed_password;
  }
  if (report.stage == BackupStage::feeding) return step.end_feeding(report);
  if (report.stage != BackupStage::switching) return step.end(report.error);
  if (report.touched && !step.run().elsewhere()) return void(step.run().trouble = report.error);
  all.torn = step.run().was_torn;
  step.end(report.error);
}

void on_stage_done(model::BackupReport report, BackupStep& step, const Setting& s) {
  switch (report.stage) {
    case BackupStage::listing:
      if (step.run().chooses) return choose_backup(std::move(report), step, s);
      step.take_listing(std::move(report));
      return step.end("");
    case BackupStage::saving:
      if (report.snapshots.size() != 1) return step.end("the node has reported no snapshot");
      step.run().backup = report.snapshots.front();
      note_read_back(report.parts, step.backups(), s.now);
      step.enter(BackupStage::keeping);
      return;
    case BackupStage::keeping:
      return on_kept(std::move(report), step);
    case BackupStage::fetching:
      if (step.run().extracts) {
        step.run().replaced = std::move(report.replaced);
        return step.drop("");
      }
      if (step.run().backup.kind == model::BackupKind::dump && !step.run().elsewhere())
        return step.begin_feeding();
      return void(step.stop_users());
    case BackupStage::switching:
      return step.switched(report);
    case BackupStage::feeding:
      return step.end_feeding(report);
    case BackupStage::tidying:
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
  if (command.operation == BackupOperation::forget) {
    if (!std::exchange(step.backups().ended, false))
      return backup_refused("volume " + quoted(volume.name) + " still has a `backup` block");
    return Prepared(Write{std::move(step).take(), Answer{}});
  }
  const auto earlier_run = step.backups().run ? step.run().id : "";
  TRY(preempt_run(command.operation, step, s));
  if (command.operation == BackupOperation::cancel) return Prepared(Write{std::move(step).take(), Answer{}});
  TRY(procedures::check_unlocked(s.view, {{volume.id}}, earlier_run));
  if (volume.state == model::DynamicHostVolumeState::deleting)
    return backup_refused("volume " + quoted(volume.name) + " is being deleted");
  if (command.operation == BackupOperation::restore) {
    Answer answer;
    TRY(answer.warnings, begin_restore(command, step, s));
    return Prepared(Write{std::move(step).take(), std::move(answer)});
  }
  if (command.operation == BackupOperation::extract) {
    TRY(model::validate(command.extracts));
    TRY(begin_extraction(command, step, s));
    return Prepared(Write{std::move(step).take(), Answer{}});
  }
  const bool saves = command.operation != BackupOperation::list;
  if (saves) TRY(check_may_save(step, s.view));
  TRY(const auto node, saves ? Result<NodeId>(volume.node) : listing_node(command.node, volume, s.view));
  if (const auto why = unfit_for_backups(s.view, node); !why.empty()) return backup_refused(why);
  step.begin(command.run, saves ? BackupStage::saving : BackupStage::listing, node, false);
  step.run().takes_over = command.operation == BackupOperation::take_over;
  Answer answer;
  if (saves)
    for (const auto& alloc : step.users())
      if (alloc->job && answer.warnings.empty())
        answer.warnings = model::paths_left_out(*alloc->job, s.view, volume.name);
  return Prepared(Write{std::move(step).take(), std::move(answer)});
}

Result<Prepared> prepare(ReportVolumeBackup&& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  auto& report = command.report;
  auto step = BackupStep::of(s, report.ns, report.volume);
  if (!step.ok() || !step->backups().run) return Prepared(Answer{});
  const auto& run = step->run();
  if (run.id != report.run || run.stage != report.stage || !run.is_nodes_turn()) return Prepared(Answer{});
  if (run.node != node->id) return Error{Errc::denied, "this node has no work in the run"};
  sanitize_report(report);
  if (!report.error.empty() && report.error == run.trouble) return Prepared(Answer{});
  if (auto why = why_run_is_over(*step, s.view); !why.empty())
    step->drop(why);
  else if (report.error.empty())
    on_stage_done(std::move(report), *step, s);
  else
    on_stage_failed(report, *step);
  return Prepared(Write{std::move(*step).take(), Answer{}});
}

bool names_unknown_order(const ReportVolumeBackup& command, const model::StateView& view) {
  const auto& report = command.report;
  const auto* all = view.get<model::VolumeBackups>(report.ns + "/" + report.volume);
  return all == nullptr || !all->run || all->run->id != report.run || all->run->stage != report.stage;
}

}  // namespace core::server
