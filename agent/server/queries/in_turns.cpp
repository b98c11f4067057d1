// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/in_turns.h"

#include <utility>

namespace agent::server {
namespace {

// The time for this work in each turn. Other requests then wait for a few such turns at most, and should be
// answered within 50 ms.
constexpr core::Duration kSlice = std::chrono::milliseconds(5);

}  // namespace

InTurns::InTurns(net::uv::Loop& loop) : loop_(loop), next_turn_(loop, [this] { begin_turn(); }) {}

void InTurns::run(Lane lane, std::function<void()> work) {
  if (!began_) {
    began_ = loop_.now();
    next_turn_.schedule();
  }
  if (queued_[lane].empty() && has_time()) return work();
  queued_[lane].push_back(std::move(work));
}

bool InTurns::has_time() const { return loop_.now() - *began_ < kSlice; }

void InTurns::begin_turn() {
  began_.reset();
  if (idle()) return;
  began_ = loop_.now();
  next_turn_.schedule();
  while (!idle() && has_time())
    for (auto& lane : queued_) {
      if (lane.empty()) continue;
      const auto work = std::move(lane.front());
      lane.pop_front();
      work();
    }
}

}  // namespace agent::server
