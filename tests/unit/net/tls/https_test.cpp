// SPDX-License-Identifier: MPL-2.0
// The HTTP server and client over TLS: what works on plain connections must work here, too.
#include <optional>

#include "net/http/websocket/websocket.h"
#include "tests/support/http_loopback.h"
#include "tests/support/raw_client.h"
#include "tests/unit/net/tls/authority.h"

using core::Bytes;
using net::http::Outgoing;
using net::http::Request;
using net::http::Responder;
using net::http::Response;
using net::http::ServerOptions;
using support::Authority;
using support::HttpLoopback;
using support::RawClient;

namespace {

void echo(const Request& request, const Responder& responder) {
  responder.send(Response::text(200, std::to_string(request.peer.port) + " " + request.body));
}

ServerOptions with(net::tls::ContextPtr context) {
  ServerOptions out;
  out.tls = std::move(context);
  return out;
}

std::string refusal(const core::Result<Response>& response) {
  return response.ok() ? "" : response.error().detail;
}

}  // namespace

TEST_CASE("requests of a kept connection are answered, large ones too", "[tls][https]") {
  const Authority authority;
  HttpLoopback http(echo, with(authority.server()));
  const auto tls = authority.client();
  std::string port;
  for (const std::size_t size : {0U, 5U, 3'000'000U}) {
    const Bytes body(size, 'b');
    const auto response = http.try_call({.method = net::http::Method::put, .body = body, .tls = tls});
    REQUIRE(response.ok());
    const auto text = response->body.text();
    if (port.empty()) port = text.substr(0, text.find(' '));
    CHECK((text == port + " " + body));  // the same connection
  }
}

TEST_CASE("a stream arrives piece by piece, and its end is seen", "[tls][https]") {
  const Authority authority;
  std::optional<Responder> streaming;
  HttpLoopback http(
      [&](const Request&, const Responder& responder) {
        streaming = responder;
        streaming->start(Response::empty(200));
        streaming->write("one");
      },
      with(authority.server()));
  Bytes received;
  std::optional<core::Result<Response>> outcome;
  http.client.stream(
      http.address, {.tls = authority.client()}, {},
      [&](core::ByteView piece) {
        received += piece;
        if (received == "one") streaming->write("two");
        if (received == "onetwo") streaming->finish();
      },
      [&](core::Result<Response> result) {
        outcome.emplace(std::move(result));
        http.t.stop();
      });
  http.t.run();
  CHECK(received == "onetwo");
  CHECK(outcome->ok());
  streaming.reset();
}

TEST_CASE("a handler learns that its client has gone", "[tls][https]") {
  const Authority authority;
  std::optional<Responder> waiting;
  bool gone = false;
  net::http::Client::CallId call = 0;
  HttpLoopback* loopback = nullptr;
  HttpLoopback http(
      [&](const Request&, const Responder& responder) {
        waiting = responder;
        waiting->on_gone([&] {
          gone = true;
          loopback->t.stop();
        });
        loopback->t.loop.defer([&] { loopback->client.cancel(call); });
      },
      with(authority.server()));
  loopback = &http;
  call = http.client.send(http.address, {.tls = authority.client()}, {});
  http.t.run();
  CHECK(gone);
  waiting.reset();
}

TEST_CASE("a plain request to an https port is told so", "[tls][https]") {
  const Authority authority;
  HttpLoopback http(echo, with(authority.server()));
  const net::uv::Address address{http.address.host, http.address.port};
  RawClient client(http.t, address, "GET / HTTP/1.1\r\nHost: a\r\n\r\n", false);
  http.t.run();
  CHECK(client.received() ==
        "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n");
}

TEST_CASE("an https request to a plain port fails with a hint", "[tls][https]") {
  const Authority authority;
  HttpLoopback http(echo);
  CHECK(refusal(http.try_call({.tls = authority.client()})) ==
        "http: server gave HTTP response to HTTPS client");
}

