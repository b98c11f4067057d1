// SPDX-License-Identifier: MPL-2.0
#include "core/server/volume_backups/schedule.h"

#include <algorithm>

#include "core/base/limits/volume_backups.h"
#include "core/model/log/event_backups.h"
#include "core/model/stored_record.h"
#include "core/server/volume_backups/step.h"

namespace core::server {
namespace {

using model::BackupStage;
using model::MadeVolumeState;

constexpr Duration kBackupAskAgain = 2s, kRunLookEvery = 1s, kStopLookEvery = 200ms;
// The wall clock may jump while a backup is not due.
constexpr Duration kIdleLookEvery = 5min;
constexpr std::size_t kVolumesPerStep = 100;

// The policy of a volume that a job has created follows that job, unless an operator has set one.
std::optional<model::BackupPolicy> wanted_policy(const model::MadeVolume& volume,
                                                 const model::StateView& view) {
  const auto job = volume.created_by.empty() ? nullptr : view.job({volume.ns, volume.created_by});
  if (!job || (volume.backup && volume.backup->by_operator)) return volume.backup;
  auto wanted = volume.backup;
  for (const auto& group : job->groups)
    for (const auto& [label, request] : group.volumes) {
      if (!model::creates_volume(request, volume.name)) continue;
      wanted = request.create->backup;
      if (wanted) return wanted;
    }
  return wanted;
}

std::string repository_of(const model::VolumeBackups& backups) {
  return backups.policy.to + "\n" + model::repository_name(backups.ns, backups.name);
}

}  // namespace

void BackupSchedule::rebuild(const model::StateView& view, Instant now) {
  *this = BackupSchedule();
  for (const auto kind : {model::RecordKind::volume_backups, model::RecordKind::host_volume})
    view.each_record(kind, [&](const model::RecordPtr& record) { note(*record, false, now); });
}

void BackupSchedule::note(const model::Record& record, bool removed, Instant now) {
  const auto& name = record.name;
  if (record.kind == model::RecordKind::volume_backups) {
    const auto* backups = model::contents_of<model::VolumeBackups>(record);
    running_.erase(name);
    if (!removed && backups != nullptr && backups->run)
      running_[name] = {backups->run->node, repository_of(*backups)};
    removed ? void(known_.erase(name)) : void(known_.insert(name));
    due_.set(name, now);
  } else if (const auto* volume = model::contents_of<model::MadeVolume>(record)) {
    if (const model::JobKey job{volume->ns, volume->created_by}; !job.id.empty()) {
      removed ? void(created_[job].erase(name)) : void(created_[job].insert(name));
      if (created_[job].empty()) created_.erase(job);
    }
    if (volume->backup || !volume->created_by.empty() || known_.contains(name)) due_.set(name, now);
  } else if (key(record) == model::kRecoveryRecord) {
    for (const auto& one : known_) due_.set(one, now);
  }
}

void BackupSchedule::on_change(const model::Change& change, Instant now) {
  if (const auto* changed = change.fact.get_if<model::RecordChanged>()) note(*changed->record, false, now);
  if (const auto* gone = change.fact.get_if<model::RecordRemoved>()) note(*gone->record, true, now);
  const auto* job = change.fact.get_if<model::JobChanged>();
  if (job == nullptr || job->job->job_modify_index != job->job->modify_index) return;
  if (const auto volumes = created_.find(key(*job->job)); volumes != created_.end())
    for (const auto& name : volumes->second) due_.set(name, now);
}

std::vector<model::VolumeBackupsChanged> BackupSchedule::advance(Setting& s, Instant now) {
  std::vector<model::VolumeBackupsChanged> out;
  std::size_t looked = 0;
  for (const auto& name : due_.take_due(now)) {
    auto next = ++looked > kVolumesPerStep ? Next{.wait = kStopLookEvery} : look_at(name, s);
    if (next.event) out.push_back(std::move(*next.event));
    if (next.event || next.wait) due_.set(name, now + next.wait.value_or(kBackupAskAgain));
  }
  return out;
}

BackupSchedule::Next BackupSchedule::look_at(const std::string& name, Setting& s) {
  const auto slash = name.rfind('/');
  const auto volume_record = s.view.record({model::RecordKind::host_volume, name});
  const auto stored = s.view.record({model::RecordKind::volume_backups, name});
  model::VolumeBackupsChanged plain{.ns = name.substr(0, slash),
                                    .id = name.substr(slash + 1),
                                    .backups_index = stored ? stored->modify_index : Index{},
                                    .volume_index = volume_record ? volume_record->modify_index : Index{}};
  const auto* backups = stored ? model::contents_of<model::VolumeBackups>(*stored) : nullptr;
  if (backups == nullptr || !backups->run) running_.erase(name);
  if (const auto* volume = volume_record ? model::contents_of<model::MadeVolume>(*volume_record) : nullptr;
      volume != nullptr && volume->state == MadeVolumeState::ready)
    if (auto wanted = wanted_policy(*volume, s.view); wanted != volume->backup) {
      plain.volume.emplace(*volume).backup = std::move(wanted);
      if (backups != nullptr) plain.backups = *backups;
      return {std::move(plain)};
    }
  auto step = BackupStep::of(s, plain.ns, plain.id);
  if (!step.ok()) return stored ? Next{std::move(plain)} : Next{};
  if (step->backups().run) return watch_run(std::move(*step), s);
  if (backups == nullptr || backups->policy != step->backups().policy) return {std::move(*step).take()};
  return begin_due(name, std::move(*step), s);
}

BackupSchedule::Next BackupSchedule::begin_due(const std::string& name, BackupStep step, Setting& s) {
  const auto& volume = step.volume();
  const auto& backups = step.backups();
  if (volume.state != MadeVolumeState::ready || !volume.move.empty()) return {};
  const auto at = backups.listed ? next_backup_at(backups, recovery_key_of(s.view), s.now) : s.now;
  if (!at) return {};
  if (*at > s.now) return {.wait = std::min(*at - s.now, kIdleLookEvery)};
  const auto unfit = unfit_for_backups(s.view, volume.node);
  Running wanted{volume.node, repository_of(backups)};
  std::size_t on_node = 0;
  for (const auto& [other, running] : running_) {
    if (running.repository == wanted.repository)
      return {.wait = kBackupAskAgain};  // restic's locks exclude it
    if (running.node == wanted.node) ++on_node;
  }
  if (unfit.empty() && on_node >= limits::kVolumeBackupsPerNodeMax) return {.wait = kBackupAskAgain};
  step.begin(make_uuid(s.rng), backups.listed ? BackupStage::saving : BackupStage::listing, volume.node,
             true);
  if (unfit.empty())
    running_[name] = std::move(wanted);
  else
    step.end(unfit);
  return {std::move(step).take()};
}

// Once files are being switched in the volume's own directory, only its node can say what is there.
BackupSchedule::Next BackupSchedule::watch_run(BackupStep step, Setting& s) {
  const auto& run = step.run();
  const auto stage = run.stage;
  const auto unfit = unfit_for_backups(s.view, run.node);
  const bool late = s.now - run.started.at > limits::kVolumeBackupTimeMax;
  if (const auto why = why_run_is_over(step, s.view); !why.empty()) {
    step.drop(why);
  } else if (stage == BackupStage::switching && !run.elsewhere() && s.view.node(run.node)) {
    return {.wait = kRunLookEvery};
  } else if (!unfit.empty() || late) {
    step.end(late ? "it took longer than " + format_duration(limits::kVolumeBackupTimeMax) : unfit);
  } else if (stage == BackupStage::stopping) {
    const auto old = s.view.node(run.from);
    const bool gone = run.elsewhere() && (!old || old->away());
    if (step.stop_users()) return {std::move(step).take()};  // its plan was checked before the hold
    if (!gone && !step.users().empty()) return {.wait = kStopLookEvery};
    step.begin_switch();
  } else if (stage == BackupStage::placing && step.volume().state != MadeVolumeState::pending) {
    step.volume().state == MadeVolumeState::ready
        ? step.placed()
        : step.end("the node cannot offer it: " + step.volume().failure);
  } else {
    return {.wait = kRunLookEvery};
  }
  return {std::move(step).take()};
}

}  // namespace core::server
