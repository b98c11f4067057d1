// SPDX-License-Identifier: MPL-2.0
#include "cli/alloc/shown_tasks.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"

TEST_CASE("the tasks of an allocation are shown in the order of their lifecycle", "[cli][alloc]") {
  using core::model::Lifecycle;
  auto job = test::JobBuilder("web").group("g", 1);
  core::model::TaskStates states{{"unknown", {}}};
  for (const auto* name : {"a", "b", "c", "d"}) {
    job.task(name);
    states[name] = {};
  }
  job.with([](core::model::Job& built) {
    auto& tasks = built.groups.at(0).tasks;
    tasks.at(0).lifecycle = Lifecycle{.hook = "poststop", .sidecar = false};
    tasks.at(2).lifecycle = Lifecycle{.hook = "prestart", .sidecar = true};
    tasks.at(3).lifecycle = Lifecycle{.hook = "prestart", .sidecar = false};
  });
  auto alloc = test::AllocBuilder(job.share(), test::NodeBuilder().share()).build();
  alloc.task_states = states;
  std::vector<std::string> shown;
  for (const auto& task : cli::shown_tasks(alloc)) shown.push_back(task.name + ": " + task.lifecycle);
  CHECK(shown == std::vector<std::string>{"d: prestart", "c: prestart sidecar", "b: main", "unknown: main",
                                          "a: poststop"});
}
