// SPDX-License-Identifier: MPL-2.0
// What the operator does not allow: drivers, and users.
#include "agent/client/drivers/barred.h"

#include <catch2/catch.hpp>

#include <csignal>

#include "agent/client/drivers/processes.h"
#include "tests/unit/agent/client/rig.h"

using namespace test;

namespace {

std::unique_ptr<RawExec> raw_exec(Rig& rig, std::vector<std::string> denied_users = {}) {
  return std::make_unique<RawExec>(
      rig.t.loop, rig.launcher, RawExec::Options{.enabled = true, .denied_users = std::move(denied_users)});
}

}  // namespace

TEST_CASE("a driver that is not allowed is not there, and starts nothing", "[driver]") {
  Rig rig;
  Barred barred(rig.t.loop, raw_exec(rig));
  CHECK(barred.name() == "raw_exec");
  CHECK_FALSE(barred.fingerprint().detected);
  CHECK(barred.fingerprint().attributes.empty());
  rig.shell("true");
  const auto task = barred.start(rig.spec(), rig.tell());
  CHECK(rig.await<cc::TaskStartFailed>().error.detail.find("driver raw_exec is not allowed") == 0);
}

TEST_CASE("a task that runs when its driver is no longer allowed is looked after", "[driver]") {
  Rig rig;
  rig.shell("exec sleep 1000");
  auto task = raw_exec(rig)->start(rig.spec(), rig.tell());
  const auto handle = rig.await<cc::TaskStarted>().handle;
  task.reset();
  Barred barred(rig.t.loop, raw_exec(rig));
  task = barred.attach(rig.spec(), handle, rig.tell());
  rig.await<cc::TaskAttached>();
  task->kill(SIGTERM, 20s);
  CHECK(rig.await<cc::TaskExited>().result.signal == SIGTERM);
}

TEST_CASE("a denied user is denied by every name and number", "[driver]") {
  Rig rig;
  rig.task.user = GENERATE("root", "0", "00", "+0", "0:5", ":5");
  CAPTURE(rig.task.user);
  CHECK(check_user(rig.spec(), {"daemon", "root"}).error().detail ==
        "running as user \"" + rig.task.user + "\" is disallowed");
  CHECK_FALSE(check_user(rig.spec(), {"0"}).ok());
  CHECK(check_user(rig.spec(), {}).ok());
  CHECK(check_user(rig.spec(), {"daemon", "Administrator"}).ok());
  rig.task.user.clear();
  CHECK(check_user(rig.spec(), {"root"}).ok());
}

TEST_CASE("raw_exec does not start a task as a denied user", "[driver]") {
  Rig rig;
  const auto driver = raw_exec(rig, {"daemon"});
  rig.task.user = "daemon";
  rig.shell("true");
  const auto task = driver->start(rig.spec(), rig.tell());
  CHECK(rig.await<cc::TaskStartFailed>().error.detail == "running as user \"daemon\" is disallowed");
}
