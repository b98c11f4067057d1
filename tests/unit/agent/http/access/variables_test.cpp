// SPDX-License-Identifier: MPL-2.0
// Locks of variables: what requests ask for, and which ones are refused.
#include <catch2/catch.hpp>

#include <utility>
#include <variant>

#include "core/acl/policy.h"
#include "tests/unit/agent/http/rig.h"

using namespace test;
using namespace std::chrono_literals;

namespace {

constexpr const char* kStored =
    R"({"Namespace":"default","Path":"app","ModifyIndex":5,"Items":{"k":"v"},"Lock":{"ID":"mine","TTL":"15s","LockDelay":"15s"}})";

struct Vars : HttpRig {
  Vars() { gateway.answers[test::kKind<cs::GetVariable>] = kStored; }
  std::string refusal(const std::string& query, const std::string& body) {
    const auto answer = put("/v1/var/app?" + query, body);
    CHECK(answer.status == 400);
    CHECK(gateway.commands.empty());
    return answer.body.text();
  }
  template <class Command>
  Command asked() {
    REQUIRE(gateway.commands.size() == 1);
    REQUIRE(gateway.commands.front().is<Command>());
    return std::exchange(gateway.commands, {}).front().as<Command>();
  }
};

}  // namespace

TEST_CASE("a lock is acquired with the times of the request, or Nomad's", "[http][variables]") {
  Vars vars;
  CHECK(vars.put("/v1/var/app?lock-acquire", R"({"Lock":{"TTL":"1m","LockDelay":"0s"}})").status == 200);
  auto asked = vars.asked<cs::SetVariable>();
  REQUIRE(asked.acquire);
  CHECK(asked.acquire->id.size() == 36);
  CHECK(asked.acquire->ttl == 1min);
  CHECK(asked.acquire->delay == 0s);
  CHECK(asked.keep_items);
  CHECK(vars.put("/v1/var/app?lock-acquire", R"({"Items":{"k":"w"},"Lock":{"ID":"mine"}})").status == 200);
  asked = vars.asked<cs::SetVariable>();
  CHECK(asked.acquire == core::model::VariableLock{.id = "mine", .ttl = 15s, .delay = 15s});
  CHECK_FALSE(asked.keep_items);
  CHECK(asked.items.at("k") == "w");
}

TEST_CASE("a lock is renewed and released by its id", "[http][variables]") {
  Vars vars;
  // Nomad's libraries send the items again when they renew a lock.
  const auto renewed = vars.put("/v1/var/app?lock-renew", R"({"Items":{"k":"v"},"Lock":{"ID":"mine"}})");
  CHECK(renewed.status == 200);
  CHECK(renewed.body.text().find("Items") == std::string::npos);
  CHECK(renewed.body.text().find(R"("ID":"mine")") != std::string::npos);
  CHECK(vars.asked<cs::RenewLock>().lock_id == "mine");
  CHECK(vars.put("/v1/var/app?lock-release", R"({"Lock":{"ID":"mine"}})").status == 200);
  CHECK(vars.asked<cs::ReleaseLock>().lock_id == "mine");
  CHECK(vars.put("/v1/var/app", R"({"Items":{"k":"w"},"Lock":{"ID":"mine"}})").status == 200);
  CHECK(vars.asked<cs::SetVariable>().lock_id == "mine");
  CHECK(vars.http.call(Method::delete_, "/v1/var/app", R"({"Lock":{"ID":"mine"}})").status == 204);
  CHECK(vars.asked<cs::DeleteVariable>().variable.lock_id == "mine");
}

TEST_CASE("requests about locks that make no sense change nothing", "[http][variables]") {
  Vars vars;
  const std::string mine = R"({"Lock":{"ID":"mine"}})";
  CHECK(vars.refusal("lock-renew&lock-release", mine) ==
        "multiple lock operations: give only one of lock-acquire, lock-renew and lock-release");
  CHECK(vars.refusal("lock-renew&cas=5", mine) == "CAS can't be used with lock operations");
  CHECK(vars.refusal("lock-renew", "{}") == "missing lock information: the request must set Lock.ID");
  CHECK(vars.refusal("lock-release", R"({"Items":{"k":"v"},"Lock":{"ID":"mine"}})") ==
        "lock release operation doesn't take variable items");
  CHECK(vars.refusal("lock-acquire", R"({"Lock":{"TTL":"9s"}})") ==
        "TTL must be between 10 seconds and 24 hours");
  CHECK(vars.refusal("lock-acquire", R"({"Lock":{"LockDelay":"-1s"}})") ==
        "LockDelay must be between 0 and 24 hours");
  CHECK(vars.refusal("lock-acquire", R"({"Lock":{"TTL":"soon"}})").starts_with("TTL: "));
  CHECK(vars.refusal("", R"({"Items":{"k":"v"},"Lock":{"TTL":"15s"}})") ==
        "variable should not contain lock definition");
}

TEST_CASE("who may only read a variable does not learn the id of its lock", "[http][variables]") {
  Vars vars;
  auto reader = std::make_shared<core::acl::Identity>();
  reader->rights.add(
      core::acl::parse_policy(R"(namespace "default" { variables { path "*" { capabilities = ["read"] } } })")
          .value());
  vars.gateway.people[""] = reader;
  CHECK(vars.get("/v1/var/app").body.text().find(R"("ID":"mine")") != std::string::npos);
  vars.api.acl = true;
  const auto shown = vars.get("/v1/var/app").body.text();
  CHECK(shown.find("mine") == std::string::npos);
  CHECK(shown.find(R"("Items":{"k":"v"})") != std::string::npos);
  CHECK(shown.find(R"("TTL":"15s")") != std::string::npos);
}

TEST_CASE("who has written to a variable does not learn the id of a lock acquired since",
          "[http][variables]") {
  Vars vars;
  const auto told = [&](const std::string& query, const std::string& body) {
    const auto answer = vars.put("/v1/var/app" + query, body);
    CHECK(answer.status == 200);
    return answer.body.text().find("mine") != std::string::npos;
  };
  CHECK_FALSE(told("?lock-release", R"({"Lock":{"ID":"before"}})"));
  CHECK_FALSE(told("", R"({"Items":{"k":"w"}})"));
  CHECK(told("", R"({"Items":{"k":"w"},"Lock":{"ID":"mine"}})"));
  CHECK(told("?lock-acquire", R"({"Lock":{"ID":"mine"}})"));
}
