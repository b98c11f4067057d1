// SPDX-License-Identifier: MPL-2.0
#include "core/server/volume_backups/step.h"

#include <algorithm>
#include <set>

#include "core/base/limits/volume_backups.h"
#include "core/model/log/event_backups.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

using model::BackupStage;

constexpr const char* kHeldForRestore = "is being restored";
// A new volume is empty, and its task has yet to start.
constexpr Duration kFirstBackupWithin = 10min;
constexpr Duration kFirstBackupRetry = 1min;
constexpr std::uint32_t kBackupRetryDoublings = 6;
constexpr std::size_t kOutcomesShown = 8;

bool asks_for_volume(const model::Job& job, const std::string& name) {
  return std::ranges::any_of(job.groups, [&](const model::TaskGroup& group) {
    return std::ranges::any_of(group.volumes, [&](const auto& one) {
      const auto& request = one.second;
      return model::asks_for_host(request) &&
             (request.per_alloc ? name.starts_with(request.source + "[") : name == request.source);
    });
  });
}

}  // namespace

std::string recovery_key_of(const model::StateView& view) {
  const auto record = view.record(model::kRecoveryRecord);
  const auto* recovery = record ? model::contents_of<model::RecoveryRecord>(*record) : nullptr;
  return recovery != nullptr ? recovery->public_key : std::string();
}

