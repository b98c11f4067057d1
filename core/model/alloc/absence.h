// SPDX-License-Identifier: MPL-2.0
// A task group's settings for when the node of its allocations disconnects, read from either spelling that a
// job may use: the disconnect block, or the older keys of the group.
#pragma once

#include <array>
#include <optional>
#include <string_view>
#include <vector>

#include "core/model/alloc/alloc.h"
#include "core/model/job/job.h"
#include "core/model/node/node.h"

namespace core::model {

// Which allocation to keep when a node reconnects and its allocation was replaced in the meantime.
enum class Stays { best_score, keep_original, keep_replacement, longest_running };
constexpr std::array<std::string_view, 4> words(Stays) {
  return {"best_score", "keep_original", "keep_replacement", "longest_running"};
}

struct Absence {
  Duration lost_after{};               // how long the node may take to reconnect with its allocations
  std::optional<Duration> stop_after;  // the client stops them after this time without a server
  bool replace = true;                 // place replacements in the meantime
  Stays stays = Stays::best_score;
  bool awaits_reboot = false;  // for limits::kRebootAwaited; unlike with lost_after, the node counts as down
  // The allocations are not marked as lost at once.
  bool forgives() const { return lost_after > Duration::zero() || !replace; }
};
// Whether it is an instance of a Compose service with published ports, which clients reach at its node's
// address.
bool has_nodes_address(const Allocation& alloc);
Absence absence(const TaskGroup& group);
// The settings of the allocation's group, in the job version that was placed. The defaults if the allocation
// has no job. Without settings, one that has its node's address awaits a reboot, until it is told to migrate.
Absence absence(const Allocation& alloc);

// When the servers stop waiting for the node and mark its allocations as lost; nullopt: never because of time
// alone. REQUIRES: node.away().
std::optional<WallTime> lost_at(const Absence& absence, const Node& node);
// Whether the allocation may still run on a disconnected node, and be kept when the node reconnects.
bool may_return(const Allocation& alloc);

// The status description of a node that reconnected, until it has reported the states of its "unknown"
// allocations.
inline constexpr const char* kAwaitsReports = "waiting for the states of its allocations";
bool awaits_reports(const std::vector<AllocPtr>& on_node);

// Its node is down, and it is not lost yet only because no other node has taken it. It serves nobody.
inline bool is_spared(const Allocation& alloc) {
  return alloc.client_status == ClientStatus::unknown && !absence(alloc).forgives();
}

}  // namespace core::model
