// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/model/access/variable.h"
#include "tests/support/csi_scene.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;

namespace {

const AllocId kFirst{"alloc-1"}, kSecond{"alloc-2"};

CsiClaim claim_request_on(const std::string& node, bool write, const std::string& access_mode) {
  CsiClaim claim;
  claim.node.text = node;
  claim.write = write;
  claim.mode = {access_mode, "file-system"};
  return claim;
}

bool shares(const std::string& access_mode, bool first_writes, bool second_writes, const char* second_node) {
  auto volume = test::csi_volume("v", access_mode);
  take_csi_claim(volume, kFirst, claim_request_on("a", first_writes, access_mode));
  return csi_refusal(volume, claim_request_on(second_node, second_writes, access_mode),
                     [](const auto&) { return false; })
      .empty();
}

}  // namespace

TEST_CASE("a volume's access mode says who may have it at once", "[model][csi]") {
  CHECK_FALSE(shares("single-node-writer", true, true, "a"));
  CHECK(shares("single-node-writer", true, false, "a"));
  CHECK_FALSE(shares("single-node-writer", true, false, "b"));
  CHECK(shares("single-node-reader-only", false, false, "a"));
  CHECK_FALSE(shares("single-node-reader-only", false, false, "b"));
  CHECK(shares("multi-node-reader-only", false, false, "b"));
  CHECK(shares("multi-node-single-writer", true, false, "b"));
  CHECK_FALSE(shares("multi-node-single-writer", true, true, "b"));
  CHECK(shares("multi-node-multi-writer", true, true, "b"));
}

TEST_CASE("a volume cannot be claimed in a mode that it does not support", "[model][csi]") {
  const auto none = [](const auto&) { return false; };
  auto volume = test::csi_volume("v", "multi-node-reader-only");
  CHECK(csi_refusal(volume, claim_request_on("a", false, "multi-node-multi-writer"), none) ==
        "CSI volume v is unschedulable or has exhausted its available reader claims");
  CHECK(csi_refusal(volume, claim_request_on("a", true, "multi-node-reader-only"), none) ==
        "CSI volume v is unschedulable or is read-only");
  volume.state = CsiVolumeState::creating;
  CHECK_FALSE(csi_refusal(volume, claim_request_on("a", false, "multi-node-reader-only"), none).empty());
}

TEST_CASE("a controller attaches a volume once for a node, and detaches it after the last", "[model][csi]") {
  constexpr const char* kMany = "multi-node-multi-writer";
  auto volume = test::csi_volume("v", kMany);
  volume.controller_required = true;
  take_csi_claim(volume, kFirst, claim_request_on("a", true, kMany));
  CHECK(volume.claims.at(kFirst).state == CsiClaimState::attaching);
  finish_csi_attach(volume, kFirst, {{"device", "/dev/sdb"}}, "");
  take_csi_claim(volume, kSecond, claim_request_on("a", true, kMany));
  CHECK(volume.claims.at(kSecond).state == CsiClaimState::taken);
  CHECK(volume.claims.at(kSecond).publish_context.at("device") == "/dev/sdb");

  release_csi_claim(volume, kFirst);
  CHECK_FALSE(volume.claims.contains(kFirst));
  release_csi_claim(volume, kSecond);
  REQUIRE(volume.claims.contains(kSecond));
  CHECK(volume.claims.at(kSecond).state == CsiClaimState::node_detached);
  finish_csi_detach(volume, kSecond, "busy");
  CHECK(volume.claims.at(kSecond).failure == "busy");
  finish_csi_detach(volume, kSecond, "");
  CHECK(volume.claims.empty());
}

TEST_CASE("a claim that could not be attached holds nothing, and may be made again", "[model][csi]") {
  auto volume = test::csi_volume("v");
  volume.controller_required = true;
  take_csi_claim(volume, kFirst, claim_request_on("a", true, test::kReadWrite));
  finish_csi_attach(volume, kFirst, {}, "no such disk");
  CHECK(csi_refusal(volume, claim_request_on("b", true, test::kReadWrite), [](const auto&) {
          return false;
        }).empty());
  take_csi_claim(volume, kFirst, claim_request_on("a", true, test::kReadWrite));
  CHECK(volume.claims.at(kFirst).state == CsiClaimState::attaching);
  CHECK(volume.claims.at(kFirst).failure.empty());
}

TEST_CASE("instances have volumes of their own by their numbers", "[model][csi]") {
  auto request = test::csi_volume_request("data");
  CHECK(volume_source_of(request, "web.api[2]") == "data");
  request.per_alloc = true;
  CHECK(volume_source_of(request, "web.api[2]") == "data[2]");
}

TEST_CASE("each volume's secrets have a path that variables may have", "[model][csi]") {
  for (const auto* const id : {"data", "data[2]", "a/b c", "ä~5b"})
    CHECK(check_variable_path(csi_secrets_path(id)).ok());
  CHECK(csi_secrets_path("data[2]") != csi_secrets_path("data~5b2]"));
}

TEST_CASE("a plugin is what all nodes tell of it", "[model][csi]") {
  test::MemoryState state;
  state.put(test::NodeBuilder(1).with(test::with_disks()).share());
  state.put(test::NodeBuilder(2).with(test::with_disks(true)).share());
  state.put(test::NodeBuilder(3).with(test::with_disks(true)).status(NodeStatus::down).share());
  const auto plugin = csi_plugins(state).at("disks");
  CHECK(plugin.provider == "example.com/disks");
  CHECK(plugin.attaches);
  CHECK(plugin.nodes.size() == 3);
  CHECK(plugin.nodes_healthy == 2);
  CHECK(plugin.controllers_healthy == 1);
  CHECK(csi_controller(plugin).text == test::uuid(2));
}
