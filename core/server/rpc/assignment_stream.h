// SPDX-License-Identifier: MPL-2.0
// The items that a server sends to a client that watches its assignment: all of it at first and after most
// changes, and only the new allocations if the others are as they were. Otherwise filling a node with n
// allocations would send n²/2 ids.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/model/view.h"
#include "core/server/rpc/client_api.h"

namespace core::server {

class AssignmentStream {
 public:
  explicit AssignmentStream(const WatchAssignment& asked) : node_(asked.node), additions_(asked.additions) {}

  const NodeId& node() const { return node_; }
  // No value if the assignment is as it was last time. `host_volumes`: see Assignment.
  std::optional<Assignment> next(const model::StateView& view, const std::string& host_volumes);

  // Whether the last item held allocations back, or kept data that is being copied. That ends on other nodes,
  // or without a change of any assignment, so next() is to be called every kWaitsPoll as long as this is
  // true.
  bool waiting() const { return !waits_.empty() || copying_; }
  static constexpr Duration kWaitsPoll = std::chrono::milliseconds(200);

 private:
  struct Sent {
    Index index;
    std::uint64_t digest = 0;  // of its allocations: far smaller than a copy of their ids
    std::string host_volumes;
  };
  NodeId node_;
  bool additions_;
  std::optional<Sent> sent_;
  std::map<AllocId, model::Predecessor> waits_;  // of the last item
  std::vector<AllocId> kept_;                    // likewise
  std::string images_;                           // likewise
  bool copying_ = false;
};

// The allocations that answer the request.
std::vector<model::AllocPtr> allocs_to_send(const FetchAllocs& asked, const model::StateView& view);

// The client's side: makes `item` whole. `whole`: the allocations of the last item; they are updated.
void complete(Assignment& item, std::map<AllocId, Index>& whole);

}  // namespace core::server