std::optional<WallTime> next_backup_at(const model::VolumeBackups& backups, const std::string& recovery,
                                       WallTime now) {
  if (backups.incomplete) return std::nullopt;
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
std::optional<model::VolumeBackups> backups_of(const model::StateView& view, const model::MadeVolume& volume,
                                               WallTime now) {
  const auto record = view.record(model::volume_backups_key(volume.ns, volume.id));
  const auto* stored = record ? model::contents_of<model::VolumeBackups>(*record) : nullptr;
  const auto epoch = model::Epochs::of(view).current();
  if (stored != nullptr && (stored->run || (stored->policy == volume.backup && stored->epoch == epoch) ||
                            (stored->torn && !volume.backup)))
    return *stored;
  if (!volume.backup) return std::nullopt;
  model::VolumeBackups out{.ns = volume.ns, .volume = volume.id, .name = volume.name, .since = {now}};
  if (stored != nullptr && stored->policy.to == volume.backup->to) out = *stored;
  if (stored != nullptr) {
    out.incomplete = stored->incomplete;
    out.torn = stored->torn;
    out.outcomes = stored->outcomes;
  }
  out.policy = *volume.backup;
  out.listed = false;
  out.epoch = epoch;
  out.failures = std::min<std::uint32_t>(out.failures, 1);
  return out;
}

std::string unfit_for_backups(const model::StateView& view, const NodeId& id) {
  const auto node = view.node(id);
  if (!node) return "node " + id.text + " is no longer in the cluster";
  if (node->away()) return "node " + node->name + " is down";
  if (model::node_level(*node) < kLevel4)
    return "node " + node->name + " needs release " + release_of(kLevel4) + " for backups";
  return {};
}

// A move deletes its source, so a snapshot counts only if no move had begun when the node reported it.
std::string why_run_is_over(BackupStep& step, const model::StateView& view) {
  const auto& run = step.run();
  const auto& volume = step.volume();
  if (run.epoch != model::Epochs::of(view).current()) return "the cluster's state was restored meanwhile";
  if (run.stage != BackupStage::saving && run.stage != BackupStage::fetching) return {};
  if (!volume.move.empty() || volume.node != run.from) return "a move of the volume has begun";
  if (run.elsewhere() && model::is_discarding(view, run.node, volume))
    return "a move is deleting its copy of the volume on that node";
  return volume.state == model::MadeVolumeState::deleting ? "the volume is being deleted" : "";
}

Result<BackupStep> BackupStep::of(Setting& s, const std::string& ns, const std::string& id) {
  const auto volume = s.view.record(model::made_volume_key(ns, id));
  if (!volume) return Error{Errc::not_found, "no such volume: " + id};
  BackupStep step(s, model::volume_or_failed<model::MadeVolume>(*volume));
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

std::vector<model::AllocPtr> BackupStep::users() const {
  auto allocs = s_->view.pick_on(volume_.node, model::holds_room);
  std::erase_if(allocs, [&](const model::AllocPtr& alloc) {
    return alloc->ns != volume_.ns || model::host_volume_request(*alloc, volume_.name) == nullptr;
  });
  return allocs;
}

model::MadeVolume& BackupStep::change_volume() {
  return event_.volume ? *event_.volume : event_.volume.emplace(volume_);
}

void BackupStep::begin(std::string id, BackupStage stage, const NodeId& node, bool scheduled) {
  backups().nodes.push_back(node);
  backups().run = model::BackupRun{.id = std::move(id),
                                   .stage = stage,
                                   .scheduled = scheduled,
                                   .node = node,
                                   .from = volume_.node,
                                   .started = {s_->now},
                                   .epoch = model::Epochs::of(s_->view).current(),
                                   .recovery = recovery_key_of(s_->view),
                                   .was_torn = backups().torn};
}

bool BackupStep::stop_users() {
  run().stage = BackupStage::stopping;
  if (volume_.hold != kHeldForRestore) change_volume().hold = kHeldForRestore;
  std::set<model::JobKey> jobs;
  for (const auto& alloc : users()) {
    if (alloc->terminal() || alloc->desired_transition.migrate.value_or(false)) continue;
    event_.stop.push_back(alloc->id);
    if (jobs.insert(alloc->job_key()).second)
      event_.evals.push_back(make_eval(*alloc->job, model::trigger::kAllocStop, *s_));
  }
  return !event_.stop.empty();
}

void BackupStep::begin_switch() {
  run().stage = BackupStage::switching;
  const auto old = s_->view.node(run().from);
  event_.unused = !run().elsewhere() || (old && !old->away());
  if (!run().elsewhere()) backups().torn = true;
}

void BackupStep::switched(const model::BackupReport& report) {
  const auto where = [&](const NodeId& id, const std::string& path) {
    const auto node = s_->view.node(id);
    return path.empty() ? path : (node ? node->name : id.text) + ":" + path;
  };
  backups().torn = false;
  backups().incomplete = true;
  auto& volume = change_volume();
  volume.filled = true;
  if (!run().elsewhere()) {
    run().replaced = where(run().node, report.replaced);
    return end("");
  }
  run().replaced = where(run().from, volume_.host_path);
  if (!report.replaced.empty()) run().replaced += " and " + where(run().node, report.replaced);
  run().stage = BackupStage::placing;
  volume = model::restored_elsewhere(std::move(volume), run().node);
  volume.host_path = report.host_path;
  if (const auto node = s_->view.node(run().node)) volume.node_pool = node->node_pool;
}

void BackupStep::placed() {
  if (run().backup.kind == model::BackupKind::files) return end("");
  release();
  begin_feeding();
}

void BackupStep::begin_feeding() {
  run().stage = BackupStage::feeding;
  backups().incomplete = true;
}

// Nothing else wakes the jobs that have waited for the volume.
void BackupStep::release() {
  if (backups().torn || (event_.volume ? event_.volume->hold : volume_.hold) != kHeldForRestore) return;
  change_volume().hold.clear();
  s_->view.each_job([&](const model::JobPtr& job) {
    if (job->ns == volume_.ns && !job->stop && !job->starts_others() && asks_for_volume(*job, volume_.name) &&
        !(job->ends() && job->status == model::JobStatus::dead))
      event_.evals.push_back(make_eval(*job, model::trigger::kNodeUpdate, *s_));
  });
}

// Twins share a repository. Each looks after its own snapshots, and all show those of volumes that are gone.
void BackupStep::take_listing(std::vector<model::VolumeBackup> snapshots) {
  std::ranges::stable_sort(snapshots, [](const auto& a, const auto& b) { return a.time.at > b.time.at; });
  const bool expires = run().stage == BackupStage::keeping;
  auto& shown = backups().backups;
  shown.clear();
  std::int64_t kept = 1;  // the one that this run has made, whatever its time
  for (auto& one : snapshots) {
    const bool own = one.volume == volume_.id;
    const bool surplus =
        own && expires && (!one.complete || (one.run != run().id && ++kept > backups().policy.keep));
    if (surplus && std::ssize(run().expired) < limits::kVolumeBackupsListedMax)
      run().expired.push_back(one.id);
    if (surplus || !one.complete || std::ssize(shown) >= limits::kVolumeBackupsListedMax) continue;
    if (own || !s_->view.record(model::made_volume_key(volume_.ns, one.volume)))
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
    if (error.empty()) all.incomplete = false;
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
    outcomes.push_back(
        {run().id, run().stage == BackupStage::tidying ? "" : why, run().backup.id, run().replaced});
  if (outcomes.size() > kOutcomesShown) outcomes.erase(outcomes.begin());
  release();
  backups().run.reset();
}

}  // namespace core::server
