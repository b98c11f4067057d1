// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/volume_keeper.h"

#include <algorithm>
#include <chrono>

#include "agent/client/csi/capability.h"
#include "agent/client/csi/mount_records.h"
#include "agent/client/paths/mounts_below.h"
#include "core/model/job/job.h"

namespace agent::client {

bool asks_for_volumes(const core::model::Allocation& alloc) {
  const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
  return group != nullptr && std::any_of(group->volumes.begin(), group->volumes.end(),
                                         [](const auto& volume) { return volume.second.type == "csi"; });
}

}  // namespace agent::client

namespace agent::client::csi {
namespace {

using core::Errc;
using core::Error;

// Creating a file system may take minutes. The plugin continues with it when the call is repeated.
constexpr core::Duration kMountTime = std::chrono::minutes(2), kLongestPause = std::chrono::minutes(1);
// With pauses of 2, 4, 8 ... seconds this is long enough for a restart of the plugin.
constexpr unsigned kTriesToMount = 7;

bool asks_plugin(MountStep step) {
  return step == MountStep::stage || step == MountStep::publish || step == MountStep::unpublish ||
         step == MountStep::unstage;
}

bool undoes(MountStep step) { return step >= MountStep::unpublish; }

}  // namespace

struct VolumeKeeper::Mount {
  MountSteps steps;
  core::server::ClaimedCsiVolume claimed;  // contains secrets, so it is never written to disk
  bool under_way = false;
  bool no_plugin = false;  // the last step failed because there is no healthy plugin
  unsigned failures = 0;
  std::unique_ptr<Calls> calls;
  net::uv::Timer again;

