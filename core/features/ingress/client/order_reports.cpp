// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/client/order_reports.h"

namespace core::client {
namespace {

constexpr Duration kLegoChecksApart = 3s;

}  // namespace

// The limit must be there at two checks, since a CA that is only busy asks for a short pause.
void OrderReports::on_checked(const AllocId& alloc, bool rate_limited, Instant now) {
  if (!std::exchange(running_.at(alloc), rate_limited) || !rate_limited)
    return checks_.until(alloc, now + kLegoChecksApart);
  running_.erase(alloc);
  ended_.insert(alloc);
  channel_.report(alloc.text, Send{alloc});
}

OrderReports::Output OrderReports::step(const Input& input, Now now) {
  if (const auto* seen = std::get_if<Seen>(&input)) {
    if (seen->stage != Stage::running) {
      running_.erase(seen->alloc);
      checks_.clear(seen->alloc);
    } else if (!knows(seen->alloc)) {
      running_[seen->alloc] = false;
      checks_.until(seen->alloc, now.at + kLegoChecksApart);
    }
    if (seen->stage == Stage::unwanted) {
      ended_.erase(seen->alloc);
      channel_.withdraw(seen->alloc.text);
    } else if (seen->stage == Stage::ended && ended_.insert(seen->alloc).second) {
      channel_.report(seen->alloc.text, Send{seen->alloc});
    }
  }
  if (const auto* reply = std::get_if<Replied>(&input)) {
    if (const auto alloc = checks_.take_caller(reply->call))
      on_checked(*alloc, reply->result.ok() && reply->as<Checked>()->rate_limited, now.at);
    else
      channel_.take_reported(*reply, now.at);
  }
  for (const auto& alloc : checks_.take_due(now.at)) checks_.call(alloc, Check{alloc});
  channel_.advance(now.at);
  return outbox_.take();
}

}  // namespace core::client
