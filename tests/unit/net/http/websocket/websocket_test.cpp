// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include <memory>

#include "net/http/websocket/websocket.h"
#include "tests/support/http_loopback.h"

using namespace net::http;
using Side = WebSocketFrames::Side;

namespace {

std::vector<std::string> fed(WebSocketFrames& frames, core::ByteView bytes) {
  std::vector<std::string> out;
  frames.feed(bytes, [&](core::ByteView message) { out.emplace_back(message); });
  return out;
}
// As a client sends it, masked with zeros.
std::string masked(unsigned char first, std::string_view payload) {
  return std::string(1, static_cast<char>(first)) + static_cast<char>(0x80 | payload.size()) +
         std::string(4, '\0') + std::string(payload);
}

// A server that answers each message with itself, and a client's socket to it.
struct Echo {
  Echo() {
    auto request = websocket_request("/echo", {});
    sent = request.headers;
    switching.emplace(
        http.t.loop, http.address, request, Switching::Options{},
        [this, request](core::Result<Switched> switched) {
          REQUIRE(switched.ok());
          CHECK(check_websocket(request, switched->head).ok());
          client.emplace(
              http.t.loop, std::move(switched->stream), std::move(switched->leftover), Side::client,
              WebSocket::Callbacks{
                  .on_message = [this](core::ByteView text) { heard.emplace_back(text), http.t.stop(); },
                  .on_end = [this](const WebSocketEnd& how) { client_end = how, http.t.stop(); }});
          http.t.stop();
        });
    http.t.run();
  }
  Headers sent;
  std::vector<std::string> heard;
  std::optional<WebSocketEnd> client_end, server_end;
  support::HttpLoopback http{[this](const Request& request, const Responder& responder) {
    auto accepted = accept_websocket(request);
    if (!accepted.ok()) return responder.send(Response::text(400, accepted.error().detail));
    responder.upgrade(std::move(*accepted), [this](net::uv::Stream stream, core::Bytes leftover) {
      server.emplace(http.t.loop, std::move(stream), std::move(leftover), Side::server,
                     WebSocket::Callbacks{
                         .on_message = [this](core::ByteView text) { server->send(text); },
                         .on_end = [this](const WebSocketEnd& how) { server_end = how, http.t.stop(); }});
    });
  }};
  std::optional<Switching> switching;
  std::optional<WebSocket> server, client;
};

}  // namespace

TEST_CASE("a WebSocket is accepted with the proof that RFC 6455 shows", "[http][websocket]") {
  Request request;
  CHECK_FALSE(accept_websocket(request).ok());
  request.headers.set("Connection", "keep-alive, Upgrade");
  request.headers.set("Upgrade", "websocket");
  request.headers.set("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ==");
  CHECK_FALSE(accept_websocket(request).ok());  // no version
  request.headers.set("Sec-WebSocket-Version", "13");
  const auto accepted = accept_websocket(request);
  REQUIRE(accepted.ok());
  CHECK(accepted->status == 101);
  CHECK(accepted->headers.find("Sec-WebSocket-Accept") == "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
}

TEST_CASE("messages arrive whole however they were cut", "[http][websocket]") {
  WebSocketFrames frames(Side::server);
  const auto bytes = masked(0x01, "hel") + masked(0x89, "?") + masked(0x80, "lo") + masked(0x81, "x");
  std::vector<std::string> got;
  for (const char c : bytes)
    for (auto& message : fed(frames, core::ByteView(&c, 1))) got.push_back(std::move(message));
  CHECK(got == std::vector<std::string>{"hello", "x"});
  CHECK(frames.take_output() == std::string("\x8a\x01?"));  // the ping in between is answered
  CHECK_FALSE(frames.ended());
}

TEST_CASE("what is no frame, unmasked or too large ends a WebSocket", "[http][websocket]") {
  const auto bytes =
      GENERATE(std::string("\x81\x01x"), std::string("\xff\xff\xff\xff"),
               std::string("\x81\xff\0\0\0\0\x7f\xff\xff\xffmaskx", 15), masked(0x81, "\xff\xfe"));
  WebSocketFrames frames(Side::server);
  CHECK(fed(frames, bytes).empty());
  REQUIRE(frames.ended());
  CHECK(frames.ended()->code == WebSocketEnd::kBroken);
  CHECK(frames.take_output().starts_with("\x88"));  // it is told so
  CHECK(fed(frames, masked(0x81, "late")).empty());
}

TEST_CASE("a goodbye carries its code and as much of its reason as fits", "[http][websocket]") {
  WebSocketFrames server(Side::server), client(Side::client);
  std::string reason(121, 'a');
  reason += "\u00e9\u00e9";
  server.close({.code = WebSocketEnd::kFailed, .reason = reason});
  CHECK(fed(client, server.take_output()).empty());
  REQUIRE(client.ended());
  CHECK(client.ended()->code == WebSocketEnd::kFailed);
  CHECK(client.ended()->reason == reason.substr(0, 123));
}

TEST_CASE("a goodbye that is no text is malformed, however it was cut", "[http][websocket]") {
  const auto bytes = masked(0x88, "\x03\xe8so\xff");
  const auto size = GENERATE(std::size_t{1}, std::size_t{100});
  WebSocketFrames frames(Side::server);
  for (std::size_t at = 0; at < bytes.size(); at += size) fed(frames, core::ByteView(bytes).substr(at, size));
  REQUIRE(frames.ended());
  CHECK(frames.ended()->code == WebSocketEnd::kBroken);
}

TEST_CASE("messages go to and fro until one side closes", "[http][websocket]") {
  Echo echo;
  echo.client->send("one");
  echo.http.t.run();
  const std::string large(700'000, 'x');
  echo.client->send(large);
  while (echo.heard.size() < 2) echo.http.t.run();
  CHECK(echo.heard == std::vector<std::string>{"one", large});
  echo.client->close({.code = WebSocketEnd::kNormal, .reason = "done"});
  while (!echo.client_end || !echo.server_end) echo.http.t.run();
  CHECK(echo.server_end->code == WebSocketEnd::kNormal);
  CHECK(echo.server_end->reason == "done");
  CHECK(echo.client_end->code == WebSocketEnd::kNormal);
}

TEST_CASE("who vanishes has closed without a word", "[http][websocket]") {
  Echo echo;
  echo.client.reset();
  while (!echo.server_end) echo.http.t.run();
  CHECK(echo.server_end->code == WebSocketEnd::kBroken);
}

TEST_CASE("an answer that keeps to HTTP is an error with its text", "[http][websocket]") {
  support::HttpLoopback http([](const Request&, const Responder& responder) {
    responder.send(Response::text(404, "nothing here"));
  });
  std::optional<core::Error> error;
  Switching switching(http.t.loop, http.address, websocket_request("/", {}), {},
                      [&](const core::Result<Switched>& switched) {
                        REQUIRE_FALSE(switched.ok());
                        error = switched.error();
                        http.t.stop();
                      });
  http.t.run();
  CHECK(error->code == core::Errc::not_found);
  CHECK(error->detail == "nothing here");
}
