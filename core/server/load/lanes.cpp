// SPDX-License-Identifier: MPL-2.0
// The lane of each request.
#include "core/server/load/backlog.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/rpc_rights.h"

namespace core::server {

std::optional<Lane> lane_of_method(std::uint16_t method, bool forwarded) {
  switch (method) {
    case UpdateNodeStatus::kMethod:
    case AskStatus::kMethod:
      return std::nullopt;
    case RenewLock::kMethod:
    case TakeTurn::kMethod:
      return Lane::prompt;
    case RegisterNode::kMethod:
      return forwarded ? Lane::forwarded : Lane::registrations;
    case UpdateAllocs::kMethod:
    case UpdateServices::kMethod:
      return forwarded ? Lane::forwarded : Lane::reports;
    case WatchAssignment::kMethod:
      return Lane::fetches;
    default:
      break;
  }
  const auto* request = rpc_request(method);
  if (request == nullptr || request->caller == Caller::none) return Lane::writes;
  return request->prompt ? Lane::prompt : forwarded ? Lane::forwarded : Lane::fetches;
}

Activity activity_of(Lane lane) {
  if (lane == Lane::watches) return Activity::watches;
  return lane <= Lane::writes || lane == Lane::prompt || lane == Lane::answers ? Activity::users
                                                                               : Activity::nodes;
}

}  // namespace core::server
