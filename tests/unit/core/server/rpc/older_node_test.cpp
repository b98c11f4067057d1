// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/older_node.h"

#include <catch2/catch.hpp>

#include "core/model/cluster/cluster.h"
#include "core/model/settings/cluster_level.h"

TEST_CASE("a client agent gets the conditions of a node that its release knows", "[server][level]") {
  const std::string whole = R"({"Conditions":[{"Kind":"resolver"}]})";
  const auto answer_at = [&](const std::string& level) {
    core::model::Node node;
    node.id = core::NodeId{"n"};
    node.attributes = core::model::StringMap({{core::model::kLevelAttribute, level}});
    core::model::Cluster cluster;
    cluster.apply(
        {{core::Index{1}, core::model::NodeChanged{std::make_shared<const core::model::Node>(node)}}});
    return core::server::known_to_sender(
        *cluster.snapshot(), {.request = core::server::GetNode{"other"}, .sender = {node.id}}, whole);
  };
  CHECK(answer_at("4") == R"({"Conditions":[]})");
  CHECK(answer_at("5") == whole);
}
