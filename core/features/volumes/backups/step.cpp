// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/backups/step.h"

#include <algorithm>
#include <set>

#include "core/base/limits/volume_backups.h"
#include "core/features/volumes/model/shrunken_backups.h"
#include "core/model/log/event_backups.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/epochs.h"
#include "core/model/settings/trial.h"
#include "core/model/stored_record.h"
#include "core/procedures/locks.h"
#include "core/procedures/procedure.h"

namespace core::server {
namespace {

using model::BackupStage;

// The first backup is delayed by up to this long, since a new volume is empty until its task has started.
constexpr Duration kFirstBackupWithin = 10min;
constexpr Duration kFirstBackupRetry = 1min;
constexpr std::uint32_t kBackupRetryDoublings = 6;
constexpr std::size_t kOutcomesShown = 8;

bool job_asks_for(const model::Job& job, const std::string& name) {
  return std::ranges::any_of(
      job.groups, [&](const model::TaskGroup& group) { return model::asks_for_volume(group, name); });
}

}  // namespace

std::string recovery_key_of(const model::StateView& view) {
  const auto record = view.record(model::kRecoveryRecord);
  const auto* recovery = record ? model::contents_of<model::RecoveryRecord>(*record) : nullptr;
  return recovery != nullptr ? recovery->public_key : std::string();
}

std::optional<WallTime> next_backup_at(const model::VolumeBackups& backups, const std::string& recovery,
                                       WallTime now) {
  if (backups.incomplete || backups.ended) return std::nullopt;
  const auto every = backups.policy.every;
  // A clock that was far ahead must not suspend the backups.
  if (std::max({backups.since.at, backups.saved.at, backups.attempted.at}) > now + every + 1min) return now;
  if (!backups.error.empty())
    return backups.attempted.at +
           std::min(every, kFirstBackupRetry * (1 << std::min(backups.failures, kBackupRetryDoublings)));
  if (!backups.saved.at.set()) return backups.since.at + std::min(every, kFirstBackupWithin);
  if (backups.recovery != recovery) return now;
  return std::max(backups.saved.at + every, backups.attempted.at + std::min(every / 2, kFirstBackupRetry));
}

// A run goes on under the policy with which it began.
std::optional<model::VolumeBackups> backups_of(const model::StateView& view,
                                               const model::DynamicHostVolume& volume, WallTime now) {
  const auto record = view.record(model::volume_backups_key(volume.ns, volume.id));
  const auto* stored = record ? model::contents_of<model::VolumeBackups>(*record) : nullptr;
  const auto epoch = model::Epochs::of(view).current();
  if (stored != nullptr &&
      (stored->run || (stored->policy == volume.backup && stored->epoch == epoch && !stored->ended) ||
       ((stored->torn || stored->ended) && !volume.backup)))
    return *stored;
  if (!volume.backup) return std::nullopt;
  model::VolumeBackups out{.ns = volume.ns, .volume = volume.id, .name = volume.name, .since = {now}};
  if (stored != nullptr && stored->policy.to == volume.backup->to) out = *stored;
  if (stored != nullptr) {
    out.incomplete = stored->incomplete;
    out.torn = stored->torn;
    out.unfilled = stored->unfilled;
    out.interrupted |= stored->epoch != epoch;
    out.outcomes = stored->outcomes;
  }
  out.policy = *volume.backup;
  out.listed = out.ended = false;
  out.epoch = epoch;
  out.failures = std::min<std::uint32_t>(out.failures, 1);
  return out;
}

std::string unfit_for_backups(const model::StateView& view, const NodeId& id) {
  const auto node = view.node(id);
  if (!node) return "node " + id.text + " is no longer in the cluster";
  if (node->away()) return "node " + node->name + " is down";
  return {};
}

// A move deletes its source, so a snapshot counts only if no move had begun when the node reported it.
std::string why_run_is_over(BackupStep& step, const model::StateView& view) {
  const auto& run = step.run();
  const auto& volume = step.volume();
  if (run.epoch != model::Epochs::of(view).current()) return "the cluster's state was restored meanwhile";
  if (run.stage != BackupStage::saving && run.stage != BackupStage::fetching && !run.chooses) return {};
  if (!volume.move.empty() || volume.node != run.from) return "a move of the volume has begun";
  if (volume.origin && !run.restores()) return "the volume gets other data";
  if (const auto free =
          run.elsewhere() ? procedures::check_unlocked(view, {{volume.id, run.node}}, run.id) : ok_status();
      !free.ok())
    return free.error().detail;
  return volume.state == model::DynamicHostVolumeState::deleting ? "the volume is being deleted" : "";
}

void stop_volume_users(const model::DynamicHostVolume& volume, model::VolumeBackupsChanged& event,
                       Setting& s) {
  std::set<model::JobKey> jobs;
  for (const auto& alloc : model::volume_users(s.view, volume)) {
    if (alloc->terminal() || alloc->desired_transition.migrate.value_or(false)) continue;
    event.stop.push_back(alloc->id);
    if (jobs.insert(alloc->job_key()).second)
      event.evals.push_back(make_eval(*alloc->job, model::trigger::kAllocStop, s));
  }
}

Status check_name_is_free_on(const model::Node& node, const model::DynamicHostVolume& volume,
                             const model::StateView& view) {
  const auto offered = node.host_volumes.find(volume.name);
  bool taken = offered != node.host_volumes.end() && offered->second.id.empty();
  view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& other) {
    taken = taken || (other.node == node.id && other.name == volume.name && other.id != volume.id);
  });
  if (!taken) return ok_status();
  return Error{Errc::rejected,
               "node " + node.name + " has a host volume " + quoted(volume.name) + " already"};
}

