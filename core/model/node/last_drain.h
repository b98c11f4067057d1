// SPDX-License-Identifier: MPL-2.0
// A node's most recent drain, running or finished, reconstructed from the node's events.
#pragma once

#include "core/model/node/node.h"

namespace core::model {

enum class DrainStatus { draining, complete, canceled };
constexpr std::array<std::string_view, 3> words(DrainStatus) { return {"draining", "complete", "canceled"}; }

struct LastDrain {
  Timestamp started_at, updated_at;
  DrainStatus status = DrainStatus::draining;
  std::string accessor_id;  // always empty: the events do not say who started the drain
  std::map<std::string, std::string> meta;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("StartedAt", &LastDrain::started_at);
    visit("UpdatedAt", &LastDrain::updated_at);
    visit("Status", &LastDrain::status);
    visit("AccessorID", &LastDrain::accessor_id);
    visit("Meta", &LastDrain::meta);
  }
};

using NodeEvents = std::vector<Shared<NodeEvent>>;

std::optional<LastDrain> last_drain(const NodeEvents& events);
// In LastDrain::meta: what was still on the node when its drain ended.
inline constexpr const char* kLeftBehind = "left_behind";
// Marks the drains of clients before v0.8, in LastDrain::meta. For those a drain is a mode of the node, which
// stays on when the last allocation has left.
inline constexpr const char* kDrainMode = "drain_mode";
// Whether such a drain was begun, and neither ended nor followed by a change of eligibility.
bool is_in_drain_mode(const NodeEvents& events);
// The index of the event to drop when there are too many: the oldest one that last_drain() does not need.
// REQUIRES: there is an event.
std::size_t least_missed(const NodeEvents& events);

}  // namespace core::model
