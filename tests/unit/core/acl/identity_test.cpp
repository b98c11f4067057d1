// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include <set>

#include "core/acl/identity.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;

namespace {

constexpr auto kReadJob = bit(acl::Capability::read_job);
constexpr auto kSubmitJob = bit(acl::Capability::submit_job);

struct Register {
  test::MemoryState state;

  void put(Record record) {
    const Index index{state.index().value + 1};
    state.apply({{.index = index, .fact = RecordChanged{std::make_shared<const Record>(std::move(record))}}});
  }
  void policy(const std::string& name, const std::string& rules) {
    AclPolicy policy;
    policy.name = name;
    policy.rules = rules;
    put(to_record(policy));
  }
  void token(AclToken token, const std::string& digest) {
    put(secret_record(digest, token.accessor_id));
    put(to_record(std::move(token)));
  }
  acl::IdentityPtr who(const std::string& digest) const {
    return acl::identify(acl::look_up(state, digest).value());
  }
};

AclToken client(const std::string& accessor, std::vector<std::string> policies) {
  AclToken token;
  token.accessor_id = accessor;
  token.type = kClientToken;
  token.policies = std::move(policies);
  return token;
}

}  // namespace

TEST_CASE("a token may what its policies and those of its roles allow", "[acl]") {
  Register all;
  all.policy("readers", R"(namespace "default" { policy = "read" })");
  all.policy("writers", R"(namespace "apps" { policy = "write" })");
  AclRole role;
  role.id = "r1";
  role.name = "team";
  role.policies = {{.id = "", .name = "writers"}};
  all.put(to_record(role));
  auto token = client("a1", {"readers", "gone"});
  token.roles = {{.id = "r1", .name = "team"}};
  all.token(token, "d1");

  const auto who = all.who("d1");
  CHECK(who->accessor == "a1");
  CHECK(who->policies == std::vector<std::string>{"readers", "writers"});
  CHECK(who->rights.may("default", kReadJob));
  CHECK_FALSE(who->rights.may("default", kSubmitJob));
  CHECK(who->rights.may("apps", kSubmitJob));
  CHECK_FALSE(who->rights.manages());
}

TEST_CASE("who shows no token may what the policy anonymous allows", "[acl]") {
  Register all;
  CHECK_FALSE(all.who("")->rights.may("default", kReadJob));
  all.policy("anonymous", R"(namespace "default" { policy = "read" })");
  CHECK(all.who("")->rights.may("default", kReadJob));
  CHECK(all.who("")->accessor.empty());
}

TEST_CASE("an unknown token has no identity", "[acl]") {
  Register all;
  all.policy("anonymous", R"(namespace "default" { policy = "read" })");
  const auto unknown = acl::look_up(all.state, "d1");
  REQUIRE_FALSE(unknown.ok());
  CHECK(unknown.error().code == Errc::denied);
}

TEST_CASE("a management token may everything, until it expires", "[acl]") {
  Register all;
  AclToken token;
  token.accessor_id = "a1";
  token.type = kManagementToken;
  token.expiration_time.at = WallTime{1000};
  all.token(token, "d1");
  const auto who = all.who("d1");
  CHECK(who->rights.manages());
  CHECK_FALSE(who->expired(WallTime{999}));
  CHECK(who->expired(WallTime{1000}));
}

TEST_CASE("a token is refused if one of its records cannot be read", "[acl]") {
  Register all;
  all.policy("readers", R"(namespace "*" { policy = "read" })");
  all.policy("limits", R"(namespace "bank" { policy = "deny" })");
  auto token = client("a1", {"readers", "limits"});
  token.roles = {{.id = "r1", .name = "team"}};
  all.token(token, "d1");
  REQUIRE(acl::look_up(all.state, "d1").ok());
  const auto damage = [&](RecordKind kind, const char* name, const char* doc) {
    all.put({.kind = kind, .name = name, .doc = {doc}, .create_index = {}, .modify_index = {}});
  };
  SECTION("the rules of a policy") { all.policy("limits", R"(namespace "bank" { policy = "never" })"); }
  SECTION("a policy") { damage(RecordKind::acl_policy, "limits", R"({"Rules":7})"); }
  SECTION("a role") { damage(RecordKind::acl_role, "r1", R"({"Policies":7})"); }
  SECTION("the token") { damage(RecordKind::acl_token, "a1", R"({"Policies":7})"); }
  const auto refused = acl::look_up(all.state, "d1");
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.error().code == Errc::denied);
  CHECK_THAT(refused.error().detail, Catch::Contains("cannot be read"));
}

