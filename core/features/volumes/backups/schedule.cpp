// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/backups/schedule.h"

#include <algorithm>

#include "core/base/limits/volume_backups.h"
#include "core/features/volumes/backups/step.h"
#include "core/model/log/event_backups.h"
#include "core/model/settings/trial.h"
#include "core/model/stored_record.h"
#include "core/model/volume/volume_history.h"

namespace core::server {
namespace {

using model::BackupStage;
using model::DynamicHostVolumeState;

constexpr Duration kBackupSlotRetryDelay = 2s, kNextSlice = 200ms;
// The longest wait for a backup that is not due yet, since the wall clock may jump meanwhile.
constexpr Duration kIdleCheckInterval = 5min;
constexpr std::size_t kVolumesPerStep = 100;

// The policy of a volume that a job has created follows that job, unless an operator has set one.
model::DynamicHostVolume following_its_job(model::DynamicHostVolume volume, const model::StateView& view) {
  if (volume.created_by.empty()) return volume;
  auto job = view.job({volume.ns, volume.created_by});
  if (!job || job->ends())
    view.each<model::VolumeHistory>([&](const model::VolumeHistory& history) {
      const auto user = history.has(volume.id) ? view.job({history.ns, history.job}) : nullptr;
      if (user && model::creation_of(*user, volume.name) != nullptr && model::passes_to(volume, *user, view))
        job = user;
    });
  const auto* creation = job ? model::creation_of(*job, volume.name) : nullptr;
  if (creation == nullptr) return volume;
  volume.created_by = job->id;
  if (!volume.backup || !volume.backup->by_operator) volume.backup = creation->backup;
  volume.standby = creation->standby;
  volume.snapshots = creation->snapshots;
  return volume;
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
    look_by(name, now);
  } else if (const auto* volume = model::contents_of<model::DynamicHostVolume>(record)) {
    if (const model::JobKey job{volume->ns, volume->created_by}; !job.id.empty()) {
      removed ? void(created_[job].erase(name)) : void(created_[job].insert(name));
      if (created_[job].empty()) created_.erase(job);
    }
    if (volume->backup || !volume->created_by.empty() || known_.contains(name)) look_by(name, now);
  } else if (const auto* history = model::contents_of<model::VolumeHistory>(record)) {
    for (const auto& id : history->volumes) look_by(history->ns + "/" + id, now);
  } else if (key(record) == model::kRecoveryRecord) {
    for (const auto& one : known_) look_by(one, now);
  }
}

void BackupSchedule::on_change(const model::Change& change, Instant now) {
  if (const auto* changed = change.fact.get_if<model::RecordChanged>()) note(*changed->record, false, now);
  if (const auto* gone = change.fact.get_if<model::RecordRemoved>()) note(*gone->record, true, now);
  const auto* job = change.fact.get_if<model::JobChanged>();
  const auto* purged = change.fact.get_if<model::JobRemoved>();
  if (purged == nullptr && (job == nullptr || job->job->job_modify_index != job->job->modify_index)) return;
  if (const auto volumes = created_.find(purged != nullptr ? purged->job : key(*job->job));
      volumes != created_.end())
    for (const auto& name : volumes->second) look_by(name, now);
}

std::vector<model::Event> BackupSchedule::advance(Setting& s, Instant now) {
  std::vector<model::Event> out;
  std::size_t looked = 0;
  for (const auto& volume : agenda.take_due(now)) {
    auto next = ++looked > kVolumesPerStep ? Next{.wait = kNextSlice} : look_at(volume.name, s);
    if (next.event) {
      out.emplace_back(std::move(*next.event));
      agenda.await_outcome(volume);
    }
    if (next.wait) agenda.look_by(volume, now + *next.wait);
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
  if (const auto* volume =
          volume_record ? model::contents_of<model::DynamicHostVolume>(*volume_record) : nullptr;
      volume != nullptr && volume->state == DynamicHostVolumeState::ready)
    if (auto wanted = following_its_job(*volume, s.view);
        wanted.backup != volume->backup || wanted.standby != volume->standby ||
        wanted.snapshots != volume->snapshots || wanted.created_by != volume->created_by) {
      if (backups != nullptr) plain.backups = *backups;
      if (backups != nullptr && !wanted.backup) plain.backups->ended = true;
      plain.volume = std::move(wanted);
      return {std::move(plain)};
    }
  auto step = BackupStep::of(s, plain.ns, plain.id);
  if (!step.ok()) return stored ? Next{std::move(plain)} : Next{};
  if (step->backups().run) return {};
  if (backups == nullptr || backups->policy != step->backups().policy ||
      backups->ended != step->backups().ended)
    return {std::move(*step).take()};
  return begin_due(name, std::move(*step), s);
}

BackupSchedule::Next BackupSchedule::begin_due(const std::string& name, BackupStep step, Setting& s) {
  const auto& volume = step.volume();
  const auto& backups = step.backups();
  if (volume.state != DynamicHostVolumeState::ready || !volume.move.empty() ||
      volume.hold == model::VolumeHold::fork)
    return {};
  auto at = backups.listed ? next_backup_at(backups, recovery_key_of(s.view), s.now) : s.now;
  if (!at || (backups.listed && model::is_trial(s.view))) return {};
  // A local repository may have stayed on the volume's previous node, so a run is due at once.
  if (backups.policy.to.starts_with('/') && !backups.seen_on.empty() && backups.seen_on != volume.node &&
      backups.error.empty())
    at = s.now;
  if (*at > s.now) return {.wait = std::min(*at - s.now, kIdleCheckInterval)};
  const auto unfit = unfit_for_backups(s.view, volume.node);
  Running wanted{volume.node, repository_of(backups)};
  std::size_t on_node = 0;
  for (const auto& [other, running] : running_) {
    if (running.repository == wanted.repository)
      return {.wait = kBackupSlotRetryDelay};  // restic's locks exclude it
    if (running.node == wanted.node) ++on_node;
  }
  if (unfit.empty() && on_node >= limits::kVolumeBackupsPerNodeMax) return {.wait = kBackupSlotRetryDelay};
  step.begin(make_uuid(s.rng), backups.listed ? BackupStage::saving : BackupStage::listing, volume.node,
             true);
  if (unfit.empty())
    running_[name] = std::move(wanted);
  else
    step.end(unfit);
  return {std::move(step).take()};
}

}  // namespace core::server
