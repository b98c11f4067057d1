// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/snapshots/round.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <span>

#include "core/base/limits/snapshots.h"
#include "core/base/limits/standby.h"
#include "core/features/volumes/client/snapshots/thinning.h"
#include "core/features/volumes/client/trash.h"

namespace core::client::snapshots {
namespace {

class RoundRunner {
 public:
  RoundRunner(volumes::Disk& disk, standby::Pool& pool, Store& store, const Round& round, WallTime now)
      : disk_(disk), pool_(pool), store_(store), round_(round), orders_(*round.orders), now_(now) {}

  Result<RoundResult> run() && {
    TRY(series_, store_.all_series());
    if (const auto space = store_.space(); space.ok()) missing_ = missing_bytes(*space);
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
    if (missing_ > 0 && round_.may_give_way) TRY(give_way());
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
    out_.was_short |= missing_ > 0;
    return missing_ == 0;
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

  // Restored servers may only have forgotten a volume.
  std::vector<WallTime> to_erase(const Series& series) const {
    const auto& all = series.snapshots;
    std::vector<WallTime> out;
    if (series.epoch == orders_.epoch && std::ranges::count(orders_.deleted, series.volume.id) > 0) {
      for (const auto& one : all) out.push_back(one.time.at);
      return out;
    }
    out = surplus(all, series.volume.snapshots.value_or(model::SnapshotPolicy{}).keep,
                  std::min(now_, round_.servers_now));
    if (missing_ > 0) std::erase(out, all.back().time.at);  // no newer one takes its place
    return out;
  }

  // Oldest first. The newest of each volume stays, and so do those that `job revert -with-data` needs.
  std::vector<SnapshotName> dispensable() const {
    std::vector<SnapshotName> out;
    for (const auto& series : series_)
      for (const auto& one : series.snapshots)
        if (!one.before && &one != &series.snapshots.back()) out.push_back({series.volume.id, one.time.at});
    std::ranges::stable_sort(out, {}, &SnapshotName::time);
    return out;
  }

  // Erases the oldest snapshots until they have freed enough. Those of a volume that adds little to it stay.
  Status give_way() {
    const auto names = dispensable();
    if (names.empty()) return ok_status();
    TRY(const auto freed, store_.freed_by(names));
    const auto wanted = volumes::bytes_to_free(missing_, std::reduce(freed.begin(), freed.end()));
    std::map<std::string, std::uint64_t> shares;
    std::size_t count = 0;
    for (std::uint64_t sum = 0; sum < wanted; sum += freed.at(count++))
      shares[names.at(count).volume_id] += freed.at(count);
    for (const auto& [id, time] : std::span(names).first(count)) {
      if (shares.at(id) < wanted / shares.size() / 4) continue;
      TRY(store_.erase_snapshot(id, time));
      out_.was_short = out_.gave_way = true;
    }
    TRY(series_, store_.all_series());
    return ok_status();
  }

  volumes::Disk& disk_;
  standby::Pool& pool_;
  Store& store_;
  const Round& round_;
  const model::NodeOrders& orders_;
  WallTime now_;
  std::uint64_t missing_ = 0;
  std::vector<Series> series_;
  std::map<std::string, model::StoredVolume> stored_;
  RoundResult out_;
};

}  // namespace

Result<RoundResult> run_round(volumes::Disk& disk, standby::Pool& pool, Store& store, const Round& round,
                              WallTime now) {
  return RoundRunner(disk, pool, store, round, now).run();
}

std::uint64_t missing_bytes(const Space& space) {
  // They must give way before the pool refuses a snapshot.
  constexpr std::uint64_t kFloor = 2 * limits::kPoolFreeBytesMin + limits::kPoolDiskFreeBytesMin;
  const auto below = [](std::uint64_t wanted, std::uint64_t free) { return wanted - std::min(wanted, free); };
  const auto missing =
      below(std::clamp<std::uint64_t>(space.disk_size / 10, kFloor, limits::kSnapshotsFreeBytesMin),
            space.disk_free + space.image_free.value_or(0));
  // An image file never shrinks, so what snapshots free is of use only to the pool itself.
  return space.image_free ? std::min(missing, below(limits::kSnapshotsImageFreeBytesMin, *space.image_free))
                          : missing;
}

}  // namespace core::client::snapshots
