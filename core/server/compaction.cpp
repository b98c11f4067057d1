// SPDX-License-Identifier: MPL-2.0
#include "core/server/compaction.h"

#include <algorithm>

#include "core/base/limits.h"

namespace core::server {
namespace {

// The budget on a large disk. It is more than the default number of ordinary entries take.
constexpr std::uint64_t kBudgetUsual = 256 * limits::kMiB;
constexpr std::uint64_t kBudgetLeast = 2 * limits::kMiB;
// The budget is at most this part of the space that the log could have.
constexpr std::uint64_t kSpaceParts = 8;

}  // namespace

// A snapshot writes the whole state, so a large state gets a large budget.
std::uint64_t Compaction::budget() const {
  return std::clamp((disk_.free + disk_.log) / kSpaceParts, std::max(kBudgetLeast, disk_.snapshot / 4),
                    std::max(kBudgetUsual, disk_.snapshot));
}

void Compaction::on_measured(const DiskMeasured& disk) {
  disk_ = disk;
  oversized_ = disk.log > 3 * budget() + 2 * limits::kSegmentBytes + 2 * piece_bytes_;
}

bool Compaction::take_due(Index applied, bool forced) {
  if (applied <= last_snapshot_) return false;
  // A snapshot that does not fit would only take the space that writes still have.
  const bool by_size = (bytes_ >= budget() || oversized_) && disk_.free > disk_.snapshot;
  if (!forced && !by_size && applied.value - last_snapshot_.value < entries_max_) return false;
  last_snapshot_ = applied;
  bytes_ = piece_bytes_ = 0;
  oversized_ = false;
  return true;
}

bool Compaction::can_wait() const {
  constexpr std::uint64_t kCostly = 32 * limits::kMiB, kPutOff = 8 * kBudgetUsual;
  return disk_.snapshot + bytes_ > kCostly && bytes_ < kPutOff &&
         std::max(bytes_, disk_.log) < disk_.free / kSpaceParts;
}

std::uint64_t Compaction::trailing(std::uint64_t configured) const {
  return disk_.log > budget() ? 0 : configured;
}

}  // namespace core::server
