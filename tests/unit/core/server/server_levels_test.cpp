// SPDX-License-Identifier: MPL-2.0
#include "core/server/server_levels.h"

#include <catch2/catch.hpp>

#include "core/model/settings/cluster_level.h"
#include "tests/support/builders.h"
#include "tests/support/printers.h"

using namespace core;
using core::server::ServerLevels;

namespace {

raft::Configuration three() {
  raft::Configuration out;
  for (const std::string id : {"a", "b", "c"})
    out.put({.id = ServerId{id}, .address = id + ":4647", .voter = id != "c"});
  return out;
}

ServerLevels with_third(FeatureLevel level) {
  ServerLevels levels(ServerId{"a"}, three());
  levels.add({ServerId{"b"}, "two.global", kOwnLevel});
  levels.add({ServerId{"c"}, "three.global", level});
  levels.set_in_force(kLevel1);
  return levels;
}

model::Event registration(const std::string& type) {
  model::JobRegistered event;
  event.job = test::JobBuilder("web").type(type).group("api", 1).task("t").build();
  return event;
}

}  // namespace

TEST_CASE("an event that a server cannot apply is refused with its name, voter or not", "[server][level]") {
  const auto levels = with_third(kLevel1);
  CHECK(levels.check(registration("batch")).ok());
  CHECK(levels.check(model::VariableSet{}).error().detail ==
        "VariableSet needs release 0.2 on all servers, and server three.global (c:4647) runs release 0.1: "
        "upgrade or remove it first");
  CHECK(with_third(kLevel2).check(model::VariableSet{}).ok());
}

TEST_CASE("the level is raised once the last server has it, or is gone", "[server][level]") {
  auto levels = with_third(kOldestLevel);
  levels.set_in_force(kOldestLevel);
  CHECK_FALSE(levels.raise());
  SECTION("upgraded") { levels.add({ServerId{"c"}, "three.global", kOwnLevel}); }
  SECTION("removed") {
    auto two = three();
    two.peers.pop_back();
    levels.use(two);
  }
  CHECK(levels.raise() == kOwnLevel);
  levels.set_in_force(kOwnLevel);
  CHECK_FALSE(levels.raise());
}

TEST_CASE("a server that was not reached holds the level back, but does not lower it", "[server][level]") {
  ServerLevels levels(ServerId{"a"}, three());
  levels.add({ServerId{"b"}, "two.global", kOwnLevel});
  CHECK_FALSE(levels.raise());
  levels.set_in_force(kLevel3);
  CHECK(levels.raise() == kOldestLevel);
  levels.set_in_force(kOwnLevel);
  CHECK(levels.common() == kOwnLevel);
}

TEST_CASE("no server below the level in force, or before the last release, is admitted", "[server][level]") {
  CHECK(server::check_admission(kOldestLevel, "d:4647", kOldestLevel).ok());
  CHECK_FALSE(server::check_admission(kOwnLevel, "d:4647", kOldestLevel).ok());
  CHECK_THAT(server::check_admission(kLevel5, "d:4647", kLevel5).error().detail,
             Catch::Contains("upgrade through 0.6"));
}

TEST_CASE("a ceiling holds the level back, and what needs a higher one", "[server][level]") {
  auto levels = with_third(kOwnLevel);
  levels.set_ceiling(kLevel1);
  CHECK_FALSE(levels.raise());
  CHECK(levels.check(model::VariableSet{}).error().detail.ends_with("when the upgrade has ended"));
  levels.set_ceiling(std::nullopt);
  CHECK(levels.raise() == kOwnLevel);
}
