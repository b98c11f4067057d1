// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/trash.h"

#include <algorithm>

#include "core/base/limits/standby.h"

namespace core::client::volumes {
namespace {

// A volume's new node may have been lost since older orders were made.
constexpr Duration kRedundancyTrustedFor = 1min;

}  // namespace

std::uint64_t bytes_to_free(std::uint64_t missing, std::uint64_t available) {
  constexpr std::uint64_t kLeast = limits::kPoolFreeBytesMin;
  if (missing == 0 || available < std::max(missing / 4, kLeast)) return 0;
  return std::clamp(missing, kLeast, available);
}

std::string Trash::entry_id(const model::DynamicHostVolume& volume, std::string_view cause) {
  return to_hex(digest({volume.id, "\n", cause}));
}

Status Trash::leave_tombstone(model::VolumeMark copy) {
  copy.state = copy.was_live() ? model::MarkState::gone : model::MarkState::abandoned;
  copy.procedure.clear();
  copy.removed = {now_};
  return disk_.put_mark(copy);
}

Status Trash::put(const model::VolumeMark& copy, model::TrashReason reason, std::string_view cause) {
  const auto& volume = copy.volume;
  const bool lasts = reason == model::TrashReason::replaced;
  if (!volume.is_mkdir()) {
    if (!lasts) TRY(disk_.erase_volume(volume));
    return leave_tombstone(copy);
  }
  TRY(const auto directory, disk_.look(volume));
  if (directory.exists)
    TRY(disk_.move_to_trash(
        {.id = entry_id(volume, cause.empty() ? std::to_string(now_.ns) : std::string(cause)),
         .volume = volume,
         .reason = reason,
         .time = {now_},
         .expires = {lasts && !directory.empty ? WallTime{} : now_ + limits::kTrashKept}}));
  return leave_tombstone(copy);
}

Status Trash::erase(const model::VolumeMark& copy) {
  ASSERT(copy.volume.purge || copy.state == model::MarkState::partial);
  // The directory is renamed into the trash first, so that a partly erased one never passes for the volume.
  // On a full disk, which has no room for the entry, it is erased in place.
  if (copy.has_writes() && copy.volume.is_mkdir()) {
    const auto id = entry_id(copy.volume, std::to_string(now_.ns));
    const auto moved =
        disk_.move_to_trash({.id = id, .volume = copy.volume, .time = {now_}, .expires = {now_}});
    if (!moved.ok() && moved.error().code != Errc::no_space) return moved;
    if (const auto erased = moved.ok() ? disk_.erase_entry(id) : ok_status(); !erased.ok())
      return within("its data is erased in part, and the rest is in the trash", erased.error());
  }
  TRY(disk_.erase_volume(copy.volume));
  return leave_tombstone(copy);
}

std::set<std::string> Trash::to_evict(std::vector<model::TrashEntry> entries,
                                      const model::NodeOrders& orders) {
  if (orders.time.at.set() && now_ - orders.time.at > kRedundancyTrustedFor) return {};
  std::erase_if(entries, [&](const model::TrashEntry& entry) {
    return std::ranges::count(orders.redundant, entry.id) == 0 || disk_.freed_by(entry) == 0;
  });
  std::uint64_t available = 0;
  for (const auto& entry : entries) available += disk_.freed_by(entry);
  auto wanted = bytes_to_free(disk_.missing_bytes(), available);
  // The largest go first, so that the fewest are lost.
  std::ranges::stable_sort(entries, std::greater(), &model::TrashEntry::bytes);
  std::set<std::string> out;
  for (const auto& entry : entries) {
    if (wanted == 0) break;
    out.insert(entry.id);
    wanted -= std::min(wanted, disk_.freed_by(entry));
  }
  return out;
}

// Expiry uses the earlier of the node's and the servers' time, so that a single clock that is ahead cannot
// empty the trash.
Status Trash::tidy(const model::NodeOrders& orders) {
  const auto now = orders.time.at.set() ? std::min(now_, orders.time.at) : now_;
  TRY(auto entries, disk_.trash());
  std::ranges::sort(entries, {}, [](const model::TrashEntry& one) { return one.time.at; });
  const auto evicted = to_evict(entries, orders);
  auto status = ok_status();
  for (const auto& entry : entries) {
    const bool expired = entry.expires.at.set() && entry.expires.at <= now;
    const bool wanted = std::ranges::any_of(orders.volumes, [&](const model::NodeVolume& one) {
      return one.volume.origin && one.volume.origin->trash == entry.id;
    });
    if (wanted || !entry.error.empty() ||
        !(expired || evicted.contains(entry.id) || std::ranges::count(orders.erasing, entry.id) > 0))
      continue;
    // Restored servers still look for the volume here, so this may be its last copy.
    if (orders.volume(entry.volume.id) != nullptr && entry.reason == model::TrashReason::moved &&
        std::ranges::count(orders.erasing, entry.id) == 0)
      if (const auto mark = disk_.mark(entry.volume.id); !mark.ok() || (*mark && (*mark)->is_tombstone()))
        continue;
    if (auto erased = disk_.erase_entry(entry.id); !erased.ok()) status = std::move(erased);
  }
  return status;
}

}  // namespace core::client::volumes
