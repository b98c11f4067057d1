// SPDX-License-Identifier: MPL-2.0
// Which services are replaced one at a time, and in which order the scheduler replaces them.
#include "core/features/compose/siblings.h"

#include <catch2/catch.hpp>

#include "core/features/compose/job/stopping.h"
#include "core/model/job/properties.h"
#include "core/model/job/usual_update.h"
#include "core/model/settings/cluster_level.h"
#include "core/sched/reconcile/awaited.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;

namespace {

using JobEdit = std::function<void(Job&)>;

// The services a, b and c, each with a volume of its own.
test::JobBuilder three_members(const std::string& image, const JobEdit& edit = {}) {
  test::JobBuilder out("shop");
  for (const std::string name : {"a", "b", "c"})
    out.group(name).task(name).with([&](Job& job) {
      job.meta[kProjectMeta] = "shop";
      auto& group = job.groups.back();
      group.update = usual_update();
      group.update->progress_deadline = {};
      group.volumes["data"].source = "data_" + name;
      group.volumes["data"].type = VolumeType::host;
      group.tasks[0].volume_mounts.emplace_back().volume = "data";
      group.tasks[0].config = {{"image", {to_json(image)}}};
    });
  return edit ? out.with(edit) : out;
}

struct Quorum : test::SmallCluster {
  JobPtr job;

  explicit Quorum(const JobEdit& edit = {}) {
    add(test::NodeBuilder(1).with([](Node& node) {
      for (const char* name : {"data_a", "data_b", "data_c"}) node.host_volumes[name].name = name;
    }));
    job = add(three_members("etcd:1", edit));
    finish();
  }

  // Runs an evaluation, and returns the names of the groups that have got a new allocation. As on the leader,
  // an evaluation that stays blocked must not be due again at once.
  std::string next() {
    std::set<AllocId> before;
    for (const auto& alloc : allocs(*job)) before.insert(alloc->id);
    const auto decision = run(*job);
    std::string out;
    for (const auto& placement : decision.plan.placements)
      if (!before.contains(placement.id)) out += decision.plan.groups[placement.group].name;
    if (decision.plan.placements.empty()) CHECK_FALSE(sched::may_go_on(state(), decision.eval));
    last = decision.eval;
    std::ranges::sort(out);
    return out;
  }
  std::string release(const std::string& image, const JobEdit& edit = {}) {
    job = add(three_members(image, edit));
    return next();
  }
  std::string next_when_healthy() {
    settle();
    heal();
    watch_deployments();
    return next();
  }
  // The new allocations of each step until the deployment has succeeded.
  std::string finish() {
    std::string out;
    for (int step = 0; step < 12; ++step)
      if (const auto placed = next_when_healthy(); !placed.empty()) out += placed + " ";
    INFO(to_json(last.waits_for) << to_json(last.failed_groups));
    CHECK(deployment(*job)->status == DeploymentStatus::successful);
    return out;
  }
  AllocId instance(const std::string& group) const {
    for (const auto& alloc : live(*job))
      if (alloc->task_group == group) return alloc->id;
    FAIL("no instance of " + group);
    return {};
  }
  void set_check(const std::string& group, bool passes) {
    change(instance(group), [&](Allocation& alloc) {
      auto states = alloc.task_states.unpack();
      states["server"].checks.resize(passes ? 0 : 1);
      alloc.task_states = states;
    });
  }

  Evaluation last;
};

}  // namespace

TEST_CASE("siblings have one image and a volume each", "[compose]") {
  const auto image = [](const std::string& name) {
    return [=](Job& job) { job.groups[1].tasks[0].config["image"] = {to_json(name)}; };
  };
  const auto b_is_sibling = [](const JobEdit& edit) {
    return compose::siblings_of(three_members("etcd:1", edit).build())["a"].contains("b");
  };
  CHECK(b_is_sibling({}));
  CHECK(b_is_sibling(image("docker.io/library/etcd:2@sha256:" + std::string(64, 'a'))));
  CHECK_FALSE(b_is_sibling(image("registry:5000/etcd:1")));
  CHECK(b_is_sibling([&](Job& job) {
    image("shop-b")(job);
    for (auto& group : job.groups) group.tasks[0].pushed_image = "sha256:1";
  }));
  CHECK_FALSE(b_is_sibling([](Job& job) { job.meta.clear(); }));
  CHECK_FALSE(b_is_sibling([](Job& job) { job.groups[1].volumes["data"].source = "data_a"; }));
  CHECK_FALSE(b_is_sibling([](Job& job) { job.groups[1].volumes["data"].source = "shop_b.image_data"; }));
  CHECK_FALSE(b_is_sibling([](Job& job) { job.groups[1].tasks[0].volume_mounts[0].read_only = true; }));
  CHECK(b_is_sibling([](Job& job) {
    job.groups[1].tasks[0].volume_mounts.clear();
    job.groups[1].tasks[0].config["volumes"] = {R"(["/srv/b:/data:rw"])"};
  }));
}

