// SPDX-License-Identifier: MPL-2.0
// The lane of each request.
#include "core/server/load/backlog.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/rpc_rights.h"

namespace core::server {

std::optional<Lane> lane_of_method(std::uint16_t method, bool forwarded) {
  switch (method) {
    case kMethodOf<UpdateNodeStatus>:
    case kMethodOf<AskStatus>:
      return std::nullopt;
    case kMethodOf<RenewLock>:
    case kMethodOf<TakeTurn>:
    case kMethodOf<FetchOrders>:
    case kMethodOf<ReportStandby>:
      return Lane::prompt;
    case kMethodOf<RegisterNode>:
      return forwarded ? Lane::forwarded : Lane::registrations;
    case kMethodOf<UpdateAllocs>:
    case kMethodOf<UpdateServices>:
      return forwarded ? Lane::forwarded : Lane::reports;
    case kMethodOf<WatchAssignment>:
      return Lane::fetches;
    default:
      return caller_of(method) == Caller::none ? Lane::writes : forwarded ? Lane::forwarded : Lane::fetches;
  }
}

Activity activity_of(Lane lane) {
  if (lane == Lane::watches) return Activity::watches;
  return lane <= Lane::writes || lane == Lane::prompt || lane == Lane::answers ? Activity::users
                                                                               : Activity::nodes;
}

}  // namespace core::server
