// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/client/order_reports.h"

namespace core::client {

OrderReports::Output OrderReports::step(const Input& input, Now now) {
  if (const auto* seen = std::get_if<Seen>(&input)) {
    if (seen->stage == Stage::unwanted) {
      ended_.erase(seen->alloc);
      channel_.withdraw(seen->alloc.text);
    } else if (seen->stage == Stage::ended && ended_.insert(seen->alloc).second) {
      channel_.report(seen->alloc.text, Send{seen->alloc});
    }
  }
  if (const auto* reply = std::get_if<Replied>(&input)) channel_.take_reported(*reply, now.at);
  channel_.advance(now.at);
  return outbox_.take();
}

}  // namespace core::client
