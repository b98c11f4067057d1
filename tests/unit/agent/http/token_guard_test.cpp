// SPDX-License-Identifier: MPL-2.0
// Answers that outlast a change of their token, or of the cluster's ACLs.
#include <catch2/catch.hpp>

#include "core/acl/policy.h"
#include "tests/unit/agent/http/rig.h"

using namespace test;
using namespace std::chrono_literals;

namespace {

core::acl::IdentityPtr with_rules(const std::string& rules) {
  auto out = std::make_shared<core::acl::Identity>();
  out->rights.add(core::acl::parse_policy(rules).value());
  out->stamp = rules;
  return out;
}

// Keeps the first query waiting, and calls `meanwhile` on the next turn.
struct BlockingGateway final : FakeGateway {
  void query(cs::Query asked, net::uv::Done<cs::QueryAnswer> done) override {
    if (std::exchange(blocked, true)) return FakeGateway::query(std::move(asked), std::move(done));
    held = std::move(done);
    loop->defer(meanwhile);
  }
  std::vector<std::string> names(core::model::RecordKind) const override { return {"shop", "bank"}; }
  void wake() {
    cs::QueryAnswer answer;
    answer.json = std::make_shared<const std::string>(R"(["secret"])");
    std::exchange(held, nullptr)(std::move(answer));
  }
  net::uv::Loop* loop = nullptr;
  std::function<void()> meanwhile;
  net::uv::Done<cs::QueryAnswer> held;
  bool blocked = false;
};

struct LearningAcl final : agent::ClusterAcl {
  bool enforced() const override { return known; }
  bool current() const override { return known; }
  void refresh(net::uv::Done<core::Unit> done) override {
    known = true;
    done(core::Unit{});
  }
  bool known = false;
};

struct BlockingRig {
  BlockingRig() {
    api.self.region = "global";
    api.self.server = api.acl = true;
    gateway.loop = &http.t.loop;
    gateway.answers[test::kKind<cs::ListJobs>] = "[]";
    gateway.people["t"] = with_rules(R"(namespace "*" { policy = "read" } agent { policy = "read" })");
  }
  ~BlockingRig() { gateway.held = nullptr; }
  core::Result<net::http::Response> ask(const std::string& target, Method method = Method::get) {
    net::http::Outgoing request{.method = method, .target = target};
    request.headers.set("X-Nomad-Token", "t");
    return http.try_call(std::move(request));
  }

  BlockingGateway gateway;
  support::HttpLoopback http{[this](net::http::Request request, net::http::Responder responder) {
    router.dispatch(std::move(request), std::move(responder));
  }};
  agent::http::Streams streams{http.t.loop};
  agent::http::Api api{.gateway = gateway, .self = {}, .streams = streams, .extra_headers = {}};
  net::http::Router router = agent::http::routes(api);
};

constexpr const char* kBlockingList = "/v1/jobs?namespace=*&index=7&wait=5m";

}  // namespace

TEST_CASE("a blocking query is answered while its token stays as it is", "[http][acl]") {
  BlockingRig rig;
  rig.gateway.meanwhile = [&] { rig.gateway.wake(); };
  CHECK(rig.ask(kBlockingList)->body.text() == R"(["secret"])");
}

TEST_CASE("a blocking query is refused once its token is deleted", "[http][acl]") {
  BlockingRig rig;
  const bool woken = GENERATE(false, true);
  rig.streams.token_interval = woken ? core::Duration(1h) : core::Duration(1ms);
  rig.gateway.meanwhile = [&] {
    rig.gateway.people.clear();
    if (woken) rig.gateway.wake();
  };
  CHECK(rig.ask(kBlockingList)->status == 403);
}

TEST_CASE("a blocking query is read again with the rights that its token has by then", "[http][acl]") {
  BlockingRig rig;
  rig.gateway.meanwhile = [&] {
    rig.gateway.people["t"] = with_rules(R"(namespace "shop" { policy = "read" })");
    rig.gateway.wake();
  };
  CHECK(rig.ask(kBlockingList)->body.text() == "[]");
  CHECK(rig.gateway.queries.back().filter == R"(Namespace == "shop")");
  CHECK(rig.gateway.queries.back().wait == 1ms);
}

TEST_CASE("a stream ends before the first piece after its token's end", "[http][acl]") {
  BlockingRig rig;
  rig.streams.token_interval = 1h;
  std::weak_ptr<void> listening;
  rig.api.self.monitor = [&](core::Level, bool, const std::function<void(std::string_view)>& line) {
    rig.http.t.loop.defer([&, line] {
      rig.gateway.people.clear();
      line("secret");
    });
    auto listener = std::make_shared<int>();
    listening = listener;
    return listener;
  };
  CHECK(rig.ask("/v1/agent/monitor?plain=true")->body.text().empty());
  CHECK(listening.expired());
}

TEST_CASE("a server that has yet to learn of its cluster's ACLs lets nothing through", "[http][acl]") {
  BlockingRig rig;
  LearningAcl cluster;
  rig.api.acl = false;
  rig.api.cluster_acl = &cluster;
  rig.gateway.people.clear();
  rig.gateway.meanwhile = [&] {
    cluster.known = true;
    rig.gateway.wake();
  };
  SECTION("a read") { CHECK(rig.ask("/v1/jobs")->status == 403); }
  SECTION("a write") { CHECK(rig.ask("/v1/job/web", Method::delete_)->status == 403); }
  CHECK(rig.gateway.commands.empty());
}
