// SPDX-License-Identifier: MPL-2.0
// The steps of a backup or a restore that no node reports.
#include "core/base/limits/volume_backups.h"
#include "core/features/volumes/backups/step.h"
#include "core/features/volumes/model/copies.h"
#include "core/model/stored_record.h"

namespace core::server {

namespace {

constexpr Duration kFeedingFaultTimeout = 10s;

// True if the volume is held as a fork, or its node has reported a fault of the copy. No task starts on such
// a volume, so no dump can be loaded.
bool has_faulty_copy(const model::DynamicHostVolume& volume, const model::StateView& view) {
  if (volume.hold == model::VolumeHold::fork) return true;
  const auto* report = view.get<model::NodeCopies>(volume.node.text);
  return report != nullptr && std::ranges::any_of(report->copies, [&](const model::VolumeMark& copy) {
           return copy.volume.id == volume.id && !copy.fault.empty();
         });
}

}  // namespace

// A restore that is switching files in the volume's own directory does not time out, since only its node
// knows the state of the directory.
NextStep next_in_run(Turn& turn) {
  using model::BackupStage;
  auto& s = turn.s;
  const auto& stored = *model::contents_of<model::VolumeBackups>(turn.record);
  auto step = BackupStep::of(s, stored.ns, stored.volume);
  if (!step.ok()) return {};  // the volume is gone, and BackupSchedule removes the record
  const auto& run = *stored.run;
  const auto& volume = step->volume();
  const auto unfit = unfit_for_backups(s.view, run.node);
  const bool late = s.now - run.started.at > limits::kVolumeBackupTimeMax;
  if (const auto why = why_run_is_over(*step, s.view); !why.empty()) {
    step->drop(why);
  } else if (run.stage == BackupStage::switching && !run.elsewhere() && s.view.node(run.node)) {
    return {};
  } else if (!unfit.empty() || late) {
    step->end(late ? "it took longer than " + format_duration(limits::kVolumeBackupTimeMax) : unfit);
  } else if (run.stage == BackupStage::stopping) {
    const auto old = s.view.node(run.from);
    const bool gone = run.elsewhere() && (!old || old->away());
    // An allocation may be new here, if its plan was checked before the volume was held.
    if (step->stop_users()) return {std::move(*step).take()};
    if (!gone && !step->users().empty()) return {.awaits_allocs = true};
    step->begin_switch();
  } else if (run.stage == BackupStage::feeding && has_faulty_copy(volume, s.view) &&
             turn.lasts("missing") >= kFeedingFaultTimeout) {
    step->end("no task can get the volume; see `nomad why`");
  } else if (run.stage != BackupStage::placing) {
    return {};
  } else if (volume.state == model::DynamicHostVolumeState::pending) {
    return {.look_again = 100ms};
  } else {
    volume.state == model::DynamicHostVolumeState::ready
        ? step->placed()
        : step->end("the node cannot offer it: " + volume.failure);
  }
  return {std::move(*step).take()};
}

}  // namespace core::server
