// SPDX-License-Identifier: MPL-2.0
// Attributes from the metadata services of clouds. Every agent here is given the address of fake_metadata.py.
#include <catch2/catch.hpp>

#include <unistd.h>

#include <map>

#include "core/base/fields.h"
#include "tests/integration/harness/other_process.h"
#include "tests/integration/harness/work.h"

using namespace integration;

namespace {

using Texts = std::map<std::string, std::string>;

std::string python_missing() { return ::access("/usr/bin/python3", X_OK) == 0 ? "" : "python3"; }

struct Metadata {
  Metadata() {
    REQUIRE(await([&] { return process.log().starts_with("listening"); }));
  }
  std::string settings(const std::string& cloud, const std::string& path = "") const {
    return "cloud = \"" + cloud + "\"\ncloud_metadata_address = \"http://127.0.0.1:" + port + path + "\"";
  }

  std::string port = std::to_string(free_ports().http);
  OtherProcess process{{"/usr/bin/python3", "tests/integration/stand_ins/fake_metadata.py", port}};
};

// The attributes about clouds, and the links as "link <name>".
Texts cloud_facts(const Agent& agent) {
  const auto node = core::json::parse(agent.get("/v1/node/" + node_id_of(agent)).body);
  Texts out, links;
  REQUIRE(core::decode(node.value().root().find("Attributes").value, out).ok());
  REQUIRE(core::decode(node.value().root().find("Links").value, links).ok());
  CHECK(out.contains("kernel.name"));
  std::erase_if(out, [](const auto& one) { return one.first.find("platform.") == std::string::npos; });
  for (const auto& [name, value] : links) out["link " + name] = value;
  return out;
}

}  // namespace

TEST_CASE("a node has the attributes of the cloud that its configuration names, and of no other",
          "[integration][fingerprint]") {
  if (skipped(python_missing())) return;
  const std::map<std::string, Texts> expected = {
      {"aws",
       {{"unique.platform.aws.instance-id", "i-0a1"},
        {"platform.aws.ami-id", "ami-7"},
        {"platform.aws.instance-type", "m5.large"},
        {"unique.platform.aws.local-ipv4", "10.0.0.7"},
        {"platform.aws.placement.availability-zone", "eu-west-1b"},
        {"link aws.ec2", "eu-west-1b.i-0a1"}}},
      {"azure",
       {{"unique.platform.azure.id", "13f5"},
        {"platform.azure.vm-size", "Standard_A1"},
        {"unique.platform.azure.local-ipv4", "10.1.0.4"},
        {"platform.azure.tag.team", "web"},
        {"unique.platform.azure.tag.rack", "r7"},
        {"link azure", "13f5"}}},
      {"digitalocean",
       {{"unique.platform.digitalocean.id", "2756294"},
        {"platform.digitalocean.region", "ams3"},
        {"unique.platform.digitalocean.public-ipv4", "192.0.2.9"},
        {"link digitalocean", "2756294"}}},
      {"gce",
       {{"unique.platform.gce.id", "4520"},
        {"platform.gce.zone", "europe-west1-b"},
        {"platform.gce.scheduling.automatic-restart", "TRUE"},
        {"platform.gce.tag.web", "true"},
        {"platform.gce.attr.role", "edge"},
        {"platform.gce.network.default", "true"},
        {"unique.platform.gce.network.default.ip", "10.2.0.5"},
        {"unique.platform.gce.network.default.external-ip.0", "192.0.2.5"},
        {"link gce", "4520"}}}};
  const Metadata metadata;
  for (const auto& [cloud, facts] : expected) {
    const DevNode node(metadata.settings(cloud));
    INFO(node.agent.log());
    CHECK(cloud_facts(node.agent) == facts);
  }
}

TEST_CASE("a node starts with a warning if the metadata service does not describe it",
          "[integration][fingerprint]") {
  if (skipped(python_missing())) return;
  Metadata metadata;
  {
    const DevNode node(metadata.settings("gce", "/elsewhere"));
    CHECK(node.agent.says("metadata service returned no instance ID"));
    CHECK(cloud_facts(node.agent).empty());
  }
  metadata.process.stop();
  const DevNode node(metadata.settings("aws"));
  CHECK(node.agent.says("cannot read this node's cloud attributes"));
  CHECK(cloud_facts(node.agent).empty());
}
