// SPDX-License-Identifier: MPL-2.0
// Spreads work over several turns of the event loop. One change may wake thousands of waiting requests; if
// all were answered in one turn, every other request would wait until the last one is done.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <optional>

#include "net/uv/loop.h"

namespace agent::server {

class InTurns {
 public:
  explicit InTurns(net::uv::Loop& loop);

  // The lanes alternate, so that a query that does not block is not the last behind thousands that did.
  enum Lane { plain, blocking };
  // Runs `work` now if this turn has time left, else in a later turn. Keeps the order of a lane's calls.
  void run(Lane lane, std::function<void()> work);

 private:
  void begin_turn();
  bool has_time() const;
  bool idle() const { return queued_[plain].empty() && queued_[blocking].empty(); }

  net::uv::Loop& loop_;
  std::array<std::deque<std::function<void()>>, 2> queued_;  // by lane
  std::optional<core::Instant> began_;                       // when this turn's work began
  net::uv::Deferred next_turn_;
};

}  // namespace agent::server
