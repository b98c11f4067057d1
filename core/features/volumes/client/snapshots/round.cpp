// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/snapshots/round.h"

#include <algorithm>
#include <map>

#include "core/base/limits/snapshots.h"
#include "core/base/limits/standby.h"
#include "core/features/volumes/client/snapshots/thinning.h"

namespace core::client::snapshots {
namespace {

class RoundRunner {
 public:
  RoundRunner(volumes::Disk& disk, standby::Pool& pool, Store& store, const Round& round, WallTime now)
      : disk_(disk), pool_(pool), store_(store), round_(round), orders_(*round.orders), now_(now) {}

  Result<RoundResult> run() && {
    TRY(series_, store_.all_series());
    short_ = store_.is_short_of_space();
    for (const auto& listed : orders_.volumes)
      if (listed.volume.snapshots) note(listed.volume, take_own(listed.volume));
    for (const auto& order : orders_.standbys)
      for (const auto& volume : order.volumes)
        if (volume.snapshots && order.standby.node == round_.self)
          note(volume, take_copy(volume, order.standby.pairing));
    TRY(series_, store_.all_series());
    for (const auto& series : series_)
      for (const auto time : to_erase(series))
        note(series.volume, store_.erase_snapshot(series.volume.id, time));
    TRY(series_, store_.all_series());
    for (auto& series : series_) stored(series.volume).snapshots = std::move(series.snapshots);
    for (auto& [id, volume] : stored_) out_.volumes.push_back(std::move(volume));
    return std::move(out_);
  }

 private:
  model::StoredVolume& stored(const model::DynamicHostVolume& volume) {
    return stored_.try_emplace(volume.id, model::StoredVolume{volume.id, volume.ns, volume.name})
        .first->second;
  }

  void note(const model::DynamicHostVolume& volume, const Status& status) {
    if (!status.ok()) stored(volume).fault = status.error().detail;
  }

  // Rounds come at each `every`, a little late or early. After the clock was set back, its times are new
  // again.
  bool is_due(const model::DynamicHostVolume& volume, WallTime time) {
    const auto near = [&](const model::VolumeSnapshot& one) {
      return std::chrono::abs(time - one.time.at) < volume.snapshots->every * 9 / 10;
    };
    for (const auto& series : series_)
      if (series.volume.id == volume.id && std::ranges::any_of(series.snapshots, near)) return false;
    out_.gave_way |= short_;
    return !short_;
  }

  Status take_own(const model::DynamicHostVolume& volume) {
    if (volume.state != model::DynamicHostVolumeState::ready || volume.hold == model::VolumeHold::restore ||
        !volumes::may_offer(orders_, volume))
      return ok_status();
    std::vector<model::VolumeSnapshot> wanted;
    // Each gets a time of its own, which is its name.
    for (const auto& deployment : round_.deployments)
      if (deployment.volume == volume.id)
        wanted.push_back({{now_ + Duration(wanted.size())}, deployment.mark});
    if (wanted.empty() && is_due(volume, now_)) wanted.push_back({{now_}});
    if (wanted.empty()) return ok_status();
    TRY(standby::check_snapshot(disk_, pool_, {model::member_for(volume)}, "", {}));
    for (const auto& snapshot : wanted) TRY(store_.take(volume, orders_.epoch, snapshot, ""));
    return ok_status();
  }

  // So the snapshots survive the loss of the volume's node.
  Status take_copy(const model::DynamicHostVolume& volume, const std::string& pairing) {
    const auto copy = pool_.copy_of(pairing);
    if (!copy.ok() || std::ranges::count(copy->members, volume.id, &model::StandbyMember::id) == 0 ||
        now_ - copy->time.at > volume.snapshots->keep || !is_newest(volume, copy->time.at) ||
        !is_due(volume, copy->time.at))
      return ok_status();
    return store_.take(volume, orders_.epoch, {copy->time}, pairing);
  }

  bool is_newest(const model::DynamicHostVolume& volume, WallTime time) const {
    return std::ranges::none_of(series_, [&](const Series& series) {
      return series.volume.id == volume.id && series.snapshots.back().time.at >= time &&
             series.snapshots.back().time.at <= now_;
    });
  }

  // Btrfs frees the space of a snapshot some time later, so they give way a part at a time. Restored servers
  // may only have forgotten a volume.
  std::vector<WallTime> to_erase(const Series& series) {
    const auto& all = series.snapshots;
    const bool is_deleted =
        series.epoch == orders_.epoch && std::ranges::count(orders_.deleted, series.volume.id) > 0;
    if (!is_deleted && !short_)
      return surplus(all, series.volume.snapshots.value_or(model::SnapshotPolicy{}).keep,
                     std::min(now_, round_.servers_now));
    out_.gave_way |= !is_deleted;
    std::vector<WallTime> out;
    for (const auto& one : all)
      if (is_deleted || out.size() <= all.size() / 8) out.push_back(one.time.at);
    return out;
  }

  volumes::Disk& disk_;
  standby::Pool& pool_;
  Store& store_;
  const Round& round_;
  const model::NodeOrders& orders_;
  WallTime now_;
  bool short_ = false;
  std::vector<Series> series_;
  std::map<std::string, model::StoredVolume> stored_;
  RoundResult out_;
};

}  // namespace

Result<RoundResult> run_round(volumes::Disk& disk, standby::Pool& pool, Store& store, const Round& round,
                              WallTime now) {
  return RoundRunner(disk, pool, store, round, now).run();
}

bool is_short(std::uint64_t free, std::uint64_t disk_size) {
  // They must give way before the pool refuses a snapshot.
  constexpr std::uint64_t kFloor = 2 * limits::kPoolFreeBytesMin + limits::kPoolDiskFreeBytesMin;
  return free < std::clamp<std::uint64_t>(disk_size / 10, kFloor, limits::kSnapshotsFreeBytesMin);
}

}  // namespace core::client::snapshots
