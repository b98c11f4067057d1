// SPDX-License-Identifier: MPL-2.0
#include "agent/server/keys/known_tokens.h"

#include <catch2/catch.hpp>

#include "tests/support/memory_state.h"

TEST_CASE("an identity is remembered until its token, a role or a policy changes", "[acl]") {
  using namespace core::model;
  test::MemoryState state;
  const auto put = [&](Record record) {
    state.apply({{state.index().next(), RecordChanged{std::make_shared<const Record>(std::move(record))}}});
  };
  const auto remove = [&](RecordKind kind, const std::string& name) {
    state.apply({{state.index().next(), RecordRemoved{state.record({kind, name})}}});
  };
  const auto put_policy = [&](const std::string& name, const std::string& rules) {
    AclPolicy policy;
    policy.name = name;
    policy.rules = rules;
    put(to_record(policy));
  };
  AclToken token;
  token.accessor_id = "a1";
  token.type = kClientToken;
  token.policies = {"readers", "later"};
  token.roles = {{.id = "r1", .name = "team"}};
  put_policy("readers", R"(namespace "default" { policy = "read" })");
  put(secret_record("d1", "a1"));
  put(to_record(token));

  agent::server::KnownTokens known;
  CHECK(known.find(state, "s1") == nullptr);
  const auto who = core::acl::identify(core::acl::look_up(state, "d1").value());
  known.add(state, "s1", "d1", who);
  const auto of_task = known.of_task(state, {});
  put(secret_record("d2", "a2"));
  REQUIRE(known.find(state, "s1") == who);
  REQUIRE(known.of_task(state, {}) == of_task);
  CHECK(known.find(state, "s2") == nullptr);

  SECTION("the token gets other policies") {
    token.policies.clear();
    put(to_record(token));
  }
  SECTION("the token is deleted") { remove(RecordKind::acl_token, "a1"); }
  SECTION("its secret is deleted") { remove(RecordKind::acl_secret, "d1"); }
  SECTION("its policy is deleted") { remove(RecordKind::acl_policy, "readers"); }
  SECTION("its policy changes") {
    put_policy("readers", R"(node { policy = "read" })");
    CHECK(known.of_task(state, {}) != of_task);
  }
  SECTION("a policy that it names is created") {
    put_policy("later", R"(namespace "default" { policy = "deny" })");
  }
  SECTION("a role that it names is created") {
    AclRole role;
    role.id = "r1";
    put(to_record(role));
  }
  CHECK(known.find(state, "s1") == nullptr);
}
