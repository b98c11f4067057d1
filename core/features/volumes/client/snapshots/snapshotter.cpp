// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/snapshots/snapshotter.h"

#include <algorithm>

#include "core/base/limits/snapshots.h"

namespace core::client::snapshots {
namespace {

constexpr Duration kIdleRoundInterval = 5min, kInventoryInterval = 1min, kInventoryRetryDelay = 1s;
constexpr Duration kFirstMeasureDelay = 1min, kMeasureInterval = 10min, kGivingWayShownFor = 10min;
// Btrfs frees the space of a snapshot some time after it is erased.
constexpr Duration kSpaceFreedWithin = 1min;
// Measuring takes at most this part of the time.
constexpr int kMeasureDutyCycle = 200;
// A later snapshot might end after the new version's tasks have stopped waiting for it.
constexpr Duration kDeploymentTakenWithin = limits::kDeploymentSnapshotWait / 2;

// The inventory without what may be reported late.
std::string urgent_part(model::NodeInventory inventory) {
  for (auto& volume : inventory.volumes) {
    const bool has_any = !volume.snapshots.empty();
    std::erase_if(volume.snapshots, [](const model::VolumeSnapshot& one) { return !one.before; });
    volume.bytes = has_any ? 1 : 0;
  }
  return to_compact_json(inventory);
}

void cut_to_limit(model::NodeInventory& inventory) {
  if (to_compact_json(inventory).size() <= limits::kInventoryBytesMax) return;
  for (auto& volume : inventory.volumes)
    if (auto& all = volume.snapshots; all.size() > 2)
      all.erase(std::remove_if(all.begin() + 1, all.end() - 1, [](const auto& one) { return !one.before; }),
                all.end() - 1);
}

Duration round_interval(const model::NodeOrders& orders) {
  auto out = kIdleRoundInterval;
  for (const auto& listed : orders.volumes)
    if (listed.volume.snapshots) out = std::min(out, listed.volume.snapshots->every);
  for (const auto& order : orders.standbys)
    for (const auto& volume : order.volumes)
      if (volume.snapshots) out = std::min(out, volume.snapshots->every);
  return out;
}

}  // namespace

Result<Snapshotter::Strays> find_strays(volumes::Disk& disk, const model::NodeOrders& orders) {
  Snapshotter::Strays out;
  TRY(auto marks, disk.marks());
  for (auto& mark : marks)
    if (mark.has_writes() && !mark.volume.name.empty() && orders.volume(mark.volume.id) == nullptr)
      out.push_back(std::move(mark.volume));
  return out;
}

Snapshotter::Output Snapshotter::step(const Input& input, Now now) {
  now_ = now;
  std::visit([this](const auto& in) { on(in); }, input);
  if (orders_) {
    if (!waits_.pending(Work::round)) begin_round();
    if (!waits_.in_call(Work::measure)) measure_if_due();
    if (!waits_.in_call(Work::report)) report_if_due();
  }
  return {outbox_.take()};
}

void Snapshotter::on(const volumes::Orders& orders) {
  if (orders_ && orders_->epoch != orders->epoch) reported_.reset();
  orders_ = orders;
  ordered_at_ = now_.at;
  if (!waits_.in_call(Work::round)) waits_.clear(Work::round);
  if (!orders->reported.empty()) waits_.call(Work::strays, FindStrays{orders});
  std::erase_if(followed_, [&](const model::VolumeDeployment& old) {
    return std::ranges::count(orders->deployments, old.mark, &model::VolumeDeployment::mark) == 0;
  });
  list_directories();
}

void Snapshotter::list_directories() {
  auto before = std::exchange(sizes_, {});
  const auto add = [&](const model::DynamicHostVolume& volume, bool is_stray) {
    auto known = before.extract(volume.id);
    if (known && known.mapped().subject.is_stray == is_stray)
      sizes_.insert(std::move(known)).position->second.subject.volume = volume;
    else
      sizes_.try_emplace(volume.id,
                         Size{{volume, is_stray}, is_stray ? now_.at : now_.at + kFirstMeasureDelay});
  };
  for (const auto& listed : orders_->volumes)
    if (listed.volume.state == model::DynamicHostVolumeState::ready) add(listed.volume, false);
  for (const auto& volume : strays_)
    if (orders_->volume(volume.id) == nullptr) add(volume, true);
}

void Snapshotter::on(const Woke&) { (void)waits_.take_due(now_.at); }

void Snapshotter::on(const Replied& in) {
  const auto work = waits_.take_caller(in.call);
  if (work == Work::round) on_round(in.as<RoundResult>());
  if (work == Work::measure) on_measured(in.as<Measured>());
  if (work == Work::strays && in.result.ok()) {
    strays_ = in.as<Strays>().value();
    list_directories();
  }
  if (work != Work::report) return;
  reported_at_ = now_.at;
  report_failed_ = !in.result.ok();
  if (in.result.ok()) reported_ = reporting_;
}

std::vector<model::VolumeDeployment> Snapshotter::unfollowed() const {
  auto out = orders_->deployments;
  std::erase_if(out, [&](const model::VolumeDeployment& one) {
    return std::ranges::any_of(
        followed_, [&](const auto& old) { return old.volume == one.volume && old.mark == one.mark; });
  });
  return out;
}

void Snapshotter::begin_round() {
  const auto servers_now = orders_->time.at.set() ? orders_->time.at + (now_.at - ordered_at_) : now_.wall;
  auto timely = following_ = unfollowed();
  std::erase_if(timely, [&](const model::VolumeDeployment& one) {
    return servers_now - one.since.at > kDeploymentTakenWithin;
  });
  round_began_ = now_.at;
  waits_.call(Work::round, Round{self_, orders_, std::move(timely), servers_now,
                                 !gave_way_ || now_.at - *gave_way_ >= kSpaceFreedWithin});
}

// A deployment gets one attempt, since its tasks start as soon as that is reported.
void Snapshotter::on_round(const Result<RoundResult>& result) {
  for (auto& one : std::exchange(following_, {})) followed_.push_back(std::move(one));
  if (result.ok()) {
    found_ = result->volumes;
    if (result->was_short) was_short_ = now_.at;
    if (result->gave_way) gave_way_ = now_.at;
  } else {
    found_ = found_.value_or(std::vector<model::StoredVolume>());
    for (auto& volume : *found_) volume.fault = result.error().detail;
  }
  if (ordered_at_ <= round_began_ && unfollowed().empty())
    waits_.until(Work::round,
                 std::max(round_began_ + round_interval(*orders_), now_.at + (now_.at - round_began_)));
}

void Snapshotter::measure_if_due() {
  const auto next = std::ranges::min_element(sizes_, {}, [](const auto& one) { return one.second.due; });
  if (next == sizes_.end()) return waits_.clear(Work::measure);
  if (next->second.due > now_.at) return waits_.until(Work::measure, next->second.due);
  measuring_ = next->first;
  measure_began_ = now_.at;
  waits_.call(Work::measure, next->second.subject);
}

// A size is replaced only if it has changed by a tenth.
void Snapshotter::on_measured(const Result<Measured>& measured) {
  const auto found = sizes_.find(measuring_);
  if (found == sizes_.end()) return;
  auto& size = found->second;
  size.due = now_.at + std::max<Duration>(kMeasureInterval, kMeasureDutyCycle * (now_.at - measure_began_));
  if (!measured.ok()) return;
  const auto [low, high] = std::minmax(size.last.bytes, measured->bytes);
  if (high - low > low / 10) size.last.bytes = measured->bytes;
  size.last.written = measured->written;
}

model::NodeInventory Snapshotter::inventory() const {
  std::map<std::string, model::StoredVolume> all;
  for (const auto& volume : *found_) all[volume.id] = volume;
  const auto stored = [&](const model::DynamicHostVolume& volume) -> model::StoredVolume& {
    return all.try_emplace(volume.id, model::StoredVolume{volume.id, volume.ns, volume.name}).first->second;
  };
  for (const auto& [id, size] : sizes_)
    if (size.last.bytes > 0 || size.last.written.at.set()) {
      stored(size.subject.volume).bytes = size.last.bytes;
      stored(size.subject.volume).written = size.last.written;
    }
  for (const auto& one : followed_)
    if (const auto* volume = orders_->volume(one.volume)) stored(*volume).followed.push_back(one.mark);
  const auto note_space = [&](const model::DynamicHostVolume& volume) {
    if (volume.snapshots && was_short_ && now_.at - *was_short_ < kGivingWayShownFor)
      stored(volume).fault =
          "the disk is almost full, so no snapshot is taken, and old ones that take space give way";
  };
  for (const auto& listed : orders_->volumes) note_space(listed.volume);
  for (const auto& order : orders_->standbys) std::ranges::for_each(order.volumes, note_space);
  model::NodeInventory out{self_};
  for (auto& [id, volume] : all) out.volumes.push_back(std::move(volume));
  cut_to_limit(out);
  return out;
}

void Snapshotter::report_if_due() {
  waits_.clear(Work::report);
  if (!found_) return;
  auto next = inventory();
  if (reported_ && to_compact_json(next) == to_compact_json(*reported_)) return;
  const bool is_urgent = !reported_ || urgent_part(next) != urgent_part(*reported_);
  const auto due = reported_at_ + (!is_urgent       ? kInventoryInterval
                                   : report_failed_ ? kInventoryRetryDelay
                                                    : Duration());
  if (now_.at < due) return waits_.until(Work::report, due);
  waits_.call(Work::report, reporting_ = std::move(next));
}

}  // namespace core::client::snapshots
