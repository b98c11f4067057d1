// SPDX-License-Identifier: MPL-2.0
#include "net/tls/handshake.h"

#include <future>

#include "net/uv/tcp.h"
#include "tests/support/test_loop.h"
#include "tests/unit/net/tls/authority.h"

using namespace std::chrono_literals;
using net::tls::Handshake;
using net::tls::Session;
using net::uv::Stream;

namespace {

// A server's outcome of a handshake that its worker begins after `ahead` other jobs.
core::Status handshake_behind(int ahead, std::optional<core::Duration> backlog_max) {
  const support::Authority authority;
  support::TestLoop t;
  net::uv::Worker worker(t.loop, {});
  std::promise<void> submitted;
  const auto blocked = submitted.get_future().share();
  for (int i = 0; i < ahead; ++i)
    REQUIRE(worker.submit([blocked] { return blocked.wait(), core::ok_status(); }, nullptr).ok());

  auto outcome = core::ok_status();
  std::optional<Stream> accepted;
  std::optional<core::Result<Stream>> dialed;
  std::optional<Handshake> server, client;
  const auto on_hello = [&](core::ByteView hello) {
    server.emplace(
        t.loop, std::move(*accepted), std::make_unique<Session>(authority.server()),
        Handshake::Options{.worker = &worker, .backlog_max = backlog_max, .arrived = core::Bytes(hello)},
        [&](const core::Result<Stream>& stream) {
          if (!stream.ok()) outcome = stream.error();
          t.stop();
        });
    submitted.set_value();
  };
  const auto listener = net::uv::TcpListener::listen(t.loop, support::kLoopback, [&](Stream stream) {
    accepted.emplace(std::move(stream)).read(on_hello, [](const core::Status&) {});
  });
  const net::uv::TcpConnect dial(t.loop, listener->local(), 10s, [&](core::Result<Stream> stream) {
    client.emplace(t.loop, std::move(stream).value(),
                   std::make_unique<Session>(authority.client(), "localhost"), Handshake::Options{},
                   [&](core::Result<Stream> done) { dialed.emplace(std::move(done)); });
  });
  t.run();
  return outcome;
}

}  // namespace

TEST_CASE("a handshake that waits too long behind many others is refused without its work", "[tls]") {
  const auto late = handshake_behind(100, 0ns);
  REQUIRE_FALSE(late.ok());
  CHECK(late.error().code == core::Errc::busy);
  CHECK(handshake_behind(100, 1h).ok());
  CHECK(handshake_behind(100, std::nullopt).ok());
  CHECK(handshake_behind(1, 0ns).ok());
}
