// SPDX-License-Identifier: MPL-2.0
// Tokens, policies, roles, auth methods and binding rules on their way into the log.
#include <catch2/catch.hpp>

#include "core/model/access/acl.h"
#include "core/model/access/acl_enforcement.h"
#include "core/model/access/auth_method.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/scheduler_config.h"
#include "core/model/stored_record.h"
#include "core/model/volume/csi_rules.h"
#include "core/server/commands/commands.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using namespace std::chrono_literals;

namespace {

constexpr const char* kAccessor = "11111111-2222-3333-4444-555555555555";

struct Chancery {
  test::MemoryState state;
  Rng rng{1};
  UuidSeries ids{0};
  server::Setting setting{.view = state,
                          .rng = rng,
                          .eval_ids = ids,
                          .now = WallTime{1'800'000'000'000'000'000},
                          .region = "global"};

  Result<server::Prepared> ask(RecordsChanged change) {
    return server::prepare(server::ChangeRecords{std::move(change)}, setting);
  }
  RecordsChanged written(Record record) {
    auto prepared = ask({.only_if = {}, .records = {std::move(record)}, .removed = {}});
    INFO((prepared.ok() ? std::string() : prepared.error().detail));
    REQUIRE(prepared.ok());
    auto change = std::get<server::Write>(*prepared).event.as<RecordsChanged>();
    for (const auto& stored : change.records)
      state.apply({{.index = Index{state.index().value + 1},
                    .fact = RecordChanged{std::make_shared<const Record>(stored)}}});
    return change;
  }
  void store(Record record) {
    state.apply({{.index = state.index().next(),
                  .fact = RecordChanged{std::make_shared<const Record>(std::move(record))}}});
  }
  std::string refused(Record record) {
    const auto prepared = ask({.only_if = {}, .records = {std::move(record)}, .removed = {}});
    REQUIRE_FALSE(prepared.ok());
    return prepared.error().detail;
  }
};

AclToken some_token() {
  AclToken token;
  token.accessor_id = kAccessor;
  token.type = kClientToken;
  token.policies = {"readers"};
  return token;
}
AclRole some_role(const std::string& id, const std::string& name) {
  AclRole role;
  role.id = id;
  role.name = name;
  role.policies = {{.id = "", .name = "readers"}};
  return role;
}
AclPolicy some_policy(const std::string& name) {
  AclPolicy policy;
  policy.name = name;
  policy.rules = "node { policy = \"read\" }";
  return policy;
}

}  // namespace

TEST_CASE("a token gets its times from the server", "[server][acl]") {
  Chancery c;
  auto token = some_token();
  token.expiration_ttl = "1h";
  const auto stored = decode_record<AclToken>(c.written(to_record(token)).records.front()).value();
  CHECK(stored.create_time.at == c.setting.now);
  CHECK(stored.expiration_time.at == c.setting.now + 1h);
  CHECK(stored.hash.size() > 40);
}

TEST_CASE("a token that makes no sense is refused", "[server][acl]") {
  Chancery c;
  auto token = some_token();
  SECTION("no policies") {
    token.policies.clear();
    CHECK(c.refused(to_record(token)) == "token 0 invalid: client token missing policies or roles");
  }
  SECTION("of no kind") {
    token.type = "admin";
    CHECK(c.refused(to_record(token)) == "token 0 invalid: token type must be client or management");
  }
  SECTION("too short-lived") {
    token.expiration_ttl = "2s";
    CHECK_THAT(c.refused(to_record(token)), Catch::Contains("cannot be less than"));
  }
  SECTION("with a role that is not there") {
    token.roles = {{.id = "", .name = "ops"}};
    CHECK(c.refused(to_record(token)) == "cannot find role ops");
  }
}

TEST_CASE("a token keeps its times when it changes", "[server][acl]") {
  Chancery c;
  c.written(to_record(some_token()));
  c.setting.now = c.setting.now + 5min;
  auto changed = some_token();
  changed.name = "Ada";
  const auto stored = decode_record<AclToken>(c.written(to_record(changed)).records.front()).value();
  CHECK(stored.create_time.at == c.setting.now + -5min);
  changed.global = true;
  CHECK_THAT(c.refused(to_record(changed)), Catch::Contains("cannot toggle global mode"));
}

TEST_CASE("a secret goes with its token, and with what expired long ago", "[server][acl]") {
  Chancery c;
  auto token = some_token();
  token.expiration_ttl = "1m";
  c.written(secret_record("digest", kAccessor));
  c.written(to_record(token));
  const std::vector<RecordKey> both{{RecordKind::acl_token, kAccessor}, {RecordKind::acl_secret, "digest"}};
  SECTION("deleted") {
    const auto prepared =
        c.ask({.only_if = {}, .records = {}, .removed = {{RecordKind::acl_token, kAccessor}}});
    REQUIRE(prepared.ok());
    CHECK(std::get<server::Write>(*prepared).event.as<RecordsChanged>().removed == both);
  }
  SECTION("expired") {
    c.setting.now = c.setting.now + 3h;
    auto other = some_token();
    other.accessor_id = "99999999-2222-3333-4444-555555555555";
    CHECK(c.written(to_record(other)).removed == both);
  }
}

