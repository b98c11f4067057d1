// SPDX-License-Identifier: MPL-2.0
#include "core/base/limits.h"
#include "tests/support/rpc_loopback.h"

using core::Bytes;
using core::ByteView;
using core::Errc;
using net::uv::Stream;
using namespace std::chrono_literals;

namespace {

constexpr net::rpc::Method kTunnel = 81;

// One end of a tunnel, and all that has come out of it.
struct End {
  void read(support::TestLoop& t) {
    stream->read(
        [this, &t](ByteView bytes) {
          got += bytes;
          t.stop();
        },
        [this, &t](const core::Status& how) {
          ends.push_back(how.ok() ? "finished" : "broken");
          t.stop();
        });
  }
  std::optional<Stream> stream;
  Bytes got;
  std::vector<std::string> ends;
};

struct Tunnels : support::RpcLoopback {
  explicit Tunnels(Credentials credentials = nullptr) : RpcLoopback(std::move(credentials)) {
    dispatcher.on_request(kTunnel, net::rpc::kAnyone, [this](const net::rpc::Inbound& in) {
      far.stream.emplace(in.reply.tunnel().value());
    });
  }
  core::Status open(net::rpc::Method method = kTunnel, core::Duration timeout = 20s) {
    auto outcome = core::ok_status();
    pool->tunnel({address}, method, "", {.timeout = timeout}, [&](core::Result<Stream> made) {
      if (made.ok())
        near.stream.emplace(std::move(*made));
      else
        outcome = made.error();
      t.stop();
    });
    t.run();
    return outcome;
  }
  void until(const std::function<bool()>& holds) {
    while (!holds()) t.run();
  }
  End near, far;
};

Bytes numbers(std::size_t bytes) {
  Bytes out;
  for (int i = 0; out.size() < bytes; ++i) out += std::to_string(i) + " ";
  return out;
}

}  // namespace

TEST_CASE("a tunnel carries bytes both ways, and each direction ends by itself", "[rpc][tunnel]") {
  Tunnels rpc(GENERATE(false, true) ? Tunnels::server_credentials() : nullptr);
  REQUIRE(rpc.open().ok());
  const auto there = numbers(3'000'000), back = numbers(1'000'000);
  rpc.near.read(rpc.t);
  rpc.far.read(rpc.t);
  bool written = false;
  rpc.near.stream->write(there, [&](const core::Status& how) { written = how.ok(); });
  rpc.near.stream->shutdown();
  rpc.until([&] { return !rpc.far.ends.empty(); });
  CHECK(written);
  CHECK((rpc.far.got == there));
  CHECK(rpc.near.ends.empty());
  rpc.far.stream->write(back);
  rpc.far.stream->shutdown();
  rpc.until([&] { return !rpc.near.ends.empty(); });
  CHECK((rpc.near.got == back));
  CHECK(rpc.near.ends == std::vector<std::string>{"finished"});
  CHECK(rpc.far.ends == std::vector<std::string>{"finished"});
}

TEST_CASE("a tunnel that is not read holds up its writer, and no other call", "[rpc][tunnel]") {
  Tunnels rpc;
  REQUIRE(rpc.open().ok());
  const bool outward = GENERATE(false, true);
  auto &writer = outward ? rpc.near : rpc.far, &reader = outward ? rpc.far : rpc.near;
  reader.read(rpc.t);
  reader.stream->pause();
  const auto much = numbers(5'000'000);
  int drained = 0;
  writer.stream->on_drained([&] { ++drained; });
  writer.stream->write(much);
  for (int i = 0; i < 50; ++i) REQUIRE(rpc.call(Tunnels::kEcho, "meanwhile").ok());
  CHECK(reader.got.empty());
  CHECK(writer.stream->queued_bytes() == much.size() - core::limits::kStreamWindowBytes);
  CHECK(drained == 0);
  reader.stream->resume();
  rpc.until([&] { return reader.got.size() >= much.size(); });
  CHECK((reader.got == much));
  CHECK(drained == 1);
}

TEST_CASE("what was sent before an end was closed arrives, and writing to that end breaks the tunnel",
          "[rpc][tunnel]") {
  Tunnels rpc;
  REQUIRE(rpc.open().ok());
  rpc.far.stream->write("last words");
  rpc.far.stream.reset();
  rpc.near.read(rpc.t);
  rpc.until([&] { return !rpc.near.ends.empty(); });
  CHECK(rpc.near.got == "last words");
  REQUIRE(rpc.call(Tunnels::kEcho, "").ok());
  rpc.near.stream->write("anybody there?");
  rpc.until([&] { return rpc.near.ends.size() == 2; });
  CHECK(rpc.near.ends == std::vector<std::string>{"finished", "broken"});
  rpc.pool->drop_idle_except({});
  CHECK_FALSE(rpc.pool->connected(rpc.address));  // no call is left
}

TEST_CASE("a tunnel does not seem complete if bytes were dropped or its connection is lost",
          "[rpc][tunnel]") {
  Tunnels rpc;
  REQUIRE(rpc.open().ok());
  rpc.near.read(rpc.t);
  SECTION("the other end is closed with bytes in its queue") {
    rpc.far.stream->write(numbers(1'000'000));
    rpc.far.stream.reset();
  }
  SECTION("the peer is gone") { rpc.server.reset(); }
  SECTION("our connection is destroyed") { rpc.pool.reset(); }
  rpc.until([&] { return !rpc.near.ends.empty(); });
  CHECK(rpc.near.ends == std::vector<std::string>{"broken"});
}

TEST_CASE("an open tunnel keeps its connection, and may be destroyed by its own callback", "[rpc][tunnel]") {
  Tunnels rpc;
  REQUIRE(rpc.open().ok());
  rpc.pool->drop_idle_except({});
  CHECK(rpc.pool->connected(rpc.address));
  rpc.near.stream->read([&](ByteView) { rpc.near.stream.reset(); },
                        [](const core::Status&) { FAIL("the stream is destroyed"); });
  rpc.far.read(rpc.t);
  rpc.far.stream->write("one");
  rpc.far.stream->write("two");
  rpc.until([&] { return !rpc.far.ends.empty(); });
  CHECK(rpc.far.ends == std::vector<std::string>{"finished"});
}

TEST_CASE("a peer that opens no tunnel gives an error", "[rpc][tunnel]") {
  Tunnels rpc;
  CHECK(rpc.open(99).error().code == Errc::unsupported);
  CHECK(rpc.open(Tunnels::kServerOnly).error().code == Errc::denied);
  CHECK(rpc.open(Tunnels::kEcho).error().detail == "the peer ended the RPC request without opening a tunnel");
  CHECK(rpc.open(Tunnels::kKeep, 20ms).error().code == Errc::timeout);
  CHECK(rpc.call(0xffff, "no id").error().detail ==
        "cannot open the RPC tunnel: its request is unknown, timed out or was cancelled");
}
