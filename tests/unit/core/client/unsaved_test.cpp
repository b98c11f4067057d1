// SPDX-License-Identifier: MPL-2.0
#include "core/client/unsaved.h"

#include <catch2/catch.hpp>

#include "tests/unit/core/client/node.h"

using namespace test;

TEST_CASE("on a full disk tasks stop, and none starts", "[client][disk]") {
  Node node;
  node.join();
  const auto alloc = place(Spec{});
  node.assign({alloc}, 20);
  const TaskId one{{"a1"}, "main"}, other{{"a2"}, "main"};
  std::vector<Action> waiting{PrepareAlloc{alloc}, StartTask{one, 1, alloc}, KillTask{other, 1, "SIGINT", 5s},
                              RemoveAlloc{{"a3"}}};
  auto first = overtake_save(waiting, node.client);
  REQUIRE(first.actions.size() == 2);
  CHECK(std::holds_alternative<KillTask>(first.actions[0]));
  CHECK(std::holds_alternative<RemoveAlloc>(first.actions[1]));
  CHECK(waiting.size() == 2);

  waiting.emplace_back(GiveUpStart{one, 1});
  first = overtake_save(waiting, node.client);
  CHECK(first.actions.empty());
  REQUIRE(first.answers.size() == 1);
  CHECK(std::holds_alternative<TaskStartFailed>(first.answers[0]));
  CHECK(waiting.size() == 1);
}

TEST_CASE("an end that is not recorded is reported only if the servers have ordered it", "[client][disk]") {
  Node node;
  node.join();
  auto alloc = place(Spec{});
  const bool stopped = GENERATE(false, true);
  if (stopped) alloc->desired_status = core::model::DesiredStatus::stop;
  node.assign({alloc}, 20);
  Report report;
  report.updates.emplace_back().id = alloc->id;
  report.updates[0].client_status = core::model::ClientStatus::complete;
  std::vector<Action> waiting{report};
  CHECK(overtake_save(waiting, node.client).actions.size() == (stopped ? 1U : 0U));
}

TEST_CASE("a full disk is measured every second", "[client][disk]") {
  Node node;
  node.join();
  node.feed(DiskChanged{true});
  for (int i = 0; i < 3; ++i) {
    node.run(1s);
    REQUIRE(node.take<MeasureDisk>());
    node.feed(DiskMeasured{100, 0});
  }
}
