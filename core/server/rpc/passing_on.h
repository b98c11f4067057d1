// SPDX-License-Identifier: MPL-2.0
// Requests between servers that only the leader can carry out (core/server/cluster/peer_api.h).
#pragma once

#include <utility>

#include "core/base/result.h"

namespace core::server {

// The request as a follower sends it to the leader. It is passed on only once: two servers that each take
// the other for the leader would otherwise send it back and forth.
template <class Ask>
Result<Ask> for_leader(Ask ask, bool leader_known) {
  if (!leader_known || std::exchange(ask.passed_on, true)) return Error{Errc::no_leader, "No cluster leader"};
  return ask;
}

}  // namespace core::server
