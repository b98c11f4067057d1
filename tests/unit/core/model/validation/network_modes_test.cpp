// SPDX-License-Identifier: MPL-2.0
// The network modes that a namespace allows to containers.
#include <catch2/catch.hpp>

#include "core/model/settings/name_space.h"
#include "tests/support/builders.h"

using namespace core::model;

namespace {

bool allows_mode(const NamespaceCapabilities& rules, const std::string& mode) {
  auto job = test::JobBuilder("shop").group("web").task("main").build();
  auto& task = job.groups[0].tasks[0];
  task.driver = "docker";
  task.config["network_mode"] = {core::to_json(mode)};
  auto ns = default_namespace();
  ns.capabilities = rules;
  return check_place(job, ns).ok();
}

}  // namespace

TEST_CASE("a container's network_mode does not get round the namespace's network modes",
          "[model][namespace]") {
  NamespaceCapabilities rules;
  SECTION("host is disabled") { rules.disabled_network_modes = {"host"}; }
  SECTION("host is not enabled") { rules.enabled_network_modes = {"bridge"}; }
  for (const char* mode : {"host", "container:other", "ns:/proc/1/ns/net", "${NOMAD_META_mode}"}) {
    CHECK(allows_mode({}, mode));
    CHECK_FALSE(allows_mode(rules, mode));
  }
  for (const char* mode : {"", "bridge", "none", "backend"}) CHECK(allows_mode(rules, mode));
}