TEST_CASE("who does not finish the handshake in time is dropped and counted no more", "[tls][https]") {
  const Authority authority;
  auto options = with(authority.server());
  options.handshake_timeout = std::chrono::milliseconds(50);
  options.connections_per_address_max = 1;
  std::vector<std::string> told;
  options.on_bad_handshake = [&](const net::uv::Address&, const core::Error& why) {
    told.push_back(why.detail);
  };
  HttpLoopback http(echo, options);
  const net::uv::Address address{http.address.host, http.address.port};
  for (const Bytes begin : {"", "\x16\x03\x01"}) {
    RawClient client(http.t, address, begin, false);
    http.t.run();
    CHECK(client.received().empty());
  }
  CHECK(told == std::vector<std::string>(2, "net/http: TLS handshake timeout"));
  RawClient next(http.t, address, "GET / HTTP/1.1\r\n\r\n", false);
  http.t.run();
  CHECK_FALSE(next.received().empty());
}

TEST_CASE("a client without the certificate that is wanted learns why", "[tls][https]") {
  const Authority authority;
  HttpLoopback http(
      echo, with(authority.server(
                {.cert_file = {}, .key_file = {}, .ca_file = authority.ca_file(), .verify_client = true})));
  CHECK(refusal(http.try_call({.tls = authority.client()})) == "remote error: tls: certificate required");
  const auto files = authority.sign({.name = "cli", .names = {"cli"}, .serves = false, .days = 1});
  CHECK(
      http.try_call({.tls = authority.client({.cert_file = files.certificate, .key_file = files.key})}).ok());
}

TEST_CASE("a new certificate is for new connections, and the others go on", "[tls][https]") {
  const Authority before, after;
  HttpLoopback http(echo, with(before.server()));
  const auto old_client = before.client(), new_client = after.client();
  const auto first = http.try_call({.tls = old_client});
  REQUIRE(first.ok());
  http.server.set_tls(after.server());
  const auto kept = http.try_call({.tls = old_client});
  REQUIRE(kept.ok());
  CHECK(kept->body.text() == first->body.text());
  CHECK(http.try_call({.tls = new_client}).ok());
  CHECK(refusal(http.try_call({.tls = old_client, .connect_anew = true})) ==
        "x509: certificate signed by unknown authority");
}

TEST_CASE("a connection can switch to WebSocket", "[tls][https]") {
  const Authority authority;
  using net::http::WebSocket;
  std::optional<WebSocket> there, here;
  HttpLoopback* loopback = nullptr;
  HttpLoopback http(
      [&](const Request& request, const Responder& responder) {
        auto head = net::http::accept_websocket(request);
        REQUIRE(head.ok());
        responder.upgrade(std::move(*head), [&](net::uv::Stream stream, Bytes leftover) {
          there.emplace(loopback->t.loop, std::move(stream), std::move(leftover), WebSocket::Side::server,
                        WebSocket::Callbacks{
                            .on_message = [&](core::ByteView text) { there->send("got " + Bytes(text)); },
                            .on_end = [&](const net::http::WebSocketEnd&) { loopback->t.stop(); }});
        });
      },
      with(authority.server()));
  loopback = &http;
  auto request = net::http::websocket_request("/", {});
  request.tls = authority.client();
  Bytes answer;
  net::http::Switching switching(
      http.t.loop, http.address, request, {}, [&](core::Result<net::http::Switched> switched) {
        REQUIRE(switched.ok());
        here.emplace(http.t.loop, std::move(switched->stream), std::move(switched->leftover),
                     WebSocket::Side::client,
                     WebSocket::Callbacks{.on_message =
                                              [&](core::ByteView text) {
                                                answer = text;
                                                here->close({});
                                              },
                                          .on_end = [](const net::http::WebSocketEnd&) {}});
        here->send("this");
      });
  http.t.run();
  CHECK(answer == "got this");
  here.reset();
  there.reset();
}