Result<BackupStep> BackupStep::of(Setting& s, const std::string& ns, const std::string& id) {
  const auto volume = s.view.record(model::dynamic_host_volume_key(ns, id));
  if (!volume) return Error{Errc::not_found, "no such volume: " + id};
  BackupStep step(s, model::volume_or_failed<model::DynamicHostVolume>(*volume));
  const auto stored = s.view.record(model::volume_backups_key(ns, id));
  step.event_ = {.ns = ns,
                 .id = id,
                 .backups_index = stored ? stored->modify_index : Index{},
                 .volume_index = volume->modify_index,
                 .backups = backups_of(s.view, step.volume_, s.now)};
  if (!step.event_.backups)
    return Error{Errc::rejected, "volume " + quoted(step.volume_.name) + " has no `backup` block"};
  auto& all = step.backups();
  all.nodes = all.run ? std::vector{all.run->node, all.run->from} : std::vector<NodeId>();
  return step;
}

model::DynamicHostVolume& BackupStep::change_volume() {
  return event_.volume ? *event_.volume : event_.volume.emplace(volume_);
}

void BackupStep::begin(std::string id, BackupStage stage, const NodeId& node, bool scheduled) {
  ASSERT(!backups().run);
  backups().nodes.push_back(node);
  backups().run = model::BackupRun{.id = std::move(id),
                                   .stage = stage,
                                   .scheduled = scheduled,
                                   .node = node,
                                   .from = volume_.node,
                                   .started = {s_->now},
                                   .epoch = model::Epochs::of(s_->view).current(),
                                   .recovery = recovery_key_of(s_->view),
                                   .was_torn = backups().torn,
                                   .changed = {s_->now}};
}

void BackupStep::enter(BackupStage stage) {
  const auto kind = run().restores() ? procedures::Kind::restore : procedures::Kind::backup;
  ASSERT(procedures::may_follow(kind, to_word(run().stage), to_word(stage)));
  if (std::exchange(run().stage, stage) != stage) run().changed = {s_->now};
}

bool BackupStep::stop_users() {
  enter(BackupStage::stopping);
  if (volume_.hold != model::VolumeHold::restore) change_volume().hold = model::VolumeHold::restore;
  stop_volume_users(volume_, event_, *s_);
  return !event_.stop.empty();
}

void BackupStep::begin_switch() {
  ASSERT(volume_.is_held());
  enter(BackupStage::switching);
  run().generation = volume_.generation.successor(run().id, run().epoch);
  const auto old = s_->view.node(run().from);
  event_.unused = !run().elsewhere() || (old && !old->away());
  if (!run().elsewhere()) backups().torn = true;
}

std::string BackupStep::where(const NodeId& id, const std::string& path) const {
  const auto node = s_->view.node(id);
  return path.empty() ? path : (node ? node->name : id.text) + ":" + path;
}

void BackupStep::switched(const model::BackupReport& report) {
  backups().torn = false;
  backups().incomplete = true;
  auto& volume = change_volume();
  volume = model::restored_volume(std::move(volume), run());
  volume.filled = true;
  backups().unfilled = run().backup.kind == model::BackupKind::dump;
  if (!run().elsewhere()) {
    run().replaced = where(run().node, report.replaced);
    return end("");
  }
  // A trial cluster does not report the old directory as replaced, since the real cluster still uses it.
  if (run().node != run().from && !model::is_trial(s_->view))
    run().replaced = where(run().from, volume_.host_path);
  if (!report.replaced.empty())
    run().replaced += (run().replaced.empty() ? "" : " and ") + where(run().node, report.replaced);
  enter(BackupStage::placing);
  volume.host_path = report.host_path;
  if (const auto node = s_->view.node(run().node)) volume.node_pool = node->node_pool;
}

void BackupStep::placed() {
  if (run().backup.kind == model::BackupKind::files) return end("");
  release();
  begin_feeding();
}

void BackupStep::begin_feeding() {
  enter(BackupStage::feeding);
  run().was_complete = !backups().incomplete && model::cluster_level(s_->view) >= kLevel7;
  backups().incomplete = true;
}

void BackupStep::end_feeding(const model::BackupReport& report) {
  if (!report.replaced.empty()) run().replaced = where(run().node, report.replaced);
  if (!report.touched && run().was_complete) backups().incomplete = false;
  end(report.error);
}

