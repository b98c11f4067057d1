// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/network_manager.h"

#include <unistd.h>

#include <optional>

#include "agent/client/networks/name_space.h"
#include "core/model/job/job.h"
#include "tests/support/privileges.h"
#include "tests/support/skip.h"
#include "tests/support/temp_dir.h"
#include "tests/support/test_loop.h"

using namespace agent::client;

namespace {

struct Rig {
  test::TempDir dir;
  support::TestLoop t;
  std::shared_ptr<const GroupNetworks> networks = std::make_shared<GroupNetworks>(
      NetworkOptions{.records = dir / "records", .name_spaces = dir / "spaces"});

  static core::model::AllocPtr alloc() {
    auto job = std::make_shared<core::model::Job>();
    job->groups.emplace_back().name = "g";
    job->groups[0].tasks.emplace_back().name = "t";
    auto out = std::make_shared<core::model::Allocation>();
    out->id = {"a1"};
    out->task_group = "g";
    out->job = job;
    out->shared.change([](auto& shared) {
      auto& network = shared.networks.emplace_back();
      network.mode = "none";
      network.hostname = "${NOMAD_GROUP_NAME}-1";
    });
    return out;
  }
  core::Status connect(NetworkManager& manager) {
    std::optional<core::Status> out;
    manager.connect(alloc(), {}, "global", [&](const core::Status& connected) {
      out = connected;
      t.stop();
    });
    CHECK_FALSE(out);
    t.run();
    return *out;
  }
};

}  // namespace

TEST_CASE("a node that makes no networks says so", "[networks]") {
  Rig rig;
  NetworkManager manager(rig.t.loop, nullptr, core::Logger());
  manager.begin({});
  CHECK(rig.connect(manager).error().detail == "this node cannot create group networks");
  CHECK(manager.find({"a1"}) == nullptr);
}

TEST_CASE("a group that runs again at once gets a network that the removal of its old one spares",
          "[networks]") {
  if (!test::is_privileged()) {
    test::skip("network namespaces need a privileged root");
    return;
  }
  Rig rig;
  for (int run = 0; run < 20; ++run) {
    {
      NetworkManager manager(rig.t.loop, rig.networks, core::Logger());
      REQUIRE(rig.connect(manager).ok());
      manager.release({"a1"});
      REQUIRE(rig.connect(manager).ok());
    }  // waits for the removal
    CHECK(is_name_space(rig.dir / "spaces/a1"));
    REQUIRE(rig.networks->take_down({"a1"}).ok());
  }
}

TEST_CASE("a group has its network until it is released", "[networks]") {
  if (!test::is_privileged()) {
    test::skip("network namespaces need a privileged root");
    return;
  }
  Rig rig;
  {
    NetworkManager manager(rig.t.loop, rig.networks, core::Logger());
    REQUIRE(rig.connect(manager).ok());
    REQUIRE(manager.find({"a1"}) != nullptr);
    CHECK(manager.find({"a1"})->hostname == "g-1");
    SECTION("by the agent that made it") {
      manager.release({"a1"});
      CHECK(manager.find({"a1"}) == nullptr);
    }
    SECTION("or by the next one") {
      NetworkManager next(rig.t.loop, rig.networks, core::Logger());
      next.begin({});
    }
  }  // waits for what is still to be done
  CHECK_FALSE(rig.networks->any());
}
