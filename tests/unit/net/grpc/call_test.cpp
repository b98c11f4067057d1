// SPDX-License-Identifier: MPL-2.0
#include "net/grpc/call.h"

#include <algorithm>

#include "tests/support/grpc_server.h"
#include "tests/support/temp_dir.h"
#include "tests/support/test_loop.h"

using core::Errc;
using net::grpc::Call;
using net::grpc::Exchange;
using net::grpc::Request;
using support::GrpcReply;
using support::GrpcServer;
using support::TestLoop;

namespace {

struct Rig {
  TestLoop t;
  test::TempDir dir;
  std::string socket = dir / "s";

  core::Result<core::Bytes> call(core::Bytes message, core::Duration timeout = std::chrono::seconds(10)) {
    std::optional<core::Result<core::Bytes>> out;
    Call call(t.loop, socket, {"/a.B/C", std::move(message), timeout}, [&](core::Result<core::Bytes> answer) {
      out = std::move(answer);
      t.stop();
    });
    t.run();
    return *out;
  }
  core::Error error(GrpcReply reply) {
    GrpcServer server(t.loop, socket, [&](const auto&, const auto&) { return reply; });
    auto answer = call("x");
    REQUIRE(!answer.ok());
    return answer.error();
  }
};

}  // namespace

TEST_CASE("A call brings its message and returns with the answer, however large") {
  Rig rig;
  std::string asked;
  GrpcServer server(rig.t.loop, rig.socket, [&](const std::string& method, const core::Bytes& message) {
    asked = method;
    return GrpcReply{.message = message + message};
  });
  const auto size = GENERATE(std::size_t{0}, std::size_t{1}, std::size_t{300'000});
  const core::Bytes message(size, 'x');
  const auto answer = rig.call(message);
  REQUIRE(answer.ok());
  CHECK(*answer == message + message);
  CHECK(asked == "/a.B/C");
  const auto said = [&](const char* header) {
    return std::find(server.headers.begin(), server.headers.end(), header) != server.headers.end();
  };
  CHECK(said("te: trailers"));
  CHECK(said("content-type: application/grpc"));
  CHECK(said("grpc-timeout: 10000m"));
}

TEST_CASE("What a server says of a call that failed is told in one sentence") {
  Rig rig;
  CHECK(rig.error({.status = "5", .text = "no disk %22a%22"}) ==
        core::Error{Errc::not_found, "not found: no disk \"a\""});
  CHECK(rig.error({.status = "12"}) == core::Error{Errc::unsupported, "unimplemented"});
  CHECK(rig.error({.status = "99", .text = "odd"}) == core::Error{Errc::rejected, "status 99: odd"});
}

TEST_CASE("What is no gRPC answer is told as such") {
  Rig rig;
  CHECK(rig.error({.status = "", .http_status = "404"}).detail == "no gRPC answer: HTTP status 404");
  CHECK(rig.error({.status = ""}).detail == "no gRPC answer: the response ends without a status");
  CHECK(rig.error({.body = ""}).detail == "no gRPC answer: the response has no message");
  CHECK(rig.error({.body = core::Bytes("\1\0\0\0\1x", 6)}).detail ==
        "the gRPC response is compressed, but this client does not support compression");
  CHECK(rig.error({.body = core::Bytes("\0\0\0\0\2x", 6)}).detail ==
        "no gRPC answer: the message's size does not match its length prefix");
  CHECK(rig.error({.body = core::Bytes("\0\x7F\0\0\2x", 6)}).code == Errc::too_large);
}

TEST_CASE("A call ends in time, whoever keeps silent") {
  Rig rig;
  GrpcServer server(rig.t.loop, rig.socket,
                    [](const auto&, const auto&) { return GrpcReply{.silent = true}; });
  CHECK(rig.call("x", std::chrono::milliseconds(20)).error().code == Errc::timeout);
}

TEST_CASE("Who closes the connection, or speaks something else, or is not there, has not answered") {
  Rig rig;
  CHECK(rig.call("x").error().detail.starts_with("connect to " + rig.socket));
  const std::string words = GENERATE("", "HTTP/1.1 400 Bad Request\r\n\r\n");
  std::optional<net::uv::Stream> stream;
  auto listener = net::uv::UnixListener::listen(rig.t.loop, rig.socket, [&](net::uv::Stream made) {
    stream.emplace(std::move(made));
    if (!words.empty()) stream->write(core::Bytes(words));
    stream->shutdown();
  });
  REQUIRE(listener.ok());
  const auto error = rig.call("x").error();
  CAPTURE(words, error.detail);
  CHECK(error.detail.starts_with(words.empty() ? "the server closed the connection"
                                               : "no gRPC answer: the server does not speak valid HTTP/2"));
}

TEST_CASE("An answer whose end is malformed is none, though its status came first") {
  const auto frame = [](char type, char flags, char stream, const std::string& payload) {
    return std::string{0, 0, static_cast<char>(payload.size()), type, flags, 0, 0, 0, stream} + payload;
  };
  const auto answer =
      frame(4, 0, 0, "") + frame(1, 4, 1, "\x88") + frame(0, 0, 1, GrpcServer::framed("hello"));
  const std::string status = std::string{0, 11} + "grpc-status" + '\1' + '0';
  const std::string no_header = "\x80";
  for (const bool good : {true, false}) {
    Exchange exchange({"/a.B/C", "x", std::chrono::seconds(1)});
    exchange.take_output();
    for (const char byte : answer + frame(1, 5, 1, good ? status : status + no_header)) {
      exchange.feed({&byte, 1});
      exchange.take_output();
    }
    REQUIRE(exchange.over());
    CHECK(exchange.take_outcome().ok() == good);
  }
}

TEST_CASE("A call that is given up tells nothing") {
  Rig rig;
  GrpcServer server(rig.t.loop, rig.socket, [&](const auto&, const auto&) {
    rig.t.stop();
    return GrpcReply{};
  });
  std::optional<Call> call;
  call.emplace(rig.t.loop, rig.socket, Request{"/a.B/C", "x", std::chrono::seconds(5)},
               [](const core::Result<core::Bytes>&) { FAIL("it was given up"); });
  rig.t.run();
  call.reset();
  rig.t.loop.defer([&] { rig.t.stop(); });
  rig.t.run();
}
