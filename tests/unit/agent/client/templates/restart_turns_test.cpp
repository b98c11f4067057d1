// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/restart_turns.h"

#include <catch2/catch.hpp>

#include "tests/support/test_loop.h"

using namespace agent::client;
using Stand = RestartTurns::Stand;

namespace {

const core::AllocId kFirst{"a1"}, kSecond{"a2"};

struct TurnRig {
  struct Question {
    core::AllocId alloc;
    bool has_one, over;
    net::uv::Done<core::Unit> done;
  };
  support::TestLoop t;
  std::vector<Question> asked;
  std::vector<std::string> restarted, told;
  std::map<core::AllocId, Stand> stands{{kFirst, Stand::works}, {kSecond, Stand::works}};
  RestartTurns turns{
      t.loop,
      {.ask =
           [this](const core::AllocId& alloc, bool has_one, bool over, net::uv::Done<core::Unit> done) {
             asked.push_back({alloc, has_one, over, std::move(done)});
           },
       .restart = [this](const core::client::TaskId& task) { restarted.push_back(task.task); },
       .waits = [this](const core::client::TaskId& task,
                       const std::string& reason) { told.push_back(task.task + ": " + reason); },
       .stand = [this](const core::AllocId& alloc, core::WallTime) { return stands[alloc]; }}};

  // The questions that follow a change of this task's files. All allocations are looked at.
  std::vector<Question> change(const core::AllocId& alloc, const std::string& task) {
    asked.clear();
    turns.want({alloc, task});
    net::uv::Timer after(t.loop, [this] { t.stop(); });
    after.arm(t.loop.now() + std::chrono::milliseconds(5));
    t.run();
    return std::exchange(asked, {});
  }
};

}  // namespace

TEST_CASE("a task whose files have changed restarts when it is its turn", "[client][template][turns]") {
  TurnRig rig;
  const core::Error not_yet{core::Errc::conflict, "others first"};
  auto asked = rig.change(kFirst, "web");
  REQUIRE(asked.size() == 1);
  CHECK_FALSE(asked[0].has_one);
  asked[0].done(not_yet);
  rig.change(kFirst, "web").at(0).done(not_yet);
  CHECK(rig.told == std::vector<std::string>{"web: others first"});
  CHECK(rig.restarted.empty());

  rig.change(kFirst, "log").at(0).done(core::Unit{});
  CHECK(rig.restarted == std::vector<std::string>{"log", "web"});
}

TEST_CASE("an allocation keeps its turn until it works again", "[client][template][turns]") {
  TurnRig rig;
  rig.change(kFirst, "web").at(0).done(core::Unit{});
  rig.stands[kFirst] = Stand::broken;
  auto asked = rig.change(kSecond, "web");
  REQUIRE(asked.size() == 2);
  CHECK((asked[0].alloc == kFirst && asked[0].has_one && !asked[0].over));
  CHECK((asked[1].alloc == kSecond && !asked[1].has_one));

  rig.stands[kFirst] = Stand::works;
  asked = rig.change(kSecond, "web");
  REQUIRE(asked.size() == 2);
  CHECK((asked[0].alloc == kFirst && asked[0].over));
  CHECK(rig.change(kSecond, "web").size() == 1);
  CHECK(rig.restarted.size() == 1);
}

TEST_CASE("an allocation that has ended lets its turn lapse", "[client][template][turns]") {
  TurnRig rig;
  rig.change(kFirst, "web").at(0).done(core::Unit{});
  rig.stands[kFirst] = Stand::ended;
  const auto asked = rig.change(kSecond, "web");
  REQUIRE(asked.size() == 1);
  CHECK(asked[0].alloc == kSecond);
}
