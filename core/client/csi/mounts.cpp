// SPDX-License-Identifier: MPL-2.0
#include "core/client/csi/mounts.h"

#include <algorithm>
#include <format>

#include "core/client/csi/names.h"
#include "core/server/retries.h"

namespace core::client::csi {
namespace {

// With delays of 2, 4, 8 ... seconds this is long enough for a restart of the plugin.
constexpr unsigned kMountAttemptsMax = 7;

bool calls_plugin(MountStep step) { return step >= MountStep::stage && step <= MountStep::unstage; }
bool undoes(MountStep step) { return step >= MountStep::unpublish; }

Error no_plugin(const MountRecord& record) {
  return {Errc::unavailable, "plugin " + quoted(record.plugin_id) + " does not answer on this node"};
}

std::vector<std::string> csi_volume_names(const model::Allocation& alloc) {
  std::vector<std::string> names;
  if (const auto* group = group_of(alloc))
    for (const auto& [name, volume] : group->volumes)
      if (volume.type == model::VolumeType::csi) names.push_back(name);
  return names;
}

}  // namespace

bool asks_for_volumes(const model::Allocation& alloc) { return !csi_volume_names(alloc).empty(); }

bool is_storage_plugin(const model::Allocation& alloc) {
  const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
  return group != nullptr &&
         std::ranges::any_of(group->tasks, [](const auto& task) { return task.csi_plugin_config.given(); });
}

bool is_transient(Errc code) {
  return server::unanswered(code) || code == Errc::no_leader || code == Errc::busy;
}

Error without_secrets(Error error, const std::map<std::string, std::string>& secrets) {
  for (const auto& [name, secret] : secrets) {
    if (secret.empty()) continue;
    for (auto at = error.detail.find(secret); at != std::string::npos; at = error.detail.find(secret, at + 3))
      error.detail.replace(at, secret.size(), "***");
  }
  return error;
}

Mounts::Mounts(std::vector<MountSteps> restored, FindPlugin find_plugin, Logger logger)
    : find_plugin_(std::move(find_plugin)), log_(std::move(logger)), waits_(outbox_) {
  for (auto& steps : restored) {
    const Key key{steps.record().alloc, steps.record().name};
    volumes_.emplace(key, Volume{std::move(steps)});
  }
}

Mounts::Output Mounts::step(const Input& input, Now now) {
  now_ = now;
  std::visit([this](const auto& in) { on(in); }, input);
  for (const auto& key : waits_.take_due(now.at)) advance(key);
  out_.calls = outbox_.take();
  ASSERT(out_.calls.cancelled.empty());  // a plugin would go on with the call
  return std::exchange(out_, {});
}

void Mounts::on(const Begin& in) {
  std::set<AllocId> ended;
  for (const auto& [key, volume] : volumes_)
    if (!in.live.contains(key.first)) ended.insert(key.first);
  for (const auto& alloc : ended) on(Unmount{alloc});
}

// A volume that is still being unmounted is mounted again afterwards (advance()).
void Mounts::on(const Mount& in) {
  const auto& id = in.alloc->id;
  waiting_[id] = in.alloc;
  for (const auto& name : csi_volume_names(*in.alloc)) add({id, name}, *in.alloc);
  advance_all([&](const Key& key, const Volume&) { return key.first == id; });
  answer_if_mounted(id);
}

void Mounts::add(const Key& key, const model::Allocation& alloc) {
  const auto source = model::volume_source_of(group_of(alloc)->volumes.at(key.second), alloc.name);
  volumes_.emplace(key, Volume{MountSteps(alloc.id, key.second, alloc.ns, source)});
}

void Mounts::on(const Abort& in) {
  if (waiting_.erase(in.alloc) > 0) out_.mounted.push_back({in.alloc, std::vector<MountRecord>{}});
}

void Mounts::on(const Unmount& in) {
  for (auto it = volumes_.lower_bound({in.alloc, ""}); it != volumes_.end() && it->first.first == in.alloc;
       ++it) {
    it->second.steps.give_up();
    it->second.retry.reset();
  }
  advance_all([&](const Key& key, const Volume&) { return key.first == in.alloc; });
}

void Mounts::on(const PluginsChanged&) {
  advance_all([](const Key&, const Volume&) { return true; });
}

void Mounts::advance_all(const std::function<bool(const Key&, const Volume&)>& wanted) {
  std::vector<Key> keys;
  for (const auto& [key, volume] : volumes_)
    if (wanted(key, volume)) keys.push_back(key);
  for (const auto& key : keys) advance(key);
}

bool Mounts::any_sharing(const Key& key, const std::function<bool(const Volume&)>& wanted) const {
  const auto staging = volumes_.at(key).steps.record().staging_key();
  return std::any_of(volumes_.begin(), volumes_.end(), [&](const auto& other) {
    return other.first != key && wanted(other.second) && other.second.steps.record().staging_key() == staging;
  });
}

void Mounts::advance(const Key& key) {
  const auto found = volumes_.find(key);
  if (found == volumes_.end() || waits_.in_call(key)) return;
  waits_.clear(key);
  if (found->second.steps.gone()) {
    volumes_.erase(found);
    const auto waiting = waiting_.find(key.first);
    if (waiting == waiting_.end() || !group_of(*waiting->second)->volumes.contains(key.second)) return;
    add(key, *waiting->second);
  }
  auto& volume = volumes_.at(key);
  const auto step =
      volume.steps.next(any_sharing(key, [](const Volume& other) { return other.steps.uses_staging(); }));
  if (step == MountStep::none) return answer_if_mounted(key.first);
  // The volume is advanced again when that call ends.
  if (calls_plugin(step) &&
      any_sharing(key, [](const Volume& other) { return calls_plugin(other.in_flight); }))
    return;
  begin_step(key, volume, step);
}

void Mounts::begin_step(const Key& key, Volume& volume, MountStep step) {
  const auto& record = volume.steps.record();
  const auto plugin = calls_plugin(step) ? find_plugin_(record.plugin_id) : std::nullopt;
  if (calls_plugin(step) && !plugin) return on_failure(key, volume, step, no_plugin(record), false);
  volume.in_flight = step;
  if (plugin) return waits_.call(key, CallPlugin{step, *plugin, record, volume.claimed});
  if (step == MountStep::note) return waits_.call(key, SaveMountRecord{record});
  if (step == MountStep::claim) return waits_.call(key, ClaimVolume{key.first, key.second});
  if (step == MountStep::release) return waits_.call(key, ReleaseVolume{record});
  ASSERT(step == MountStep::forget);
  waits_.call(key, RemoveMountRecord{record, !any_sharing(key, [](const Volume&) { return true; })});
}

void Mounts::on(const Replied& in) {
  const auto key = waits_.take_caller(in.call);
  ASSERT(key);
  auto& volume = volumes_.at(*key);
  const auto step = std::exchange(volume.in_flight, MountStep::none);
  const auto staging = volume.steps.record().staging_key();
  auto status = in.result.ok() ? ok_status() : Status(in.result.error());
  if (status.ok() && step == MountStep::claim)
    status = on_claimed(volume, in.as<server::ClaimedCsiVolume>().value());
  // A volume that the storage no longer knows is not mounted anywhere.
  if (!status.ok() && status.error().code == Errc::not_found && calls_plugin(step) && undoes(step))
    status = ok_status();
  if (status.ok()) {
    volume.retry.reset();
    if (step == MountStep::publish) volume.claimed.secrets.clear();
    volume.steps.done(step);
    advance(*key);
  } else {
    on_failure(*key, volume, step, status.error(), step == MountStep::claim && !in.result.ok());
  }
  if (calls_plugin(step))
    advance_all([&](const Key& other, const Volume& its) {
      return !waits_.pending(other) && its.steps.record().staging_key() == staging;
    });
}

Status Mounts::on_claimed(Volume& volume, server::ClaimedCsiVolume claimed) {
  auto& record = volume.steps.record();
  record.ns = claimed.volume.ns;
  record.volume_id = claimed.volume.id;
  record.plugin_id = claimed.volume.plugin_id;
  record.external_id = claimed.volume.external_id;
  record.use = use_of(claimed.claim);
  record.read_only = !claimed.claim.write;
  volume.claimed = std::move(claimed);
  const auto plugin = find_plugin_(record.plugin_id);
  if (!plugin) return no_plugin(record);
  record.staged_first = plugin->requires_stage;
  return ok_status();
}

// A claim may have to wait until other allocations release the volume, so the servers are asked without
// limit. Calls to a plugin have a limit of attempts.
void Mounts::on_failure(const Key& key, Volume& volume, MountStep step, const Error& error, bool by_servers) {
  if (!volume.steps.wanted() && !undoes(step)) return advance(key);
  waits_.until(key, now_.at + volume.retry.next());
  const auto failures = volume.retry.failures();
  const auto id = volume.steps.record().volume_id;
  const auto cause = without_secrets(error, volume.claimed.secrets).detail;
  if (!volume.steps.wanted()) {
    if ((failures & (failures - 1)) == 0)  // the 1st, 2nd, 4th ...
      LOG(log_, warn, "cannot release a volume yet", {"alloc_id", key.first}, {"volume", id},
          {"step", to_text(step)}, {"error", cause});
    return;
  }
  if (is_transient(error.code) && (by_servers || failures < kMountAttemptsMax)) {
    if (failures == 2)
      out_.remarks.push_back(
          {{key.first, ""}, "Volumes", std::format("Waiting for volume {}: {}", quoted(id), cause)});
    return;
  }
  if (waiting_.erase(key.first) == 0) return;
  LOG(log_, warn, "cannot mount an allocation's volume", {"alloc_id", key.first}, {"volume", id},
      {"step", to_text(step)}, {"error", cause});
  // The allocation's other volumes are unmounted with Unmount: tasks of an earlier agent may still use them.
  out_.mounted.push_back({key.first, Error{error.code, std::format("Volume {}: {}", quoted(id), cause)}});
}

void Mounts::answer_if_mounted(const AllocId& alloc) {
  const auto waiting = waiting_.find(alloc);
  if (waiting == waiting_.end()) return;
  std::vector<MountRecord> records;
  for (const auto& name : csi_volume_names(*waiting->second)) {
    const auto volume = volumes_.find({alloc, name});
    if (volume == volumes_.end() || !volume->second.steps.mounted()) return;
    records.push_back(volume->second.steps.record());
  }
  waiting_.erase(waiting);
  out_.mounted.push_back({alloc, std::move(records)});
}

}  // namespace core::client::csi