  Mount(net::uv::Loop& loop, MountSteps from, std::function<void()> on_time)
      : steps(std::move(from)), again(loop, std::move(on_time)) {}
};

VolumeKeeper::VolumeKeeper(net::uv::Loop& loop, Servers& servers, Places places, Hooks hooks,
                           core::Logger logger)
    : loop_(loop),
      servers_(servers),
      places_(std::move(places)),
      hooks_(std::move(hooks)),
      log_(std::move(logger)) {
  for (auto& record : read_records(places_, log_)) {
    const Key key{record.alloc, record.name};
    const bool there = record.mounted && is_mounted(target_of(places_, record));
    mounts_[key] =
        std::make_unique<Mount>(loop_, MountSteps(std::move(record), there), [this, key] { go_on(key); });
  }
}

VolumeKeeper::~VolumeKeeper() = default;

void VolumeKeeper::begin(const std::set<core::AllocId>& going_on) {
  std::set<core::AllocId> over;
  for (const auto& [key, _] : mounts_)
    if (!going_on.contains(key.first)) over.insert(key.first);
  for (const auto& alloc : over) unmount(alloc);
}

void VolumeKeeper::mount(const core::model::AllocPtr& alloc, net::uv::Done<MountedVolumes> done) {
  auto& waiting = waiting_[alloc->id];
  waiting = {.alloc = alloc, .names = {}, .done = std::move(done)};
  for (const auto& [name, wish] : alloc->job->group(alloc->task_group)->volumes) {
    if (wish.type != "csi") continue;
    waiting.names.insert(name);
    want({alloc->id, name}, *alloc);
  }
  loop_.defer(lifetime_.guard([this, id = alloc->id] {
    const auto found = waiting_.find(id);
    if (found == waiting_.end()) return;
    for (const auto& name : std::set<std::string>(found->second.names)) go_on({id, name});
    answer_waiting(id);
  }));
}

// If the same volume is still being unmounted, that is finished first.
void VolumeKeeper::want(const Key& key, const core::model::Allocation& alloc) {
  auto& mount = mounts_[key];
  if (mount) return;
  const auto& wish = alloc.job->group(alloc.task_group)->volumes.at(key.second);
  mount = std::make_unique<Mount>(
      loop_, MountSteps(alloc.id, key.second, alloc.ns, core::model::volume_source_of(wish, alloc.name)),
      [this, key] { go_on(key); });
}

void VolumeKeeper::give_up(const core::AllocId& alloc) {
  if (!waiting_.contains(alloc)) return;
  loop_.defer(lifetime_.guard([this, alloc] {
    if (const auto waiting = waiting_.extract(alloc)) waiting.mapped().done(MountedVolumes{});
  }));
}

void VolumeKeeper::unmount(const core::AllocId& alloc) {
  for (auto it = mounts_.lower_bound({alloc, ""}); it != mounts_.end() && it->first.first == alloc; ++it) {
    it->second->steps.give_up();
    it->second->failures = 0;
    it->second->again.disarm();
    loop_.defer(lifetime_.guard([this, key = it->first] { go_on(key); }));
  }
}

void VolumeKeeper::plugins_changed() { go_on_all(); }

// Continues all mounts, or only those with this staging key that do not pause after a failure.
void VolumeKeeper::go_on_all(std::optional<std::string> staging) {
  std::vector<Key> keys;
  for (const auto& [key, mount] : mounts_)
    if (!staging || (mount->steps.record().staging_key() == *staging && !mount->again.armed()))
      keys.push_back(key);
  for (const auto& key : keys) go_on(key);
}

std::vector<const MountSteps*> VolumeKeeper::with_same_staging(const Key& key, const Mount& mount) const {
  std::vector<const MountSteps*> out;
  for (const auto& [other, its] : mounts_)
    if (other != key && its->steps.record().staging_key() == mount.steps.record().staging_key())
      out.push_back(&its->steps);
  return out;
}

void VolumeKeeper::go_on(const Key& key) {
  const auto found = mounts_.find(key);
  if (found == mounts_.end()) return;
  auto& mount = *found->second;
  if (mount.under_way) return;
  if (mount.steps.gone()) {
    mounts_.erase(found);
    const auto waiting = waiting_.find(key.first);
    if (waiting == waiting_.end() || !waiting->second.names.contains(key.second)) return;
    want(key, *waiting->second.alloc);
    return go_on(key);
  }
  const auto others = with_same_staging(key, mount);
  const auto step = mount.steps.next(
      std::any_of(others.begin(), others.end(), [](const auto* other) { return other->uses_staging(); }));
  if (step == MountStep::none) return answer_waiting(key.first);
  if (asks_plugin(step) && busy_.contains(mount.steps.record().staging_key())) return;  // continued later
  mount.again.disarm();
  mount.under_way = true;
  carry_out(key, mount, step);
}

void VolumeKeeper::carry_out(const Key& key, Mount& mount, MountStep step) {
  switch (step) {
    case MountStep::none:
      return;
    case MountStep::note:
      return note(key, mount);
    case MountStep::claim:
      return claim(key, mount);
    case MountStep::stage:
    case MountStep::publish:
    case MountStep::unpublish:
    case MountStep::unstage:
      return call_plugin(key, mount, step);
    case MountStep::release:
      return release(key, mount);
    case MountStep::forget:
      return forget(key, mount);
  }
}

// ---- carrying out a step ---------------------------------------------------------------------------

net::uv::Done<core::Unit> VolumeKeeper::answer(const Key& key, MountStep step) {
  return lifetime_.guard([this, key, step](const core::Status& status) { done(key, step, status); });
}

void VolumeKeeper::on_disk(std::function<core::Status()> job, net::uv::Done<core::Unit> done) {
  if (!worker_)
    worker_ = std::make_unique<net::uv::Worker>(loop_, net::uv::Worker::Options{.name = "volumes"});
  const auto submitted = worker_->submit(std::move(job), done);
  if (!submitted.ok()) loop_.defer([done, submitted] { done(submitted); });
}

void VolumeKeeper::note(const Key& key, const Mount& mount) {
  on_disk([places = places_, record = mount.steps.record()] { return put_record(places, record); },
          answer(key, MountStep::note));
}

void VolumeKeeper::forget(const Key& key, const Mount& mount) {
  const bool last = with_same_staging(key, mount).empty();
  on_disk(
      [places = places_, record = mount.steps.record(), last] { return remove_record(places, record, last); },
      answer(key, MountStep::forget));
}

core::Error VolumeKeeper::no_plugin(Mount& mount) {
  mount.no_plugin = true;
  return {Errc::unavailable,
          "plugin " + core::quoted(mount.steps.record().plugin_id) + " does not answer on this node"};
}

void VolumeKeeper::claim(const Key& key, const Mount&) {
  servers_.claim(key.first, key.second,
                 lifetime_.guard([this, key](core::Result<core::server::ClaimedCsiVolume> claimed) {
                   const auto found = mounts_.find(key);
                   if (found == mounts_.end()) return;
                   if (!claimed.ok()) return done(key, MountStep::claim, claimed.error());
                   auto& mount = *found->second;
                   auto& record = mount.steps.record();
                   mount.claimed = std::move(*claimed);
                   record.ns = mount.claimed.volume.ns;
                   record.volume_id = mount.claimed.volume.id;
                   record.plugin_id = mount.claimed.volume.plugin_id;
                   record.external_id = mount.claimed.volume.external_id;
                   record.use = use_of(mount.claimed.claim);
                   record.read_only = !mount.claimed.claim.write;
                   const auto plugin = hooks_.plugin(record.plugin_id);
                   if (plugin) record.staged_first = plugin->requires_stage;
                   done(key, MountStep::claim, plugin ? core::ok_status() : no_plugin(mount));
                 }));
}

void VolumeKeeper::release(const Key& key, const Mount& mount) {
  const auto& record = mount.steps.record();
  servers_.release(record.alloc, record.ns, record.volume_id, answer(key, MountStep::release));
}

void VolumeKeeper::call_plugin(const Key& key, Mount& mount, MountStep step) {
  const auto& record = mount.steps.record();
  const auto plugin = hooks_.plugin(record.plugin_id);
  const auto staging_key = record.staging_key();
  busy_.insert(staging_key);
  const net::uv::Done<core::Unit> told =
      lifetime_.guard([this, key, step, staging_key](const core::Status& status) {
        busy_.erase(staging_key);
        done(key, step, status);
        go_on_all(staging_key);
      });
  if (!plugin) return loop_.defer([told, error = no_plugin(mount)] { told(error); });
  const auto taken = [told](const core::Result<Empty>& answer) {
    told(answer.ok() ? core::ok_status() : core::Status(answer.error()));
  };
  const auto staging = plugin->base + "/" + staging_path(record.ns, record.volume_id, record.use);
  const auto target = plugin->base + "/" + target_path(record.alloc.text, record.volume_id, record.use);
  const auto& [volume, claim, secrets] = mount.claimed;
  mount.calls = std::make_unique<Calls>(loop_, plugin->socket);
  if (step == MountStep::stage)
    mount.calls->ask(NodeStageVolume{.volume_id = record.external_id,
                                     .publish_context = claim.publish_context,
                                     .staging_path = staging,
                                     .capability = capability_of(claim.mode, claim.mount_options),
                                     .secrets = secrets,
                                     .volume_context = volume.context},
                     kMountTime, taken);
  else if (step == MountStep::publish)
    mount.calls->ask(NodePublishVolume{.volume_id = record.external_id,
                                       .publish_context = claim.publish_context,
                                       .staging_path = record.staged_first ? staging : "",
                                       .target_path = target,
                                       .capability = capability_of(claim.mode, claim.mount_options),
                                       .read_only = record.read_only,
                                       .secrets = secrets,
                                       .volume_context = volume.context},
                     kMountTime, taken);
  else if (step == MountStep::unpublish)
    mount.calls->ask(NodeUnpublishVolume{.volume_id = record.external_id, .target_path = target}, kMountTime,
                     taken);
  else
    mount.calls->ask(NodeUnstageVolume{.volume_id = record.external_id, .staging_path = staging}, kMountTime,
                     taken);
}

// ---- results of steps ------------------------------------------------------------------------------

void VolumeKeeper::done(const Key& key, MountStep step, const core::Status& status) {
  const auto found = mounts_.find(key);
  if (found == mounts_.end()) return;
  auto& mount = *found->second;
  mount.under_way = false;
  // If the storage no longer knows the volume, it is not mounted anywhere.
  const bool undone = (step == MountStep::unpublish || step == MountStep::unstage) && !status.ok() &&
                      status.error().code == Errc::not_found;
  if (!status.ok() && !undone) return failed(key, mount, step, status.error());
  mount.failures = 0;
  if (step == MountStep::publish) mount.claimed.secrets.clear();
  mount.steps.done(step);
  go_on(key);
}

void VolumeKeeper::failed(const Key& key, Mount& mount, MountStep step, const core::Error& error) {
  const auto& volume = mount.steps.record().volume_id;
  const auto told = without_secrets(error, mount.claimed.secrets);
  const auto why = "Volume " + core::quoted(volume) + ": " + told.detail;
  ++mount.failures;
  if (!mount.steps.wanted() && !undoes(step)) return go_on(key);
  mount.again.arm(loop_.now() + pause_after(mount.failures, kLongestPause));
  if (!mount.steps.wanted()) {
    if ((mount.failures & (mount.failures - 1)) == 0)  // the 1st, 2nd, 4th ...
      LOG(log_, warn, "cannot release a volume yet", {"alloc_id", key.first}, {"volume", volume},
          {"step", to_text(step)}, {"error", told});
    return;
  }
  // A claim may have to wait until other allocations release the volume, so it is retried without limit.
  // Failures of a plugin are not.
  const bool by_server = step == MountStep::claim && !std::exchange(mount.no_plugin, false);
  const bool patient = by_server || mount.failures < kTriesToMount;
  if (may_pass(error.code) && patient) {
    if (mount.failures == 2) hooks_.tell(key.first, "Waits for a volume: " + why);
    return;
  }
  LOG(log_, warn, "cannot mount an allocation's volume", {"alloc_id", key.first}, {"volume", volume},
      {"step", to_text(step)}, {"error", told});
  answer_waiting(key.first, Error{error.code, why});
}

// With an error: answers at once and unmounts the volumes that are mounted already. Without: answers once all
// are mounted.
void VolumeKeeper::answer_waiting(const core::AllocId& alloc, std::optional<core::Error> error) {
  const auto found = waiting_.find(alloc);
  if (found == waiting_.end()) return;
  MountedVolumes volumes;
  for (const auto& name : found->second.names) {
    const auto mount = mounts_.find({alloc, name});
    const bool there = mount != mounts_.end() && mount->second->steps.mounted();
    if (!there && !error) return;
    if (!there) continue;
    const auto& record = mount->second->steps.record();
    volumes[name] = {target_of(places_, record), record.read_only, places_.mounts_of(record.plugin_id)};
  }
  const auto tell = std::move(found->second.done);
  waiting_.erase(found);
  if (!error) return tell(std::move(volumes));
  unmount(alloc);
  tell(std::move(*error));
}

}  // namespace agent::client::csi
