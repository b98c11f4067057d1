// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/standby/pool.h"

#include <algorithm>

#include "core/features/volumes/client/copies.h"

namespace core::client::standby {
namespace {

using model::MarkState;

// The range of unallocated space that the pool keeps, so that tasks can write while the image file grows.
constexpr std::uint64_t kSmallHeadroom = 512 << 20, kLargeHeadroom = 8 * kSmallHeadroom,
                        kGrowthUnit = 64 << 20;

Error not_now(const model::StandbyMember& member, const char* why) {
  return {Errc::busy, "volume " + quoted(member.name) + " " + why};
}

Result<model::VolumeMark> current_mark(volumes::Disk& disk, const model::StandbyMember& member) {
  TRY(auto mark, disk.mark(member.id));
  if (!mark || mark->generation().id != member.generation ||
      (mark->state != MarkState::live && mark->state != MarkState::leaving))
    return not_now(member, "is not ready on its node");
  if (mark->state == MarkState::live) TRY(volumes::Copies(disk, {}).confirm(mark->volume));
  return std::move(*mark);
}

model::TrashEntry expiring_entry(model::DynamicHostVolume volume, model::TrashReason reason, WallTime now) {
  const auto id = volumes::Trash::entry_id(volume, "standby " + std::to_string(now.ns));
  return {.id = id,
          .volume = std::move(volume),
          .reason = reason,
          .time = {now},
          .expires = {now + limits::kTrashKept}};
}

}  // namespace

Result<std::vector<std::string>> find_outside(volumes::Disk& disk, Pool& pool, const Members& members) {
  for (const auto& member : members) TRY(current_mark(disk, member));
  return pool.outside(members);
}

Status check_snapshot(volumes::Disk& disk, Pool& pool, const Members& members, const std::string& move,
                      const std::vector<std::string>& resting) {
  for (const auto& member : members) {
    TRY(const auto mark, current_mark(disk, member));
    if (mark.unfilled) return not_now(member, "waits for the dump of a restore");
    if (std::ranges::count(resting, member.id) > 0 &&
        (mark.state != MarkState::leaving || mark.procedure != move))
      return not_now(member, "is still in use");
  }
  TRY(const auto outside, pool.outside(members));
  return outside.empty() ? ok_status() : not_now(members.at(0), "is moving into the Btrfs pool");
}

Status switch_in(volumes::Disk& disk, Pool& pool, const Members& members, const std::string& id,
                 WallTime now) {
  const auto& member = *std::ranges::find(members, id, &model::StandbyMember::id);
  TRY(auto mark, current_mark(disk, member));
  if (mark.state != MarkState::live) return not_now(member, "is being moved");
  TRY(const auto directory, disk.look(mark.volume));
  // The copy is a new directory. With the old identity, an empty copy would look like a lost directory.
  mark.directory_id.clear();
  TRY(disk.put_mark(mark));
  auto old = expiring_entry(mark.volume, model::TrashReason::moved, now);
  if (directory.empty) old.expires = {WallTime{1}};
  return pool.switch_in(std::move(old));
}

Result<Promoted> promote(Pool& pool, const model::StandbyOrder& order, WallTime now) {
  Promoted out;
  TRY(out.copy, pool.copy_of(order.standby.pairing));
  std::vector<model::TrashEntry> entries;
  for (auto volume : order.volumes) {
    const auto copied = std::ranges::find(out.copy.members, volume.id, &model::StandbyMember::id);
    if (copied == out.copy.members.end()) continue;
    if (volume.generation.id != copied->generation) volume.generation = {copied->generation};
    auto& entry = entries.emplace_back(expiring_entry(std::move(volume), model::TrashReason::standby, now));
    entry.time = out.copy.time;
    out.entries[copied->id] = entry.id;
  }
  if (!entries.empty()) TRY(pool.clone_to_trash(order.standby.pairing, std::move(entries)));
  return out;
}

Status drop(Pool& pool, const model::StandbyOrder& order, bool keep, WallTime now) {
  const auto copy = pool.copy_of(order.standby.pairing);
  if (keep && (copy.ok() || copy.error().code != Errc::not_found)) TRY(promote(pool, order, now));
  return pool.erase_copy(order.standby.pairing);
}

// All volumes at once, so that they share a subvolume.
Status fill_target(volumes::Disk& disk, Pool& pool, model::StandbyOrder order, const model::VolumeMove& move,
                   WallTime now) {
  order.volumes.clear();
  std::vector<model::VolumeMark> partial;
  TRY(const auto copy, pool.copy_of(order.standby.pairing));
  for (const auto& volume : move.volumes) {
    TRY(volumes::Copies(disk, now).prepare(move, volume));
    TRY(const auto mark, disk.mark(volume.id));
    if (!mark || mark->procedure != move.id || !model::has_all(copy.members, {model::member_for(volume)}))
      return Error{Errc::io, "the standby's copy is not that of volume " + quoted(volume.name)};
    if (mark->state != MarkState::partial) continue;
    order.volumes.push_back(volume);
    partial.push_back(*mark);
  }
  TRY(const auto promoted, promote(pool, order, now));
  for (auto& mark : partial) {
    TRY(volumes::Trash(disk, now).erase(mark));
    TRY(disk.put_mark(mark));
    TRY(disk.take_from_trash(promoted.entries.at(mark.volume.id), mark.volume));
    mark.state = MarkState::verified;
    TRY(disk.put_mark(mark));
  }
  return ok_status();
}

std::uint64_t wanted_size(const PoolSpace& space, std::uint64_t more) {
  const auto headroom = std::clamp(space.disk_free / 8, kSmallHeadroom, kLargeHeadroom);
  if (space.unallocated >= headroom + more || space.disk_free <= limits::kPoolDiskFreeBytesMin)
    return space.size;
  const auto growth = std::min<std::uint64_t>(headroom + headroom / 4 + more - space.unallocated,
                                              space.disk_free - limits::kPoolDiskFreeBytesMin);
  return space.size + growth / kGrowthUnit * kGrowthUnit;
}

}  // namespace core::client::standby
