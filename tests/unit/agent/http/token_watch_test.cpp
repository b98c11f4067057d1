// SPDX-License-Identifier: MPL-2.0
#include "agent/http/token_watch.h"

#include <catch2/catch.hpp>

#include "core/acl/policy.h"
#include "tests/unit/agent/http/rig.h"

using namespace test;
using namespace std::chrono_literals;
using agent::http::TokenWatch;

namespace {

core::acl::IdentityPtr holder_of(const std::string& capability, core::WallTime expires = {}) {
  auto out = std::make_shared<core::acl::Identity>();
  out->rights.add(
      core::acl::parse_policy("namespace \"apps\" { capabilities = [\"" + capability + "\"] }").value());
  out->expires.at = expires;
  return out;
}

// Watches the token "t", and stops the loop after each time that it was judged.
struct Watched : HttpRig {
  void watch(core::acl::IdentityPtr who, core::Duration every) {
    api.streams.token_interval = every;
    gateway.people["t"] = who;
    const auto entitled = [this](const agent::http::Asker& asker) {
      http.t.stop();
      return agent::http::having(agent::http::Right::read_logs, "apps")(asker);
    };
    watching = TokenWatch::start(api, {.token = "t", .identity = who}, entitled, [this] {
      watching.reset();
      http.t.stop();
    });
    REQUIRE(watching);
  }
  std::unique_ptr<TokenWatch> watching;
};

}  // namespace

TEST_CASE("a stream lasts as long as its token has the right", "[http][acl]") {
  Watched rig;
  rig.watch(holder_of("read-logs"), 1ms);
  rig.gateway.people["t"] = holder_of("read-fs");  // includes the logs
  for (int i = 0; i < 3; ++i) rig.http.t.run();
  REQUIRE(rig.watching);
  SECTION("the token is deleted") { rig.gateway.people.clear(); }
  SECTION("its policy changes") { rig.gateway.people["t"] = holder_of("list-jobs"); }
  rig.http.t.run();
  CHECK_FALSE(rig.watching);
}

TEST_CASE("a stream ends when its token expires, without a question to the servers", "[http][acl]") {
  Watched rig;
  rig.watch(holder_of("read-logs", {rig.http.t.loop.wall().ns + 5'000'000}), 1h);
  rig.http.t.run();
  CHECK_FALSE(rig.watching);
}
