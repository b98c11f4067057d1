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
  core::acl::IdentityPtr identity_now(std::string_view secret) override {
    const auto found = people.find(std::string(secret));
    return found == people.end() ? nullptr : found->second;
  }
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

TEST_CASE("a read of one object is judged by the token as it is when the answer comes", "[http][acl]") {
  BlockingRig rig;
  auto& people = rig.gateway.people;
  rig.gateway.answers[test::kKind<cs::GetJob>] = "{}";
  std::function<void()> change = [] {};
  std::string wanted = "Permission denied";
  SECTION("it is the same") { wanted = "secret"; }
  SECTION("it has lost the right") {
    change = [&] { people["t"] = with_rules(R"(node { policy = "read" })"); };
  }
  SECTION("it is deleted") {
    change = [&] { people.clear(); };
    wanted = "ACL token not found";
  }
  SECTION("it has changed, and still has the right") {
    change = [&] { people["t"] = with_rules(R"(namespace "default" { policy = "read" })"); };
    wanted = "{}";
  }
  rig.gateway.meanwhile = [&] {
    change();
    rig.gateway.wake();
  };
  CHECK_THAT(rig.ask("/v1/job/web")->body.text(), Catch::Contains(wanted));
}

// Only the usual way takes the parameter `consistent`, which changes nothing else.
TEST_CASE("a read of one object has the same answer on the short way and on the usual one", "[http][acl]") {
  BlockingRig rig;
  rig.gateway.blocked = true;
  rig.api.extra_headers.add("X-Extra", "1");
  const std::string rules =
      GENERATE(R"(namespace "default" { policy = "read" })", R"(namespace "shop" { policy = "read" })",
               R"(node { policy = "read" })");
  rig.gateway.people["t"] = with_rules(rules);
  rig.api.acl = GENERATE(true, false);
  if (GENERATE(true, false))
    for (const auto kind : {test::kKind<cs::GetJob>, test::kKind<cs::GetJobSummary>, test::kKind<cs::GetNode>,
                            test::kKind<cs::GetAlloc>})
      rig.gateway.answers[kind] = R"({"Namespace":"shop"})";
  const auto outcome = [&](const std::string& target) {
    rig.gateway.queries.clear();
    auto response = rig.ask(target).value();
    response.headers.remove("Date");
    auto text = std::to_string(response.status) + std::string(response.headers.wire()) + response.body.text();
    for (const auto& query : rig.gateway.queries)
      text +=
          std::string(query.info().name) + std::string(query.id()) + query.ns + (query.stale ? " stale" : "");
    return text;
  };
  const std::string id = "0b7a52c1-90cd-4e16-8b3a-5c2d7e4f6a10";
  for (const auto& path : std::vector<std::string>{"job/web", "job/a/b", "job/", "job/web/summary",
                                                   "node/" + id, "node/0b7a", "allocation/" + id})
    for (const char* parameters : {"", "stale", "stale=false", "namespace=shop", "namespace=", "namespace=*",
                                   "region=global", "region=other", "namespace=%zz", "nope=1"}) {
      const auto target = "/v1/" + path + "?" + parameters;
      CAPTURE(target);
      CHECK(outcome(target) == outcome(target + "&consistent"));
    }
}
