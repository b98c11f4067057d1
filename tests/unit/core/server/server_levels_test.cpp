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
  return levels;
}

model::Event registration(const std::string& type) {
  model::JobRegistered event;
  event.job = test::JobBuilder("web").type(type).group("api", 1).task("t").build();
  return event;
}

const model::RecordsChanged kOfLevel3{{}, {model::level_record(kLevel3)}, {}};

}  // namespace

TEST_CASE("an event that a server cannot apply is refused with its name, voter or not", "[server][level]") {
  const auto levels = with_third(kLevel1);
  CHECK(levels.check(registration("batch")).ok());
  CHECK(levels.check(model::VariableSet{}).error().detail ==
        "VariableSet needs release 0.2 on all servers, and server three.global (c:4647) runs release 0.1: "
        "upgrade or remove it first");
  CHECK(levels.check(registration("service")).error().detail.starts_with("a deployment needs release 0.2"));
  CHECK(with_third(kLevel2).check(registration("service")).ok());
  CHECK_FALSE(with_third(kLevel2).check(kOfLevel3).ok());
}

TEST_CASE("the level is raised once the last server has it, or is gone", "[server][level]") {
  const auto earlier = GENERATE(kLevel2, kLevel3);
  auto levels = with_third(earlier);
  levels.set_in_force(earlier);
  CHECK_FALSE(levels.raise());
  SECTION("upgraded") { levels.add({ServerId{"c"}, "three.global", kOwnLevel}); }
  SECTION("removed") {
    auto two = three();
    two.peers.pop_back();
    levels.use(two);
  }
  CHECK(levels.raise() == kOwnLevel);
  CHECK(levels.check(kOfLevel3).ok());
  levels.set_in_force(kOwnLevel);
  CHECK_FALSE(levels.raise());
}

TEST_CASE("a server that was not reached holds the level back, but does not lower it", "[server][level]") {
  ServerLevels levels(ServerId{"a"}, three());
  levels.add({ServerId{"b"}, "two.global", kOwnLevel});
  CHECK_FALSE(levels.raise());
  CHECK(levels.check(model::VariableSet{}).ok());
  CHECK_THAT(levels.check(kOfLevel3).error().detail,
             Catch::Contains("server c:4647 has not announced its release"));
  levels.set_in_force(kLevel3);
  CHECK(levels.check(kOfLevel3).ok());
}

TEST_CASE("no server below the level in force is admitted", "[server][level]") {
  CHECK(server::check_admission(kLevel2, "d:4647", FeatureLevel{}).ok());
  CHECK(server::check_admission(kLevel3, "d:4647", kLevel3).ok());
  CHECK_FALSE(server::check_admission(kLevel3, "d:4647", FeatureLevel{}).ok());
  CHECK_FALSE(server::check_admission(kLevel4, "d:4647", kLevel3).ok());
}

TEST_CASE("a ceiling holds the level back, and what needs a higher one", "[server][level]") {
  auto levels = with_third(kOwnLevel);
  levels.set_ceiling(kLevel2);
  CHECK_FALSE(levels.raise());
  CHECK(levels.check(kOfLevel3).error().detail.ends_with("when the upgrade has ended"));
  levels.set_ceiling(std::nullopt);
  CHECK(levels.raise() == kOwnLevel);
}
