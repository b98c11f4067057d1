// SPDX-License-Identifier: MPL-2.0
#include "core/watch/machine_watch.h"

#include <algorithm>
#include <format>
#include <utility>

namespace core::watch {
namespace {

using namespace std::chrono_literals;
using model::ConditionKind;

constexpr std::uint64_t kMebibyte = 1 << 20;
constexpr Lasting::Holds kDiskHolds{4s, 10s};
// A second measurement has to agree: a machine that is suspended during a request measures nonsense.
constexpr Lasting::Holds kClockHolds{1ms, 1ms};
// A skew of seconds affects locks and schedules; tokens and new certificates are refused after a minute.
constexpr Duration kClockOff = 2s, kClockFarOff = 1min;

// How much of a disk's bytes or inodes has to be free.
struct Margin {
  std::uint64_t DiskSpace::*all;
  std::uint64_t DiskSpace::*free;
  std::uint64_t divisor;  // of all
  std::uint64_t plenty;   // a large disk is not short of space with this much
  std::uint64_t scarce;   // less is severe
};
constexpr Margin kBytesMargin{&DiskSpace::bytes, &DiskSpace::free_bytes, 10, 20480 * kMebibyte,
                              256 * kMebibyte};
constexpr Margin kInodesMargin{&DiskSpace::inodes, &DiskSpace::free_inodes, 20, 1'000'000, 2000};

// Of the disks that are short of room, the one with the least. `was_short`: they need a quarter more.
const DiskSpace* shortest_disk(const std::vector<DiskSpace>& disks, const Margin& margin, bool was_short) {
  const DiskSpace* found = nullptr;
  for (const auto& disk : disks) {
    const auto wanted = std::min(disk.*margin.all / margin.divisor, margin.plenty);
    if (disk.*margin.free >= wanted + (was_short ? wanted / 4 : 0)) continue;
    if (found == nullptr || disk.*margin.free < found->*margin.free) found = &disk;
  }
  return found;
}

bool is_scarce(const DiskSpace& disk, const Margin& margin, bool was_scarce) {
  return disk.*margin.free < margin.scarce * (was_scarce ? 2 : 1);
}

}  // namespace

Duration clock_lead(WallTime theirs, WallTime ours, Duration took) {
  const auto lead = theirs - ours;
  return lead > Duration::zero() ? lead : std::min(lead + took, Duration::zero());
}

MachineWatch::MachineWatch(model::Conditions known)
    : conditions_(std::move(known)),
      bytes_(restored(ConditionKind::disk_full, kDiskHolds, 0s)),
      inodes_(restored(ConditionKind::inodes_full, kDiskHolds, 0s)),
      clock_(restored(ConditionKind::clock_wrong, kClockHolds, kClockHolds.begin)) {}

MachineWatch::Fault MachineWatch::restored(ConditionKind kind, Lasting::Holds holds,
                                           Duration severe_after) const {
  const auto* known = model::find_condition(conditions_, kind);
  return {kind, Lasting(holds, known != nullptr),
          Lasting({severe_after, holds.end}, known != nullptr && known->severe)};
}

// `described.severe` is an observation, like `present`.
bool MachineWatch::judge(Fault& fault, bool present, model::Condition described, Instant now) {
  fault.present.observe(present, now);
  fault.severe.observe(present && described.severe, now);
  if (!fault.present.active() && !fault.severe.active())
    return model::set_condition(conditions_, fault.kind, std::nullopt);
  const auto* known = model::find_condition(conditions_, fault.kind);
  if (!present || (known != nullptr && known->severe == fault.severe.active())) return false;
  described.severe = fault.severe.active();
  return model::set_condition(conditions_, fault.kind, std::move(described));
}

bool MachineWatch::on_disks(const std::vector<DiskSpace>& disks, Instant now) {
  if (disks.empty()) return false;
  model::Condition bytes, inodes;
  const auto* full = shortest_disk(disks, kBytesMargin, bytes_.present.faulty());
  if (full != nullptr)
    bytes = {.severe = is_scarce(*full, kBytesMargin, bytes_.severe.faulty()),
             .subject = full->directory,
             .detail = std::format("the disk of {} is nearly full: {} of {} MiB were free", full->directory,
                                   full->free_bytes / kMebibyte, full->bytes / kMebibyte)};
  const auto broken = std::ranges::find(disks, true, &DiskSpace::unwritable);
  if (broken != disks.end())
    bytes = {.severe = true,
             .subject = broken->directory,
             .detail = std::format("the file system of {} is read-only, or has failed", broken->directory)};
  const auto* crowded = shortest_disk(disks, kInodesMargin, inodes_.present.faulty());
  if (crowded != nullptr)
    inodes = {.severe = is_scarce(*crowded, kInodesMargin, inodes_.severe.faulty()),
              .subject = crowded->directory,
              .detail = std::format("the disk of {} has too many files: {} of {} inodes were free",
                                    crowded->directory, crowded->free_inodes, crowded->inodes)};
  const bool changed = judge(bytes_, full != nullptr || broken != disks.end(), std::move(bytes), now);
  return judge(inodes_, crowded != nullptr, std::move(inodes), now) || changed;
}

bool MachineWatch::on_clock(Duration ahead, Instant now) {
  const auto skew = std::chrono::abs(ahead);
  return judge(clock_, skew >= kClockOff / (clock_.present.faulty() ? 2 : 1),
               {.severe = skew >= kClockFarOff / (clock_.severe.faulty() ? 2 : 1),
                .detail = std::format("its clock is {} {} the servers'",
                                      format_duration(std::chrono::round<std::chrono::seconds>(skew)),
                                      ahead == skew ? "ahead of" : "behind")},
               now);
}

model::Conditions disk_conditions(const std::vector<DiskSpace>& disks) {
  MachineWatch watch;
  for (const auto at : {Instant{}, Instant{} + kDiskHolds.begin}) watch.on_disks(disks, at);
  return watch.conditions();
}

}  // namespace core::watch
