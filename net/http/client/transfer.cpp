// SPDX-License-Identifier: MPL-2.0
#include "net/http/client/transfer.h"

#include <cstdlib>
#include <optional>
#include <utility>

#include "net/http/client/proxy.h"
#include "net/uv/timer.h"

namespace net::http {
namespace {

constexpr core::Duration kTransferSilence = std::chrono::minutes(1);

}  // namespace

core::Result<Response> transfer(const Url& url, Outgoing request, const BodySink& sink) {
  uv::Loop loop;
  std::optional<core::Result<Response>> outcome;
  const auto end = [&](core::Result<Response> result) {
    if (!outcome) outcome.emplace(std::move(result));
    loop.stop();
  };
  uv::Timer silence(loop, [&] {
    end(core::Error{core::Errc::timeout, "the transfer timed out: no data for one minute"});
  });
  const auto moved = [&] { silence.arm(loop.now() + kTransferSilence); };
  request.timeout = core::Duration::zero();
  request.headers.set("Connection", "close");
  if (request.more)
    request.more = [&, more = std::move(request.more)] {
      moved();
      return more();
    };
  TRY(const auto server, route_by_proxy(loop, url, request, ::getenv));
  Response head;
  Client client(loop);
  moved();
  client.stream(
      server, std::move(request), [&](const Response& arrived) { head = arrived; },
      [&](core::ByteView piece) {
        moved();
        if (outcome) return;
        if (auto taken = sink(head, piece); !taken.ok()) end(std::move(taken).error());
      },
      end);
  loop.run();
  ASSERT(outcome.has_value());
  return std::move(*outcome);
}

}  // namespace net::http
