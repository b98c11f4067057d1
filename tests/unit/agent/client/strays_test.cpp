// SPDX-License-Identifier: MPL-2.0
#include "agent/client/strays.h"

#include <catch2/catch.hpp>
#include <csignal>

#include "agent/client/paths/remove_tree.h"
#include "tests/unit/agent/client/rig.h"

using namespace test;

namespace {

struct StrayRig : Rig {
  RawExec driver{t.loop, launcher, {.enabled = true, .no_cgroups = true}};
  std::string control = dir / "client/tasks";
  core::Logger log;

  std::unique_ptr<RunningTask> start() {
    shell("exec sleep 1000");
    auto wanted = spec();
    wanted.dirs.control = control + "/" + alloc_id + "/main";
    auto task = driver.start(std::move(wanted), tell());
    await<cc::TaskStarted>();
    return task;
  }
};

}  // namespace

TEST_CASE("a task whose control directory was deleted is ended", "[client][orphans]") {
  StrayRig rig;
  const auto task = rig.start();
  REQUIRE(paths::remove_tree(rig.dir / "client").ok());

  SECTION("also when its allocation is known: it cannot be reached any more") {
    end_strays(rig.control, rig.dir / "allocs", {{rig.alloc_id}}, rig.log);
  }
  SECTION("when it is not") { end_strays(rig.control, rig.dir / "allocs", {}, rig.log); }
  CHECK(rig.await<cc::TaskExited>().result.signal == SIGKILL);
}

TEST_CASE("tasks that are known, or another agent's, are let be", "[client][orphans]") {
  StrayRig rig;
  const auto task = rig.start();
  end_strays(rig.control, rig.dir / "allocs", {{rig.alloc_id}}, rig.log);
  end_strays(rig.dir / "other/tasks", rig.dir / "other/allocs", {}, rig.log);
  REQUIRE(task->use());
  CHECK(task->use()().ok());
  task->kill(SIGTERM, 1s);
  CHECK(rig.await<cc::TaskExited>().result.signal == SIGTERM);
}
