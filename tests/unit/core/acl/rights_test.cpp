// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/acl/rights.h"

using namespace core::acl;

namespace {

template <class... Texts>
Rights rights_of(Texts... policies) {
  Rights out;
  (out.add(parse_policy(policies).value()), ...);
  return out;
}
constexpr auto kRead = bit(Capability::read_job);
constexpr auto kSubmit = bit(Capability::submit_job);

}  // namespace

TEST_CASE("who has no rule may nothing, and a manager everything", "[acl]") {
  const Rights nobody;
  CHECK_FALSE(nobody.may("default", ~Capabilities{0}));
  CHECK_FALSE(nobody.may_somewhere(kRead));
  CHECK_FALSE(nobody.has_variable_rule("*"));
  CHECK_FALSE(nobody.node(Level::read));
  CHECK_FALSE(nobody.variable("default", "a", VariableAct::list));
  const auto manager = Rights::management();
  CHECK(manager.may("default", kSubmit));
  CHECK(manager.operators(Level::write));
  CHECK(manager.pool("gpu", PoolAct::remove));
  CHECK(manager.variable("default", "a", VariableAct::destroy));
}

TEST_CASE("policies add up, and a denial takes everything away", "[acl]") {
  const auto* read = R"(namespace "default" { policy = "read" } node { policy = "read" })";
  const auto* write = R"(namespace "default" { policy = "write" } node { policy = "write" })";
  const auto* deny = R"(namespace "default" { policy = "deny" } node { policy = "deny" })";
  CHECK_FALSE(rights_of(read).may("default", kSubmit));
  CHECK(rights_of(read, write).may("default", kSubmit));
  CHECK(rights_of(read, write).node(Level::write));
  const auto none = rights_of(write, deny, read);
  CHECK_FALSE(none.may("default", kRead));
  CHECK_FALSE(none.may("default", ~Capabilities{0}));
  CHECK_FALSE(none.node(Level::read));
  CHECK_FALSE(none.may_somewhere(kRead));
}

TEST_CASE("the exact name holds alone, else the closest with a star", "[acl]") {
  const auto rights = rights_of(R"(
    namespace "*" { policy = "read" }
    namespace "prod-*" { policy = "deny" }
    namespace "prod-api" { policy = "write" }
    namespace "prod-api-*" { policy = "read" }
  )");
  CHECK(rights.may("default", kRead));
  CHECK_FALSE(rights.may("default", kSubmit));
  CHECK_FALSE(rights.may("prod-db", kRead));
  CHECK(rights.may("prod-api", kSubmit));
  CHECK(rights.may("prod-api-2", kRead));
  CHECK_FALSE(rights.may("prod-api-2", kSubmit));
}

TEST_CASE("of variables the path decides, and reading includes listing", "[acl]") {
  const auto rights = rights_of(R"(
    namespace "default" {
      variables {
        path "team/*" { capabilities = ["read"] }
        path "team/secret" { capabilities = ["deny"] }
        path "mine/*" { capabilities = ["write", "destroy"] }
      }
    }
  )");
  CHECK(rights.variable("default", "team/a", VariableAct::read));
  CHECK(rights.variable("default", "team/a", VariableAct::list));
  CHECK_FALSE(rights.variable("default", "team/a", VariableAct::write));
  CHECK_FALSE(rights.variable("default", "team/secret", VariableAct::list));
  CHECK(rights.variable("default", "mine/a", VariableAct::destroy));
  CHECK_FALSE(rights.variable("default", "mine/a", VariableAct::read));
  CHECK_FALSE(rights.variable("other", "team/a", VariableAct::read));
  CHECK(rights.has_variable_rule("default"));
  CHECK_FALSE(rights.may("default", kRead));
}

TEST_CASE("pools and volumes are allowed by name", "[acl]") {
  const auto rights = rights_of(R"(
    node_pool "gpu*" { policy = "read" }
    host_volume "data" { policy = "write" }
    host_volume "logs" { policy = "read" }
  )");
  CHECK(rights.pool("gpu-a", PoolAct::read));
  CHECK_FALSE(rights.pool("gpu-a", PoolAct::write));
  CHECK_FALSE(rights.pool("default", PoolAct::read));
  CHECK(rights.volume("data", false));
  CHECK(rights.volume("logs", true));
  CHECK_FALSE(rights.volume("logs", false));
}

TEST_CASE("of equally close patterns the last in byte order applies", "[acl]") {
  CHECK_FALSE(rights_of(R"(namespace "prod-*" { policy = "deny" } namespace "*-logs" { policy = "read" })")
                  .may("prod-logs", kRead));
  CHECK(rights_of(R"(namespace "prod-*" { policy = "read" } namespace "*-logs" { policy = "deny" })")
            .may("prod-logs", kRead));
  CHECK_FALSE(rights_of(R"(host_volume "d*" { policy = "deny" } host_volume "*b" { policy = "write" })")
                  .volume("db", true));
}

TEST_CASE("the patterns of namespace and path count together", "[acl]") {
  const auto rights = rights_of(R"(
    namespace "shop" { variables { path "*" { capabilities = ["read"] } } }
    namespace "*" {
      variables {
        path "private/*" { capabilities = ["deny"] }
        path "shared/*" { capabilities = ["write"] }
      }
    }
  )");
  CHECK(rights.variable("shop", "app/key", VariableAct::read));
  CHECK_FALSE(rights.variable("shop", "private/key", VariableAct::read));
  CHECK(rights.variable("shop", "shared/key", VariableAct::write));
  CHECK_FALSE(rights.variable("shop", "shared/key", VariableAct::read));
}

TEST_CASE("an operator block grants single capabilities", "[acl]") {
  const auto* backup = R"(operator { capabilities = ["snapshot-save"] })";
  CHECK(rights_of(backup).operators(OperatorAct::snapshot_save));
  CHECK_FALSE(rights_of(backup).operators(OperatorAct::keyring_read));
  CHECK_FALSE(rights_of(backup).operators(Level::read));
  CHECK_FALSE(rights_of(backup, R"(operator { policy = "deny" })").operators(OperatorAct::snapshot_save));
  CHECK(rights_of(R"(operator { policy = "read" })").operators(OperatorAct::keyring_read));
  CHECK_FALSE(rights_of(R"(operator { policy = "read" })").operators(OperatorAct::snapshot_save));
  CHECK_FALSE(parse_policy(R"(operator { capabilities = ["snapshot-restore"] })").ok());
}