// Lifts the restore's hold on the volume, and creates evaluations for the jobs that ask for it. Nothing else
// would reschedule them.
void BackupStep::release() {
  if (backups().torn || (event_.volume ? event_.volume->hold : volume_.hold) != model::VolumeHold::restore)
    return;
  change_volume().hold = model::VolumeHold::none;
  s_->view.each_job([&](const model::JobPtr& job) {
    if (job->ns == volume_.ns && !job->stop && !job->starts_others() && job_asks_for(*job, volume_.name) &&
        !(job->ends() && job->status == model::JobStatus::dead))
      event_.evals.push_back(make_eval(*job, model::trigger::kNodeUpdate, *s_));
  });
}

bool BackupStep::misses_newest(const std::vector<model::VolumeBackup>& snapshots) {
  const auto& all = backups();
  if (all.backups.empty() || !all.policy.to.starts_with('/') ||
      run().node == (all.seen_on.empty() ? volume_.node : all.seen_on))
    return false;
  return std::ranges::none_of(
      snapshots, [&](const auto& one) { return one.complete && one.time.at >= all.backups.front().time.at; });
}

// Volumes with the same namespace and name share a repository. Each expires only its own snapshots, and each
// also lists the snapshots of deleted volumes. An empty backup does not count towards `keep`, and is retained
// only until the next backup. The last backup before a large drop in size is retained too, since the later
// ones may be dumps of the wrong database, or of an emptied volume.
void BackupStep::take_listing(model::BackupReport report) {
  auto& snapshots = report.snapshots;
  if (run().stage == BackupStage::listing && misses_newest(snapshots)) {  // they can be restored by their ids
    auto& known = backups().backups;
    for (auto& one : snapshots)
      if (one.complete && one.volume == volume_.id && std::ssize(known) < limits::kVolumeBackupsListedMax &&
          std::ranges::count(known, one.id, &model::VolumeBackup::id) == 0)
        known.push_back(std::move(one));
    std::ranges::stable_sort(known, [](const auto& a, const auto& b) { return a.time.at > b.time.at; });
    return void(backups().listed = true);
  }
  const bool has_data =
      std::ranges::any_of(snapshots, [](const auto& one) { return one.complete && one.bytes > 0; });
  const auto counts = [&](const model::VolumeBackup& one) { return one.bytes > 0 || !has_data; };
  backups().seen_on = run().node;
  backups().repository = report.repository;
  backups().foreign = report.foreign;
  std::ranges::stable_sort(snapshots, [](const auto& a, const auto& b) { return a.time.at > b.time.at; });
  const bool expires = run().stage == BackupStage::keeping;
  auto& shown = backups().backups;
  shown.clear();
  std::int64_t kept = counts(run().backup) ? 1 : 0;  // the one that this run has made, whatever its time
  auto largest = run().backup.bytes;                 // among the retained backups
  const auto stays = [&](const model::VolumeBackup& one) {
    if (one.run == run().id) return true;
    if (!counts(one) || (++kept > backups().policy.keep && one.bytes <= model::kShrinkFactor * largest))
      return false;
    largest = std::max(largest, one.bytes);
    return true;
  };
  for (auto& one : snapshots) {
    const bool own = one.volume == volume_.id;
    const bool surplus = own && expires && (!one.complete || !stays(one));
    if (surplus && std::ssize(run().expired) < limits::kVolumeBackupsListedMax)
      run().expired.push_back(one.id);
    if (surplus || !one.complete || std::ssize(shown) >= limits::kVolumeBackupsListedMax) continue;
    if (own || !s_->view.record(model::dynamic_host_volume_key(volume_.ns, one.volume)))
      shown.push_back(std::move(one));
  }
  const auto newest = std::ranges::find(shown, volume_.id, &model::VolumeBackup::volume);
  backups().saved = expires ? run().started : newest != shown.end() ? newest->time : Timestamp{};
  backups().listed = true;
  if (std::exchange(backups().locked, false)) {
    backups().since = {s_->now};
    backups().failures = 0;
  }
  backups().sealed_password.clear();
  if (expires) backups().failures = 0;
  if (backups().failures == 0) backups().error.clear();
}

void BackupStep::end(const std::string& error) {
  auto& all = backups();
  const auto stage = run().stage;
  if (run().restores()) {
    if (error.empty()) all.incomplete = all.unfilled = false;
    if (error.empty() && !all.saved.at.set()) all.since = {s_->now};
  } else if (stage == BackupStage::tidying) {
    all.tidy_error = error;
    all.attempted = {s_->now};
    return drop("");  // the backup is good
  } else if (!error.empty()) {
    all.error = error;
    all.attempted = {s_->now};
    all.listed = true;
    if (stage != BackupStage::listing) ++all.failures;
  }
  drop(error);
}

void BackupStep::drop(const std::string& why) {
  auto& outcomes = backups().outcomes;
  if (!run().scheduled)
    outcomes.push_back({run().id,
                        run().stage == BackupStage::tidying ? "" : why,
                        run().backup.id,
                        run().replaced,
                        run().restores(),
                        {s_->now}});
  if (outcomes.size() > kOutcomesShown) outcomes.erase(outcomes.begin());
  if (!run().restores() && !unfit_for_backups(s_->view, run().node).empty()) backups().interrupted = true;
  release();
  backups().run.reset();
}

}  // namespace core::server
