// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/kept_container.h"

#include <catch2/catch.hpp>

#include "core/model/job/properties.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"

using namespace core;
using namespace core::model;

namespace {

// The second instance of a service has ended on the first node.
struct Project {
  NodePtr here = test::NodeBuilder(1).share(), there = test::NodeBuilder(2).share();
  Job job = test::JobBuilder("shop").group("web", 2).task("web").port("a").port("b").build();
  test::MemoryState state;
  KeptContainer kept;

  Project() {
    job.meta[kProjectMeta] = "shop";
    kept = kept_container_of(*add(here, 1, ClientStatus::complete), job.groups[0].tasks[0]).value();
    kept.name = "kept";
  }
  AllocPtr add(const NodePtr& node, std::uint64_t number, ClientStatus status) {
    auto alloc = test::AllocBuilder(std::make_shared<const Job>(job), node, 1)
                     .id(test::uuid(number))
                     .client(status)
                     .build();
    TaskState task;
    if (status != ClientStatus::pending) task.started_at.at = WallTime{1};
    alloc.task_states = TaskStates{{"web", task}};
    const auto shared = std::make_shared<const Allocation>(alloc);
    state.put(shared);
    return shared;
  }
  bool is_obsolete() {
    state.put(std::make_shared<const Job>(job));
    return !obsolete_containers(state, {{kept}, here->id}).empty();
  }
};

}  // namespace

TEST_CASE("a container is kept while its service is stopped or starts again", "[model][kept]") {
  Project project;
  auto& group = project.job.groups[0];
  CHECK_FALSE(project.is_obsolete());
  group.count = 0;
  group.meta = {{kStoppedMeta, "2"}, {kNodesMeta, "a,b"}};
  CHECK_FALSE(project.is_obsolete());
  group.count = 3;
  group.meta = {{kStartedMeta, "1"}};
  project.add(project.there, 2, ClientStatus::pending);
  CHECK_FALSE(project.is_obsolete());
}

TEST_CASE("a container outlasts an update in place, and the restart with a dependency", "[model][kept]") {
  Project project;
  auto& network = project.job.groups[0].networks.at(0);
  network.segments.push_back({"backend"});
  std::swap(network.dynamic_ports.at(0), network.dynamic_ports.at(1));
  project.job.groups[0].tasks[0].meta[kDependenciesMeta] = "1";
  CHECK_FALSE(project.is_obsolete());
}

TEST_CASE("a container is obsolete when Docker Compose would remove it", "[model][kept]") {
  Project project;
  auto& group = project.job.groups[0];
  SECTION("down") { project.job.stop = true; }
  SECTION("rm") { group.name = "other"; }
  SECTION("a lower count") { group.count = 1; }
  SECTION("a change") { group.tasks[0].env["A"] = "1"; }
  SECTION("a new secret") { group.tasks[0].attachments.push_back({.name = "key", .revision = "2"}); }
  SECTION("--force-recreate") { group.meta[kRecreatedMeta] = "1"; }
  SECTION("a new job of that name") { project.job.create_index = {99}; }
  SECTION("another container of the instance") { project.add(project.there, 2, ClientStatus::running); }
  CHECK(project.is_obsolete());
  // Its allocation may be between two runs.
  project.add(project.here, 1, ClientStatus::pending);
  CHECK_FALSE(project.is_obsolete());
}

TEST_CASE("only a service whose environment is fixed keeps its container", "[model][kept]") {
  Project project;
  SECTION("no project") { project.job.meta.clear(); }
  SECTION("compose run") { project.job.meta[kOneOffMeta] = "web"; }
  SECTION("a template") { project.job.groups[0].tasks[0].templates.emplace_back(); }
  CHECK_FALSE(kept_container_of(*project.add(project.here, 2, ClientStatus::running),
                                project.job.groups[0].tasks[0]));
}
