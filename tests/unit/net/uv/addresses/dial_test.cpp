// SPDX-License-Identifier: MPL-2.0
#include "net/uv/addresses/dial.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <optional>

#include "net/uv/tcp.h"
#include "tests/support/test_loop.h"

using core::Errc;
using net::uv::Address;
using net::uv::Dial;
using net::uv::Stream;
using net::uv::TcpListener;
using support::TestLoop;

namespace {

TcpListener listen(TestLoop& t, const Address& at = support::kLoopback) {
  auto listener = TcpListener::listen(t.loop, at, [](Stream) {});
  REQUIRE(listener.ok());
  return std::move(*listener);
}

// An address with a closed port.
Address nobody(TestLoop& t) { return listen(t).local(); }

// A port of this host that keeps silent: nothing accepts, and its backlog is full.
class FullQueue {
 public:
  FullQueue() {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof at;
    auto* where = reinterpret_cast<sockaddr*>(&at);
    REQUIRE(::bind(sockets_[0], where, size) == 0);
    REQUIRE(::listen(sockets_[0], 0) == 0);
    REQUIRE(::getsockname(sockets_[0], where, &size) == 0);
    port_ = ntohs(at.sin_port);
    REQUIRE(::connect(sockets_[1], where, size) == 0);
  }
  FullQueue(const FullQueue&) = delete;
  FullQueue& operator=(const FullQueue&) = delete;
  ~FullQueue() {
    for (const int socket : sockets_) ::close(socket);
  }
  Address address() const { return {"127.0.0.1", port_}; }

 private:
  int sockets_[2] = {::socket(AF_INET, SOCK_STREAM, 0), ::socket(AF_INET, SOCK_STREAM, 0)};
  std::uint16_t port_ = 0;
};

core::Result<Address> dial(TestLoop& t, std::vector<Address> addresses,
                           core::Duration timeout = std::chrono::seconds(10)) {
  std::optional<core::Result<Address>> out;
  const Dial dial(t.loop, std::move(addresses), timeout, [&](core::Result<Stream> stream) {
    out.emplace(stream.ok() ? core::Result<Address>(stream->peer()) : core::Result<Address>(stream.error()));
    t.stop();
  });
  t.run();
  return std::move(*out);
}

}  // namespace

TEST_CASE("whichever address answers is connected to, whatever stands before it", "[uv][dial]") {
  TestLoop t;
  const auto listener = listen(t);
  const auto there = listener.local();
  CHECK(*dial(t, {there}) == there);
  CHECK(*dial(t, {nobody(t), nobody(t), there}) == there);
  // The port is open for one address family only.
  CHECK(*dial(t, {{"::1", there.port}, there}) == there);
}

TEST_CASE("an address that keeps silent delays the next one for a moment only", "[uv][dial]") {
  TestLoop t;
  const auto listener = listen(t);
  const FullQueue silent;
  CHECK(*dial(t, {silent.address(), listener.local()}) == listener.local());
  const auto alone = dial(t, {silent.address()}, std::chrono::milliseconds(50));
  REQUIRE_FALSE(alone.ok());
  CHECK(alone.error().code == Errc::timeout);
}

TEST_CASE("when no address answers the last one's error is told, once", "[uv][dial]") {
  TestLoop t;
  const auto last = nobody(t);
  const auto failed = dial(t, {nobody(t), last});
  REQUIRE_FALSE(failed.ok());
  CHECK(failed.error().code == Errc::unavailable);
  CHECK_THAT(failed.error().detail, Catch::Contains(to_string(last)));
}

TEST_CASE("a name without addresses is not dialed", "[uv][dial]") {
  TestLoop t;
  std::optional<core::Error> error;
  const std::string name(300, 'x');  // too long for a name, so no name server is asked
  const Dial dial(t.loop, net::uv::HostPort{name, 1}, std::chrono::seconds(10),
                  [&](const core::Result<Stream>& stream) {
                    error = stream.error();
                    t.stop();
                  });
  t.run();
  REQUIRE(error);
  CHECK_THAT(error->detail, Catch::StartsWith("lookup " + name));
}