TEST_CASE("a role has policies that are there, and a name of its own", "[server][acl]") {
  Chancery c;
  CHECK(c.refused(to_record(some_role("r1", "ops"))) == "cannot find policy readers");
  c.written(to_record(some_policy("readers")));
  c.written(to_record(some_role("r1", "ops")));
  c.written(to_record(some_role("r1", "ops")));
  CHECK(c.refused(to_record(some_role("r2", "ops"))) == "role with name ops already exists");
  CHECK(c.refused(to_record(some_policy("a b"))) == "policy 0 invalid: invalid name 'a b'");
}

TEST_CASE("there is one default auth method of each type, and a change may leave members out",
          "[server][acl][sign-in]") {
  Chancery c;
  const auto method = [](const std::string& name, bool is_default) {
    AuthMethod out;
    out.name = name;
    out.type = kJwtMethod;
    out.token_locality = "local";
    out.max_token_ttl.value = 1h;
    out.is_default = is_default;
    out.config.emplace().jwks_url = "https://id.example/keys";
    return out;
  };
  c.written(to_record(method("ci", true)));
  CHECK(c.refused(to_record(method("work", true))) == "default method for type JWT already exists: ci");
  c.written(to_record(method("work", false)));
  c.setting.now = c.setting.now + 5min;
  AuthMethod change;
  change.name = "ci";
  change.max_token_ttl.value = 2h;
  const auto stored = decode_record<AuthMethod>(c.written(to_record(change)).records.front()).value();
  CHECK(stored.config->jwks_url == "https://id.example/keys");
  CHECK(stored.max_token_ttl.value == 2h);
  CHECK_FALSE(stored.is_default);
  CHECK(stored.modify_time.at == c.setting.now);
  CHECK(stored.create_time.at == c.setting.now + -5min);
  change.max_token_ttl.value = 48h;
  CHECK_THAT(c.refused(to_record(change)), Catch::StartsWith("auth method 0 invalid: invalid MaxTokenTTL"));
}

TEST_CASE("a binding rule belongs to an auth method, and goes with it", "[server][acl][sign-in]") {
  Chancery c;
  BindingRule rule;
  rule.id = "r1";
  rule.method = "ci";
  rule.bind_type = kBindRole;
  rule.bind_name = "ops";
  CHECK(c.refused(to_record(rule)) == "ACL auth method ci not found");
  for (const std::string name : {"ci", "work"}) {
    AuthMethod method;
    method.name = name;
    method.type = kJwtMethod;
    method.token_locality = "local";
    method.max_token_ttl.value = 1h;
    method.config.emplace().jwks_url = "https://id.example/keys";
    c.written(to_record(method));
  }
  c.written(to_record(rule));
  auto other = rule;
  other.id = "r2";
  other.method = "work";
  c.written(to_record(other));
  rule.selector = "dev in";
  CHECK_THAT(c.refused(to_record(rule)), Catch::StartsWith("binding rule 0 invalid: selector: "));
  const auto prepared =
      c.ask({.only_if = {}, .records = {}, .removed = {{RecordKind::acl_auth_method, "ci"}}});
  REQUIRE(prepared.ok());
  CHECK(std::get<server::Write>(*prepared).event.as<RecordsChanged>().removed ==
        std::vector<RecordKey>{{RecordKind::acl_auth_method, "ci"}, {RecordKind::acl_binding_rule, "r1"}});
  const auto absent = c.ask({.only_if = {}, .records = {}, .removed = {{RecordKind::acl_auth_method, "x"}}});
  REQUIRE_FALSE(absent.ok());
  CHECK(absent.error().code == Errc::not_found);
}

TEST_CASE("that ACLs are enforced can be stored and removed, unlike the level", "[server][acl]") {
  Chancery c;
  CHECK(key(c.written(acl_enforced_record()).records.at(0)) == kAclEnforcedRecord);
  CHECK(c.ask({.only_if = {}, .records = {}, .removed = {kAclEnforcedRecord}}).ok());
  CHECK_FALSE(c.ask({.only_if = {}, .records = {}, .removed = {kLevelRecord}}).ok());
}

TEST_CASE("a stored record that cannot be read never stands for its defaults", "[server][acl]") {
  Chancery c;
  const auto damage = [&](const RecordKey& record) {
    c.store(
        {.kind = record.kind, .name = record.name, .doc = {"[7]"}, .create_index = {}, .modify_index = {}});
  };
  damage({RecordKind::name_space, "default"});
  server::RegisterJob command;
  command.job = test::JobBuilder("web").build();
  const auto registered = server::prepare(std::move(command), c.setting);
  REQUIRE_FALSE(registered.ok());
  CHECK_THAT(registered.error().detail, Catch::StartsWith("the stored namespace \"default\" cannot be read"));
  damage({RecordKind::acl_token, kAccessor});
  CHECK_THAT(c.refused(to_record(some_token())), Catch::Contains("cannot be read"));
  damage(csi_key("default", "data"));
  CHECK(find_csi_volume(c.state, "default", "data")->state == CsiVolumeState::failed);
  damage(kSchedulerRecord);
  CHECK(scheduler_config(c.state, default_scheduler_config()).reject_job_registration);
}
