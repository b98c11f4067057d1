// SPDX-License-Identifier: MPL-2.0
#include "core/client/ingress/order_reports.h"

namespace core::client {

OrderReports::Output OrderReports::step(const Input& input, Now now) {
  if (const auto* seen = std::get_if<Seen>(&input)) {
    if (seen->stage == Stage::unwanted) {
      ended_.erase(seen->alloc);
      waits_.clear(seen->alloc);
    } else if (seen->stage == Stage::ended && ended_.try_emplace(seen->alloc, 1s, 30s).second) {
      waits_.call(seen->alloc, Send{seen->alloc});
    }
  }
  if (const auto* reply = std::get_if<Replied>(&input)) {
    const auto alloc = waits_.take_caller(reply->call);
    if (alloc && !reply->result.ok()) waits_.until(*alloc, now.at + ended_.at(*alloc).next());
  }
  for (const auto& alloc : waits_.take_due(now.at)) waits_.call(alloc, Send{alloc});
  return outbox_.take();
}

}  // namespace core::client
