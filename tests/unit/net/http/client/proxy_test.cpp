// SPDX-License-Identifier: MPL-2.0
#include "net/http/client/proxy.h"

#include <catch2/catch.hpp>

#include <map>

#include "net/uv/tcp.h"
#include "tests/support/http_loopback.h"

using namespace net::http;

namespace {

Environment with(std::map<std::string, std::string> variables) {
  return [variables = std::move(variables)](const char* name) {
    return variables.contains(name) ? variables.at(name).c_str() : nullptr;
  };
}

const Url kPlain{{"vault.example", 8200}, ""}, kEncrypted{{"vault.example", 8200}, "", true};

}  // namespace

TEST_CASE("a request goes to its server unless a proxy applies to it", "[http][proxy]") {
  support::TestLoop t;
  const auto environment = GENERATE(with({}), with({{"https_proxy", "p:1"}}),
                                    with({{"http_proxy", "p:1"}, {"NO_PROXY", "other, .example"}}),
                                    with({{"http_proxy", "p:1"}, {"no_proxy", "*"}}));
  Outgoing request{.target = "/v1/x"};
  CHECK(*route_by_proxy(t.loop, kPlain, request, environment) == kPlain.server);
  CHECK(request.target == "/v1/x");
}

TEST_CASE("a plain request names its server to the proxy", "[http][proxy]") {
  support::TestLoop t;
  Outgoing request{.target = "/v1/x"};
  const auto server = route_by_proxy(t.loop, kPlain, request,
                                     with({{"http_proxy", "http://a:b%40@p:3128/"}, {"no_proxy", "ample"}}));
  CHECK(*server == net::uv::HostPort{"p", 3128});
  CHECK(request.target == "http://vault.example:8200/v1/x");
  CHECK(request.headers.find("Proxy-Authorization") == "Basic YTpiQA==");
  const auto refused = route_by_proxy(t.loop, kPlain, request, with({{"http_proxy", "socks5://a:secret@p"}}));
  CHECK(refused.error().detail.find("secret") == std::string::npos);
}

TEST_CASE("the password of a proxy need not be encoded", "[http][proxy]") {
  support::TestLoop t;
  Outgoing request{.target = "/v1/x"};
  const auto server = route_by_proxy(t.loop, kPlain, request, with({{"http_proxy", "a:1/?#@p:3128"}}));
  REQUIRE(server.ok());
  CHECK(*server == net::uv::HostPort{"p", 3128});
  CHECK(request.headers.find("Proxy-Authorization") == "Basic YToxLz8j");
}

TEST_CASE("a request for https goes through a tunnel of the proxy", "[http][proxy]") {
  support::TestLoop t;
  std::optional<net::uv::Stream> connection;
  std::string seen;
  auto proxy = net::uv::TcpListener::listen(t.loop, support::kLoopback, [&](net::uv::Stream accepted) {
    connection.emplace(std::move(accepted));
    connection->read(
        [&](core::ByteView bytes) {
          seen += bytes;
          if (!seen.ends_with("\r\n\r\n")) return;
          connection->write(core::Bytes(seen.find("GET") == seen.npos
                                            ? "HTTP/1.1 200 Connection established\r\n\r\n"
                                            : "HTTP/1.1 204 No Content\r\n\r\n"));
        },
        [](const core::Status&) {});
  });
  REQUIRE(proxy.ok());
  Outgoing request{.target = "/v1/x"};  // without TLS, so that the test can read it
  const auto server = route_by_proxy(t.loop, kEncrypted, request,
                                     with({{"HTTPS_PROXY", net::uv::to_string(proxy->local())}}));
  Client client(t.loop);
  client.send(*server, request, [&](const core::Result<Response>& response) {
    CHECK((response.ok() && response->status == 204));
    t.stop();
  });
  t.run();
  CHECK(seen.starts_with("CONNECT vault.example:8200 HTTP/1.1\r\n"));
  CHECK(seen.find("\r\n\r\nGET /v1/x HTTP/1.1\r\n") != seen.npos);
}

TEST_CASE("NO_PROXY is read by the rules of Go", "[http][proxy]") {
  const auto settings = ProxySettings::of(with(
      {{"HTTP_PROXY", "p"},
       {"no_proxy", "*"},
       {"NO_PROXY",
        "Whole.test, .sub.test,*.star.test,port.test:81,10.1.0.0/17,192.0.2.1,[2001:db8::1]:81,fd00::/8"}}));
  const auto is_direct = [&](const std::string& host) {
    return settings.proxy_for(parse_location("http://" + host).value()).empty();
  };
  for (const std::string host :
       {"whole.test", "a.WHOLE.test", "a.sub.test", "a.star.test", "port.test:81", "10.1.127.9",
        "192.0.2.1:5", "[2001:db8:0::1]:81", "[fd12::1]", "localhost", "127.9.9.9", "[::1]"}) {
    CAPTURE(host);
    CHECK(is_direct(host));
  }
  for (const std::string host : {"awhole.test", "sub.test", "star.test", "port.test", "10.1.128.9",
                                 "192.0.2.10", "[2001:db8::1]", "127.example"}) {
    CAPTURE(host);
    CHECK_FALSE(is_direct(host));
  }
}
