// SPDX-License-Identifier: MPL-2.0
#include "agent/client/host_volumes/host_volume_role.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "net/rpc/answer.h"

namespace agent::client {
namespace {

using core::model::MadeVolume;
using core::model::MadeVolumeState;

constexpr core::Duration kAnswerTime = std::chrono::seconds(30), kPauseMax = std::chrono::minutes(1);

core::model::HostVolume offered(const MadeVolume& volume) {
  return {volume.name, volume.host_path, false, volume.id};
}

core::Result<VolumePlugins::Made> make_and_record(const VolumePlugins& plugins, const VolumeRecords& records,
                                                  MadeVolume volume) {
  // A copy that has become the volume must never be deleted as a copy.
  TRY(const auto mark, records.mark(volume.id));
  if (mark && mark->as != core::client::MarkedAs::leaving) TRY(records.remove_mark(volume.id));
  TRY(auto made, plugins.make(volume));
  volume.host_path = made.path;
  volume.before = {};
  TRY(records.put(volume));
  return made;
}

}  // namespace

HostVolumeRole::HostVolumeRole(net::uv::Loop& loop, VolumePlaces places, std::string records,
                               ServerLink& link, const core::Logger& logger)
    : loop_(loop),
      plugins_(std::move(places)),
      records_(std::move(records)),
      link_(link),
      log_(logger.named("host_volumes")),
      again_(loop, [this] { fetch(); }) {}

void HostVolumeRole::prepare(core::model::Node& node) {
  auto attributes = node.attributes.to_map();
  for (const auto& [plugin, version] : plugins_.versions(log_))
    attributes["plugins.host_volume." + plugin + ".version"] = version;
  node.attributes = core::model::StringMap(attributes);
  std::set<std::string> hanging;  // plugins; each delays the start only once
  for (auto& volume : records_.read(log_)) {
    known_.reset();  // servers may have removed it
    if (hanging.contains(volume.plugin_id)) {
      LOG(log_, error, "a host volume is not available yet: its plugin does not respond",
          {"volume", volume.name}, {"id", volume.id}, {"plugin", volume.plugin_id});
      continue;
    }
    const auto made = plugins_.make(volume);
    if (made.ok()) volume.host_path = made->path;
    if (!made.ok() && made.error().code == core::Errc::timeout) hanging.insert(volume.plugin_id);
    if (!made.ok()) {
      LOG(log_, error, "a host volume is not offered", {"volume", volume.name}, {"id", volume.id},
          {"error", made.error()});
    } else if (!node.host_volumes.try_emplace(volume.name, offered(volume)).second) {
      LOG(log_, error, "a host volume is not offered: the configuration has one of that name",
          {"volume", volume.name}, {"id", volume.id});
    }
  }
}

void HostVolumeRole::serve(NodeDriver& node) {
  node_ = &node;
  const auto shared_worker = [this]() -> net::uv::Worker& { return worker(); };
  moves_.emplace(MoveRole::Parts{loop_, link_, node, plugins_, records_, shared_worker}, log_);
  link_.follow_volumes([this](const std::string& stamp) {
    const bool news = std::exchange(wanted_, stamp) != stamp;
    if (news || well_) fetch();  // a volume that failed waits for its timer
  });
}

void HostVolumeRole::fetch() {
  if (busy_ || wanted_ == known_) return;
  busy_ = true;
  again_.disarm();
  link_.ask(core::server::FetchHostVolumes{}, kAnswerTime,
            lifetime_.guard([this](const core::Result<core::Bytes>& body) {
              fetched(net::rpc::decoded<core::server::FetchedHostVolumes>(body));
            }));
}

// If something failed, the list is fetched again after a while: it says what there still is to do.
void HostVolumeRole::end(bool well) {
  busy_ = false;
  work_.clear();
  if (well) {
    retry_.reset();
    return fetch();
  }
  known_.reset();
  const auto pause = retry_.next();
  again_.arm(loop_.now() + std::min<core::Duration>(pause, kPauseMax));
}

void HostVolumeRole::fetched(const core::Result<core::server::FetchedHostVolumes>& answer) {
  if (!answer.ok()) {
    if (retry_.failures() == 0)
      LOG(log_, debug, "servers do not list the host volumes of this node", {"error", answer.error()});
    return end(false);
  }
  known_ = wanted_ = answer->stamp;
  well_ = true;
  forget_others(*answer);
  moves_->follow(answer->moves);
  for (const auto& one : answer->volumes) {
    const auto state = one.volume.state;
    if (state == MadeVolumeState::pending || state == MadeVolumeState::deleting ||
        (state == MadeVolumeState::ready && !is_offered(one.volume)))
      work_.push_back(one);
  }
  work_.empty() ? end(true) : work_on_next();
}

// A volume of the configuration, which has no id, hides one of the same name.
bool HostVolumeRole::is_offered(const MadeVolume& volume) const {
  const auto& volumes = node_->node().host_volumes;
  const auto found = volumes.find(volume.name);
  return found != volumes.end() && (found->second.id.empty() || found->second.id == volume.id);
}

// Volumes that servers no longer list have moved, or were removed while this node was away. Their data stays.
void HostVolumeRole::forget_others(const core::server::FetchedHostVolumes& listed) {
  std::set<std::string> known, gone;
  for (const auto& one : listed.volumes) known.insert(one.volume.id);
  for (const auto& [name, volume] : node_->node().host_volumes)
    if (!volume.id.empty() && !known.contains(volume.id)) gone.insert(volume.id);
  for (const auto& id : gone) {
    if (std::ranges::none_of(listed.moves, [&](const auto& order) { return order.move.has_volume(id); }))
      LOG(log_, warn, "a host volume was removed while this node was away; its data is kept", {"id", id});
    withdraw(id);
  }
}

net::uv::Worker& HostVolumeRole::worker() {
  if (!worker_) worker_.emplace(loop_, net::uv::Worker::Options{.name = "volumes"});
  return *worker_;
}

void HostVolumeRole::work_on_next() {
  const auto work = work_.front();
  const bool remove = work.volume.state == MadeVolumeState::deleting;
  if (remove) {
    if (const auto unused = check_volume_unused(*node_, work.volume); !unused.ok())
      return removed(work, unused);
    withdraw(work.volume.id);  // first, so that no task gets what is being deleted
  }
  const auto submitted =
      remove
          ? worker().submit([plugins = plugins_, volume = work.volume] { return plugins.remove(volume); },
                            lifetime_.guard([this, work](const core::Status& done) { removed(work, done); }))
          : worker().submit([plugins = plugins_, records = records_,
                             volume = work.volume] { return make_and_record(plugins, records, volume); },
                            lifetime_.guard([this, work](const core::Result<VolumePlugins::Made>& done) {
                              made(work, done);
                            }));
  if (!submitted.ok()) end(false);
}

void HostVolumeRole::made(const Work& work, const core::Result<VolumePlugins::Made>& outcome) {
  auto volume = work.volume;
  if (!outcome.ok()) {
    LOG(log_, error, "cannot create a host volume", {"volume", volume.name}, {"id", volume.id},
        {"error", outcome.error()});
    return report(work, outcome.error());
  }
  volume.host_path = outcome->path;
  LOG(log_, info, "host volume ready", {"volume", volume.name}, {"id", volume.id},
      {"path", volume.host_path});
  offer(volume);
  report(work, core::ok_status(), *outcome);
}

void HostVolumeRole::removed(const Work& work, const core::Status& outcome) {
  if (outcome.ok()) {
    LOG(log_, info, "host volume deleted", {"volume", work.volume.name}, {"id", work.volume.id});
  } else {
    LOG(log_, error, "cannot delete a host volume", {"volume", work.volume.name}, {"id", work.volume.id},
        {"error", outcome.error()});
  }
  report(work, outcome);
}

void HostVolumeRole::offer(const MadeVolume& volume) {
  node_->change_node([&](core::model::Node& node) {
    const auto [at, fresh] = node.host_volumes.try_emplace(volume.name, offered(volume));
    if (fresh) return true;
    // One of the configuration keeps its name.
    if (at->second.id.empty() || at->second == offered(volume)) return false;
    at->second = offered(volume);
    return true;
  });
}

void HostVolumeRole::withdraw(const std::string& id) {
  if (const auto gone = records_.remove(id); !gone.ok())
    LOG(log_, warn, "cannot remove the record of a host volume", {"id", id}, {"error", gone.error()});
  node_->change_node([&](core::model::Node& node) {
    return std::erase_if(node.host_volumes, [&](const auto& volume) { return volume.second.id == id; }) > 0;
  });
}

void HostVolumeRole::report(const Work& work, const core::Status& outcome, const VolumePlugins::Made& made) {
  const auto done = [this, ok = outcome.ok()](const core::Result<core::Bytes>& heard) {
    if (!heard.ok()) return end(false);
    well_ = well_ && ok;
    work_.pop_front();
    work_.empty() ? end(well_) : work_on_next();
  };
  core::server::ReportHostVolume report;
  report.ns = work.volume.ns;
  report.id = work.volume.id;
  report.change = work.change;
  report.error = outcome.ok() ? "" : outcome.error().detail;
  report.host_path = made.path;
  report.capacity = made.capacity;
  link_.ask(std::move(report), kAnswerTime, lifetime_.guard(done));
}

}  // namespace agent::client
