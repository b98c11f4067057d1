// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include <optional>

#include "agent/http/other_node.h"
#include "tests/support/raw_client.h"
#include "tests/unit/agent/http/rig.h"

using namespace test;

namespace {

// An agent without a node, and beside it the agent of the node that has the allocation "far".
struct TwoAgents : HttpRig {
  explicit TwoAgents(net::http::Handler far) : HttpRig(false), other(http.t.loop, std::move(far)) {
    const auto bound = other.listen(support::kLoopback);
    REQUIRE(bound.ok());
    gateway.answers[test::kKind<cs::GetAlloc>] = R"({"ID":"far","NodeID":"n2"})";
    gateway.answers[test::kKind<cs::GetNode>] = R"({"ID":"n2","Status":"ready","HTTPAddr":")" +
                                                net::uv::join_host_port(bound->ip, bound->port) + R"("})";
  }
  net::http::Server other;
};

}  // namespace

TEST_CASE("a request about another node's allocation is passed on to its agent", "[http]") {
  std::vector<net::http::Request> seen;
  TwoAgents rig([&](const net::http::Request& request, const net::http::Responder& responder) {
    seen.push_back(request);
    auto head = net::http::Response::text(200, "one,");
    head.headers.set("X-Content-Type-Options", "nosniff");
    responder.start(std::move(head));
    responder.write("two");
    responder.finish();
  });
  net::http::Outgoing request{
      .method = Method::put, .target = "/v1/client/allocation/far/restart", .body = R"({"TaskName":"web"})"};
  request.headers.add("X-Nomad-Token", "secret");
  const auto answer = rig.http.try_call(std::move(request));
  REQUIRE(answer.ok());
  CHECK(answer->status == 200);
  CHECK(answer->body.text() == "one,two");
  CHECK(answer->headers.find("X-Content-Type-Options") == "nosniff");
  REQUIRE(seen.size() == 1);
  CHECK(seen[0].method == Method::put);
  CHECK(seen[0].target == "/v1/client/allocation/far/restart");
  CHECK(seen[0].body == R"({"TaskName":"web"})");
  CHECK(seen[0].headers.find("X-Nomad-Token") == "secret");
}

TEST_CASE("a refusal of the other agent arrives as it is, a missing one is named", "[http]") {
  TwoAgents rig([](const net::http::Request&, const net::http::Responder& responder) {
    responder.send(net::http::Response::text(404, "no such file"));
  });
  const std::string target = "/v1/client/fs/cat/far?path=x";
  auto answer = rig.get(target);
  CHECK(answer.status == 404);
  CHECK(answer.body.text() == "no such file");
  rig.gateway.answers[test::kKind<cs::GetNode>] = R"({"ID":"n2","Status":"down","HTTPAddr":"127.0.0.1:1"})";
  answer = rig.get(target);
  CHECK(answer.status == 404);
  CHECK(answer.body.text() == "No path to node");
}

TEST_CASE("a request that was passed on is not passed on again", "[http]") {
  TwoAgents rig([](const net::http::Request&, const net::http::Responder&) { FAIL("passed on twice"); });
  net::http::Outgoing request{.target = "/v1/client/fs/ls/far"};
  request.headers.add("X-Nomad-Exec-For", "10.0.0.1");
  const auto answer = rig.http.try_call(std::move(request));
  REQUIRE(answer.ok());
  CHECK(answer->status == 404);
  CHECK(answer->body.text() == "Unknown allocation \"far\"");
}

TEST_CASE("an agent answers for its node however the agent that passes the request on was told of it",
          "[http]") {
  HttpRig rig;
  rig.api.self.debug = true;
  net::http::Outgoing request{.target = "/v1/agent/host?node_id=n"};
  request.headers.add("X-Nomad-Exec-For", "10.0.0.1");
  const auto answer = rig.http.try_call(std::move(request));
  REQUIRE(answer.ok());
  CHECK(answer->status == 200);
}

TEST_CASE("a client that closes its sending side gets the other agent's answer, but waits a limited time",
          "[http]") {
  const bool answers = GENERATE(true, false);
  std::optional<net::http::Responder> silent;
  TwoAgents rig([&](const net::http::Request&, const net::http::Responder& responder) {
    if (answers) return responder.send(net::http::Response::text(200, "[]"));
    silent = responder;
  });
  if (!answers) rig.streams.patience = std::chrono::milliseconds(20);
  const support::RawClient client(rig.http.t, {rig.http.address.host, rig.http.address.port},
                                  "GET /v1/client/fs/ls/far HTTP/1.1\r\nHost: localhost\r\n\r\n", true);
  rig.http.t.run();
  CHECK(client.received().starts_with(answers ? "HTTP/1.1 200" : "HTTP/1.1 500"));
  CHECK(rig.streams.talks.empty());
}

TEST_CASE("a node's port is asked only if there is no tunnel to it", "[http]") {
  TwoAgents rig([](auto, const net::http::Responder& responder) {
    responder.send(net::http::Response::text(200, "by the port"));
  });
  std::vector<std::string> wanted;
  rig.api.streams.tunnel = [&](const core::NodeId& node, net::uv::Done<net::uv::Stream> done) {
    wanted.push_back(node.text);
    rig.http.t.loop.defer([done = std::move(done)]() mutable {
      done(core::Error{core::Errc::unsupported, "unknown method 31"});
    });
  };
  CHECK(rig.get("/v1/client/fs/cat/far?path=a").body.text() == "by the port");
  CHECK(wanted == std::vector<std::string>{"n2"});
}

TEST_CASE("a tunnel leads only to the routes of a node", "[http]") {
  HttpRig rig;
  const auto all = agent::http::routes(rig.api), of_node = agent::http::routes_of_node(all);
  support::HttpLoopback& http = rig.http;
  net::http::Server tunnel(http.t.loop, [&](auto request, auto responder) {
    of_node.dispatch(std::move(request), std::move(responder));
  });
  http.address.port = tunnel.listen(support::kLoopback).value().port;
  CHECK(rig.get("/v1/client/allocation/a1/stats").status == 200);
  CHECK(rig.get("/v1/agent/monitor?log_level=loud").body.text() == "Unknown log level: loud");
  for (const auto* other : {"/v1/jobs", "/v1/agent/self", "/v1/agent/servers", "/v1/operator/snapshot"})
    CHECK(rig.get(other).status == 404);
}

TEST_CASE("a node cannot redirect the caller, or serve it a page with scripts", "[http]") {
  TwoAgents rig([](auto, const net::http::Responder& responder) {
    auto answer = net::http::Response::text(307, "");
    answer.headers.set("Location", "http://127.0.0.1:1/");
    responder.send(std::move(answer));
  });
  const auto answer = rig.get("/v1/client/fs/cat/far?path=a");
  CHECK(answer.status == 307);
  CHECK_FALSE(answer.headers.find("Location").has_value());
  CHECK(answer.headers.find("Content-Security-Policy").value_or("").ends_with("; sandbox"));
}
