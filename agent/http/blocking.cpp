// SPDX-License-Identifier: MPL-2.0
#include "agent/http/blocking.h"

#include <memory>

namespace agent::http {

void end_with_client(const net::http::Responder& responder, core::server::Query& query) {
  using core::server::Cancellation;
  if (responder.gone()) query.min_index = 0;
  if (query.min_index == 0) return;
  if (!query.cancellation) query.cancellation = std::make_shared<Cancellation>();
  responder.on_gone([weak = std::weak_ptr(query.cancellation)] {
    if (const auto cancellation = weak.lock()) cancellation->cancel(Cancellation::Mode::answer_now);
  });
}

// Every route accepts `wait`; if it is given twice, the first counts.
std::optional<net::http::Request> without_waiting(const net::http::Request& request) {
  if (request.method != net::http::Method::get || request.query.get("index").value_or("").empty())
    return std::nullopt;
  auto out = request;
  out.target.insert(out.target.find('?') + 1, "wait=1ms&");
  return out;
}

}  // namespace agent::http
