// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/key_admission.h"

#include <catch2/catch.hpp>

#include "core/model/cluster/cluster.h"
#include "core/model/settings/cluster_level.h"

using core::server::KeyAdmission;
using namespace std::chrono_literals;
namespace model = core::model;

namespace {

model::Change node_of_level(std::uint64_t index, const std::string& level) {
  model::Node node;
  node.id = core::NodeId{"n"};
  if (!level.empty()) node.attributes = model::StringMap({{model::kLevelAttribute, level}});
  return {core::Index{index}, model::NodeChanged{std::make_shared<const model::Node>(std::move(node))}};
}

}  // namespace

TEST_CASE("the cluster key admits agents only while a cluster has some without TLS", "[server][tls]") {
  model::Cluster cluster;
  KeyAdmission admission;
  core::Instant now{};
  const auto admits_client = [&](bool founded) {
    return admission.admits_client(*cluster.snapshot(), founded, now += 1s);
  };
  CHECK_FALSE(KeyAdmission::admits_server(*cluster.snapshot(), false));
  CHECK_FALSE(admits_client(false));
  CHECK(KeyAdmission::admits_server(*cluster.snapshot(), true));
  CHECK(admits_client(true));

  const auto level = std::make_shared<const model::Record>(model::level_record(core::kLevel3));
  cluster.apply({node_of_level(1, ""), {core::Index{2}, model::RecordChanged{level}}});
  CHECK_FALSE(KeyAdmission::admits_server(*cluster.snapshot(), true));
  CHECK(admits_client(true));

  cluster.apply({node_of_level(3, to_string(core::kLevel3))});
  CHECK_FALSE(admits_client(true));
}