TEST_CASE("siblings start together, and each is healthy before the next one stops", "[compose][sched]") {
  Quorum q;
  CHECK(q.allocs(*q.job).at(0)->eval_id == q.allocs(*q.job).at(1)->eval_id);
  CHECK(q.allocs(*q.job).at(0)->eval_id == q.allocs(*q.job).at(2)->eval_id);
  CHECK(q.release("etcd:2") == "a");
  q.settle();
  CHECK(q.next().empty());
  q.heal();
  CHECK(sched::may_go_on(q.state(), q.last));
  CHECK(q.finish() == "b c ");
  CHECK(q.release("etcd:2").empty());
  CHECK(q.finish().empty());
}

TEST_CASE("a sibling that gets another image still takes turns with the others", "[compose][sched]") {
  Quorum q;
  CHECK(q.release("etcd:2", [](Job& job) { job.groups[2].tasks[0].config["image"] = {R"("other")"}; }) ==
        "a");
  CHECK(q.finish() == "b c ");
}

TEST_CASE("the first sibling that fails stops the rest", "[compose][sched]") {
  Quorum q;
  q.release("etcd:2");
  CHECK(q.next_when_healthy() == "b");
  q.settle();
  q.set_health(q.instance("b"), false);
  CHECK(q.next().empty());
  q.watch_deployments();
  CHECK(q.deployment(*q.job)->status == DeploymentStatus::failed);
  CHECK(q.next().empty());

  SECTION("also in a later version that leaves it as it is") {
    CHECK(q.release("etcd:2").empty());
    q.set_check("b", false);
    CHECK(q.next_when_healthy().empty());
  }
  SECTION("a rollback repairs it first") {
    CHECK(q.release("etcd:1") == "b");
    CHECK(q.finish() == "a ");
  }
  SECTION("and so does a further release") {
    CHECK(q.release("etcd:3") == "b");
    CHECK(q.finish() == "a c ");
  }
  SECTION("stopping it does not release them") {
    compose::Progress now{*q.job};
    for (const auto& alloc : q.allocs(*q.job)) now.allocs.push_back(*alloc);
    auto next = now.job;
    REQUIRE(compose::stop_groups(now, {"b"}, next).ok());
    CHECK_FALSE(compose::hold_dependents(now, next).ok());
  }
}

TEST_CASE("siblings that are broken are repaired together", "[compose][sched]") {
  Quorum q;
  q.set_check("b", false);
  q.set_client(q.instance("c"), ClientStatus::failed);
  CHECK(q.release("etcd:2") == "bc");
  CHECK(q.finish() == "a ");
}

TEST_CASE("siblings whose checks fail while one is replaced keep their order", "[compose][sched]") {
  Quorum q;
  CHECK(q.release("etcd:2") == "a");
  q.set_check("b", false);
  q.set_check("c", false);
  CHECK(q.next().empty());
  CHECK(q.finish() == "b c ");
}

TEST_CASE("siblings that have recovered from a failed deployment take turns", "[compose][sched]") {
  Quorum q;
  for (const char* name : {"b", "c"}) q.set_health(q.instance(name), false);
  CHECK(q.release("etcd:2") == "b");
  CHECK(q.finish() == "c a ");
}

TEST_CASE("the order of siblings follows depends_on", "[compose][sched]") {
  const auto chained = [](Job& job) {
    job.groups[0].depends_on = {"b:healthy"};
    job.groups[1].depends_on = {"c:healthy"};
  };
  Quorum q(chained);
  SECTION("if all work") {}
  SECTION("if a dependent is broken") { q.set_check("a", false); }
  CHECK(q.release("etcd:2", chained) == "c");
  CHECK(q.finish() == "b a ");
}

TEST_CASE("siblings with replicas or canaries take turns too", "[compose][sched]") {
  const bool canaries = GENERATE(false, true);
  const auto edit = [&](Job& job) {
    for (auto& group : job.groups) {
      group.count = canaries ? 1 : 2;
      group.update->canary = canaries ? 1 : 0;
      group.update->auto_promote = canaries;
    }
  };
  Quorum q(edit);
  CHECK(q.release("etcd:2", edit) == "a");
  CHECK(q.finish() == (canaries ? "b c " : "a b b c c "));
}

TEST_CASE("a sibling that is stopped holds nobody up, but one that is lost does", "[compose][sched]") {
  Quorum q;
  SECTION("stopped") {
    CHECK(q.release("etcd:2", [](Job& job) { job.groups[0].count = 0; }) == "b");
    CHECK(q.finish() == "c ");
  }
  SECTION("lost") {
    q.set_client(q.instance("c"), ClientStatus::unknown);
    CHECK(q.release("etcd:2").empty());
  }
}
