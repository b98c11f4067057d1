// SPDX-License-Identifier: MPL-2.0
#include "net/uv/tcp.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <optional>
#include <vector>

#include "net/uv/tcp.h"
#include "tests/support/test_loop.h"

using net::uv::Stream;
using net::uv::TcpConnect;
using net::uv::TcpListener;

namespace {

constexpr rlim_t kLimit = 64;

struct FewFiles {
  rlimit before{};
  std::vector<int> taken;

  FewFiles() {
    REQUIRE(::getrlimit(RLIMIT_NOFILE, &before) == 0);
    rlimit few = before;
    few.rlim_cur = kLimit;
    REQUIRE(::setrlimit(RLIMIT_NOFILE, &few) == 0);
  }
  ~FewFiles() {
    for (const int fd : taken) ::close(fd);
    ::setrlimit(RLIMIT_NOFILE, &before);
  }
  // All but some of the last.
  void take() {
    while (taken.empty() || taken.back() < static_cast<int>(kLimit) - 12)
      taken.push_back(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  }
};

}  // namespace

TEST_CASE("a connection that would take one of the last descriptors is closed, and files can still be opened",
          "[uv][tcp]") {
  support::TestLoop t;
  int accepted = 0;
  std::optional<Stream> server, client;
  auto listener = TcpListener::listen(t.loop, support::kLoopback, [&](Stream stream) {
    ++accepted;
    server.emplace(std::move(stream));
    t.stop();
  });
  REQUIRE(listener.ok());
  const auto before = net::uv::turned_away();
  const auto connect = [&](auto done) {
    return TcpConnect(t.loop, listener->local(), std::chrono::seconds(5),
                      [&client, done](core::Result<Stream> connected) {
                        REQUIRE(connected.ok());
                        client.emplace(std::move(*connected));
                        done();
                      });
  };
  {
    FewFiles few;
    few.take();
    const auto attempt =
        connect([&] { client->read([](core::ByteView) {}, [&](const core::Status&) { t.stop(); }); });
    t.run();
    CHECK(accepted == 0);
    CHECK(net::uv::turned_away() == before + 1);
    const int file = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
    CHECK(file >= 0);
    ::close(file);
  }
  const auto attempt = connect([] {});
  t.run();
  CHECK(accepted == 1);
}
