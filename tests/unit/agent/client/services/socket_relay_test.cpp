// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/socket_relay.h"

#include <catch2/catch.hpp>

#include <sys/stat.h>

#include <optional>

#include "net/uv/tcp.h"
#include "tests/support/temp_dir.h"
#include "tests/support/test_loop.h"

using namespace agent::client::services;
using net::uv::Stream;
using test::TempDir;

namespace {

// A server that answers what it got, whole, when the other side has finished.
struct Server {
  explicit Server(net::uv::Loop& loop)
      : listener(net::uv::TcpListener::listen(loop, {"127.0.0.1", 0}, [this](Stream stream) {
                   client.emplace(std::move(stream));
                   client->read([this](core::ByteView bytes) { got += bytes; },
                                [this](const core::Status&) {
                                  client->write(got);
                                  client->shutdown();
                                });
                 }).value()) {}
  std::optional<Stream> client;
  core::Bytes got;
  net::uv::TcpListener listener;
};

}  // namespace

TEST_CASE("what goes into a relay's socket comes out at its address, and back", "[services][relay]") {
  support::TestLoop t;
  TempDir dir;
  Server server(t.loop);
  REQUIRE(::mknod((dir / "way").c_str(), S_IFSOCK | 0600, 0) == 0);  // a killed agent left its own
  const auto relay =
      SocketRelay::open(t.loop, {dir.path(), "."}, "way", {"127.0.0.1", server.listener.local().port});
  REQUIRE(relay.ok());
  const core::Bytes much(3 << 20, 'x');
  core::Bytes back;
  std::optional<Stream> ours;
  net::uv::UnixConnect connect(t.loop, dir / "way", [&](core::Result<Stream> stream) {
    REQUIRE(stream.ok());
    ours.emplace(std::move(*stream));
    ours->read([&](core::ByteView bytes) { back += bytes; }, [&](const core::Status&) { t.stop(); });
    ours->write(much);
    ours->shutdown();
  });
  t.run();
  CHECK(back.size() == much.size());
  CHECK((back == much));
}

TEST_CASE("a relay to a closed port ends its connections", "[services][relay]") {
  support::TestLoop t;
  TempDir dir;
  std::uint16_t nobody = 0;
  { nobody = Server(t.loop).listener.local().port; }
  const auto relay = SocketRelay::open(t.loop, {dir.path(), "."}, "way", {"127.0.0.1", nobody});
  REQUIRE(relay.ok());
  std::optional<Stream> ours;
  std::size_t received = 0;
  net::uv::UnixConnect connect(t.loop, dir / "way", [&](core::Result<Stream> stream) {
    REQUIRE(stream.ok());
    ours.emplace(std::move(*stream));
    ours->read([&](core::ByteView bytes) { received += bytes.size(); },
               [&](const core::Status&) { t.stop(); });
  });
  t.run();  // fails unless the connection ends
  CHECK(received == 0);
}
