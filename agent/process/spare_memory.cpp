// SPDX-License-Identifier: MPL-2.0
#include "agent/process/spare_memory.h"

#include <algorithm>

#include "agent/process/heap.h"
#include "agent/process/resident.h"
#include "core/base/limits.h"

namespace agent {
namespace {

constexpr core::Duration kLookEvery = std::chrono::seconds(5);
// Searching the heap takes some milliseconds per 100 MiB. So it is only done when memory use has grown by
// this much since the last time.
constexpr std::uint64_t kGrownBytes = 16 * core::limits::kMiB;

std::uint64_t resident() { return metrics::resident_bytes().value_or(0); }

}  // namespace

SpareMemory::SpareMemory(net::uv::Loop& loop)
    : loop_(loop), kept_(resident()), timer_(loop, [this] { look(); }) {
  timer_.arm(loop_.now() + kLookEvery);
}

void SpareMemory::look() {
  timer_.arm(loop_.now() + kLookEvery);
  const auto now = resident();
  if (now < kept_ + std::max(kGrownBytes, kept_ / 8)) return;
  give_back_memory();
  kept_ = resident();
}

}  // namespace agent