TEST_CASE("a policy that cannot be read takes all rights from its tasks, and from no others", "[acl]") {
  Register all;
  all.put({.kind = RecordKind::acl_policy,
           .name = "limits",
           .doc = {R"({"JobACL":{"Namespace":"shop"},"Rules":7})"},
           .create_index = {},
           .modify_index = {}});
  const auto reads_own = [&](const std::string& ns) {
    return acl::identify(acl::look_up(all.state, Workload{ns, "web", "g", "t"}))
        ->rights.variable(ns, "nomad/jobs/web", acl::VariableAct::read);
  };
  CHECK_FALSE(reads_own("shop"));
  CHECK(reads_own("bank"));
}

TEST_CASE("a task has the policies that are attached to it, its group, its job or its namespace", "[acl]") {
  Register r;
  const auto attach = [&](const std::string& name, std::optional<Workload> tasks) {
    r.put(to_record(AclPolicy{.name = name,
                              .description = {},
                              .rules = R"(node { policy = "read" })",
                              .tasks = std::move(tasks),
                              .hash = {}}));
  };
  attach("anonymous", std::nullopt);
  attach("of-namespace", Workload{"shop", "", "", ""});
  attach("of-job", Workload{"shop", "web", "", ""});
  attach("of-group", Workload{"shop", "web", "site", ""});
  attach("of-task", Workload{"shop", "web", "site", "server"});
  const auto policies = [&](const Workload& task) {
    const auto names = acl::identify(acl::look_up(r.state, task))->policies;
    return std::set<std::string>(names.begin(), names.end());
  };
  using Names = std::set<std::string>;
  CHECK(policies({"shop", "web", "site", "server"}) ==
        Names{"of-namespace", "of-job", "of-group", "of-task"});
  CHECK(policies({"shop", "web", "site", "helper"}) == Names{"of-namespace", "of-job", "of-group"});
  CHECK(policies({"shop", "web", "other", "server"}) == Names{"of-namespace", "of-job"});
  CHECK(policies({"shop", "web2", "site", "server"}) == Names{"of-namespace"});
  CHECK(policies({"default", "web", "site", "server"}).empty());
}

TEST_CASE("a task reads its own variables unless a rule with their exact path says otherwise", "[acl]") {
  auto rights = acl::Rights::of_task({"shop", "web", "site", "server"});
  const auto reads = [&](const std::string& path) {
    return rights.variable("shop", path, acl::VariableAct::read);
  };
  for (const auto* own :
       {"nomad/jobs", "nomad/jobs/web", "nomad/jobs/web/site", "nomad/jobs/web/site/server"})
    CHECK(reads(own));
  for (const auto* other :
       {"nomad/jobs/web2", "nomad/jobs/web/other", "nomad/jobs/web/site/server/x", "shared"})
    CHECK_FALSE(reads(other));
  CHECK_FALSE(rights.variable("default", "nomad/jobs/web", acl::VariableAct::read));
  CHECK_FALSE(rights.variable("shop", "nomad/jobs/web", acl::VariableAct::write));

  rights.add(acl::parse_policy(R"(namespace "shop" {
    variables {
      path "*" { capabilities = ["read"] }
      path "nomad/jobs/*" { capabilities = ["deny"] }
      path "nomad/jobs/web" { capabilities = ["deny"] }
    }
  })")
                 .value());
  CHECK(reads("shared"));
  CHECK(reads("nomad/jobs/web/site"));
  CHECK_FALSE(reads("nomad/jobs/web"));
  CHECK_FALSE(reads("nomad/auth-methods/work"));
}
