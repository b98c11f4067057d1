// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/probe.h"

#include <catch2/catch.hpp>

#include "net/http/server/server.h"
#include "net/tls/handshake.h"
#include "net/uv/tcp.h"
#include "tests/support/grpc_server.h"
#include "tests/support/test_loop.h"
#include "tests/unit/net/tls/authority.h"

using namespace agent::client::services;
using core::model::CheckStatus;

namespace {

struct Prober {
  explicit Prober(const std::string& type) {
    check.as.type = type;
    check.as.timeout = std::chrono::seconds(10);
    check.host = "127.0.0.1";
  }
  CheckOutcome probe() {
    CheckOutcome out;
    const Probe running(t.loop, check, tls.of(check.as, now), {}, [&](CheckOutcome seen) {
      out = std::move(seen);
      t.stop();
    });
    t.run();
    return out;
  }
  net::uv::TcpListener listen(net::uv::TcpListener::OnConnection accept) {
    auto listener = net::uv::TcpListener::listen(t.loop, support::kLoopback, std::move(accept));
    REQUIRE(listener.ok());
    check.port = listener->local().port;
    return std::move(*listener);
  }

  support::TestLoop t;
  Check check;
  CheckTls tls;
  core::Instant now{};
};

// The service "shop" is not serving; the server as a whole is.
support::GrpcReply health(const std::string& method, const core::Bytes& request) {
  if (method != "/grpc.health.v1.Health/Check") return {.status = "12"};
  if (request.empty()) return {.message = "\x08\x01"};
  if (request == "\x0a\x04shop") return {.message = "\x08\x02"};
  return {.status = "5", .text = "unknown service"};
}

}  // namespace

TEST_CASE("an http check sends its method, headers and body, and passes below status 400",
          "[client][services]") {
  Prober prober("http");
  const int status = GENERATE(200, 399, 400, 503);
  std::string heard;
  net::http::Server server(
      prober.t.loop, [&](const net::http::Request& request, const net::http::Responder& responder) {
        heard = std::string(to_string(request.method)) + " " + request.target + " " +
                std::string(request.headers.find("X-Probe").value_or("")) + " " + request.body;
        responder.send(net::http::Response::text(status, "so it is"));
      });
  prober.check.port = server.listen(support::kLoopback)->port;
  prober.check.as.method = "post";
  prober.check.as.path = "/health?deep=1";
  prober.check.as.body = "ping";
  prober.check.headers["X-Probe"] = {"nomad"};
  CHECK(prober.probe().status == (status < 400 ? CheckStatus::success : CheckStatus::failure));
  CHECK(heard == "POST /health?deep=1 nomad ping");
}

TEST_CASE("an https check verifies the certificate unless it is told not to", "[client][services]") {
  Prober prober("http");
  const support::Authority authority;
  net::http::Server server(prober.t.loop,
                           [](const net::http::Request&, const net::http::Responder& responder) {
                             responder.send(net::http::Response::empty(200));
                           },
                           {.tls = authority.server()});
  prober.check.port = server.listen(support::kLoopback)->port;
  prober.check.as.protocol = "https";
  CHECK(prober.probe().output == "nomad: x509: certificate signed by unknown authority");

  prober.check.as.tls_skip_verify = true;
  CHECK(prober.probe().status == CheckStatus::success);

  // OpenSSL takes the host's authorities from this file.
  ::setenv("SSL_CERT_FILE", authority.ca_file().c_str(), 1);
  prober.now += kCheckTlsLifetime;
  prober.check.as.tls_skip_verify = false;
  CHECK(prober.probe().status == CheckStatus::success);
  prober.check.as.tls_server_name = "localhost";
  CHECK(prober.probe().status == CheckStatus::success);
  prober.check.as.tls_server_name = "other.example";
  CHECK_THAT(prober.probe().output, Catch::EndsWith("not other.example"));
  ::unsetenv("SSL_CERT_FILE");
}

TEST_CASE("a grpc check passes while the health service says SERVING", "[client][services]") {
  Prober prober("grpc");
  const support::Authority authority;
  support::GrpcServer server(health);
  std::list<net::tls::Handshake> handshakes;
  prober.check.as.grpc_use_tls = prober.check.as.tls_skip_verify = GENERATE(false, true);
  const auto listener = prober.listen([&](net::uv::Stream stream) {
    if (!prober.check.as.grpc_use_tls) return server.serve(std::move(stream));
    handshakes.emplace_back(prober.t.loop, std::move(stream),
                            std::make_unique<net::tls::Session>(authority.server()),
                            net::tls::Handshake::Options{}, [&](core::Result<net::uv::Stream> encrypted) {
                              REQUIRE(encrypted.ok());
                              server.serve(std::move(*encrypted));
                            });
  });
  CHECK(prober.probe().status == CheckStatus::success);
  prober.check.as.grpc_service = "shop";
  const auto refused = prober.probe();
  CHECK(refused.status == CheckStatus::failure);
  CHECK(refused.output == "nomad: grpc status NOT_SERVING");
  prober.check.as.grpc_service = "other";
  CHECK_THAT(prober.probe().output, Catch::Contains("unknown service"));
}

TEST_CASE("a grpc check over TLS asks for HTTP/2, and fails in time if the server is silent",
          "[client][services]") {
  Prober prober("grpc");
  prober.check.as.grpc_use_tls = prober.check.as.tls_skip_verify = true;
  prober.check.as.timeout = std::chrono::milliseconds(500);
  std::optional<net::uv::Stream> accepted;
  core::Bytes hello;
  const auto listener = prober.listen([&](net::uv::Stream stream) {
    accepted.emplace(std::move(stream));
    accepted->read([&](core::ByteView bytes) { hello += bytes; }, [](const core::Status&) {});
  });
  CHECK(prober.probe().status == CheckStatus::failure);
  CHECK(hello.find("\x03\x02h2") != hello.npos);
}
