// SPDX-License-Identifier: MPL-2.0
// Judges the start of a new agent for `cluster init` and `join`: whether it makes progress, and whether it
// may still be ended.
#pragma once

#include <cstdint>
#include <optional>

#include "core/base/fields.h"
#include "core/base/time.h"

namespace core::server {

// The state of a server that has heard from its cluster, and is not ready yet.
struct CatchUp {
  std::uint64_t index = 0;  // of its state
  bool loading = false;     // a snapshot
  bool done = false;        // its state has its own admission
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Index", &CatchUp::index);
    visit("Loading", &CatchUp::loading);
    visit("Done", &CatchUp::done);
  }
};

class StartWatch {
 public:
  static constexpr Duration kStalledAfter = std::chrono::seconds(40);

  explicit StartWatch(WallTime started) : started_(started), progress_at_(started), outside_at_(started) {}

  // The agent has answered that it is not ready. `bytes`: the size of its state on disk, which grows while a
  // snapshot arrives.
  void observe(const std::optional<CatchUp>& catch_up, std::uint64_t bytes, WallTime now);

  bool is_stalled(WallTime now) const { return now - progress_at_ >= kStalledAfter; }
  // False in the first seconds without contact. A leader usually reaches the server then, and may promote it
  // between may_vote() and its end.
  bool is_settled(WallTime now) const;
  // False only if the server is known not to have heard from a leader, which promotes no such server.
  bool may_vote(WallTime now) const;

 private:
  WallTime started_, progress_at_;
  WallTime outside_at_;  // when the server was last known to be outside the cluster
  std::optional<CatchUp> last_;
  std::uint64_t bytes_ = 0;
};

}  // namespace core::server
