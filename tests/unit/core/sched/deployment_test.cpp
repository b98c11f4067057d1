// SPDX-License-Identifier: MPL-2.0
// How versions of services come to their allocations. `o`: an older version; `s`: the newest, of which
// nothing is known yet; `n`: the newest, healthy.
#include <catch2/catch.hpp>

#include <algorithm>

#include "core/base/limits/lost_machines.h"
#include "core/sched/reconcile/reconcile.h"
#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::names;
using test::NodeBuilder;
using test::SmallCluster;

namespace {

constexpr const char* kWatcher = trigger::kDeploymentWatcher;

JobBuilder web(int count, int cpu = 100) { return JobBuilder("web").group("api", count).task("server", cpu); }

auto updated(std::int64_t max_parallel, std::int64_t canary = 0, bool auto_promote = false) {
  return [=](Job& j) {
    j.groups[0].update = UpdateStrategy{.stagger = 30s,
                                        .max_parallel = max_parallel,
                                        .health_check = "checks",
                                        .min_healthy_time = 10s,
                                        .healthy_deadline = 5min,
                                        .progress_deadline = 10min,
                                        .auto_revert = false,
                                        .auto_promote = auto_promote,
                                        .canary = canary};
  };
}

struct Release : SmallCluster {
  Release() { add_nodes(4); }

  // "2o 1s": what runs.
  std::string running(const Job& job) const {
    int older = 0, starting = 0, newest = 0;
    for (const auto& alloc : live(job))
      ++(!sched::is_current(*alloc, job) ? older : alloc->is_healthy() ? newest : starting);
    return std::to_string(older) + "o " + std::to_string(starting) + "s " + std::to_string(newest) + "n";
  }
  // placed/healthy/desired
  std::string counts(const Job& job) const {
    const auto& group = deployment(job)->groups.at("api");
    return std::to_string(group.placed_allocs) + "/" + std::to_string(group.healthy_allocs) + "/" +
           std::to_string(group.desired_total);
  }
  // The first version runs, and its deployment is over.
  void begin(const JobBuilder& first) {
    const auto job = add(first);
    run(*job);
    settle();
    heal();
    run(*job, kWatcher);
  }
  void one_is_healthy(const Job& job) {
    settle();
    for (const auto& alloc : live(job))
      if (sched::is_current(*alloc, job) && !alloc->health.healthy) return set_health(alloc->id, true);
  }
};

}  // namespace

TEST_CASE("a first version is placed at once, and good when all of it is healthy", "[sched][deployment]") {
  Release r;
  const auto job = r.add(web(4));
  const auto first = r.run(*job);
  CHECK(r.running(*job) == "0o 4s 0n");
  CHECK(r.counts(*job) == "4/0/4");
  CHECK(first.eval.deployment_id == r.deployment(*job)->id);
  const auto first_digits = [](const auto& id) { return std::stoul(id.text.substr(0, 5), nullptr, 16); };
  CHECK(first_digits(first.eval.deployment_id) == first_digits(first.eval.id) + 1);  // see uuid_order.h
  CHECK(r.deployment(*job)->status_description == "Deployment is running");
  r.settle();
  r.heal();
  const auto last = r.run(*job, kWatcher);
  REQUIRE(last.plan.deployment_changes.size() == 1);
  CHECK(r.deployment(*job)->status == DeploymentStatus::successful);
  CHECK(r.deployment(*job)->status_description == "Deployment completed successfully");
  CHECK(r.decide(*job, trigger::kNodeUpdate).plan.empty());
}

TEST_CASE("without an update block one is replaced after the other, each when the one before is healthy",
          "[sched][deployment]") {
  Release r;
  r.begin(web(3));
  const auto job = r.add(web(3, 200));
  r.run(*job);
  CHECK(r.running(*job) == "2o 1s 0n");
  CHECK(r.counts(*job) == "1/0/3");
  r.settle();
  CHECK(r.decide(*job, kWatcher).plan.empty());  // it runs, and its health is unknown
  for (const auto* expected : {"1o 1s 1n", "0o 1s 2n", "0o 0s 3n"}) {
    r.one_is_healthy(*job);
    r.run(*job, kWatcher);
    CHECK(r.running(*job) == expected);
  }
  CHECK(r.deployment(*job)->status == DeploymentStatus::successful);
}

TEST_CASE("max_parallel says how many are replaced at a time", "[sched][deployment]") {
  Release r;
  r.begin(web(5).with(updated(2)));
  const auto job = r.add(web(5, 200).with(updated(2)));
  r.run(*job);
  CHECK(r.running(*job) == "3o 2s 0n");
  r.one_is_healthy(*job);
  r.run(*job, kWatcher);
  CHECK(r.running(*job) == "2o 2s 1n");
}

TEST_CASE("a new allocation whose state is unknown holds the update", "[sched][deployment]") {
  Release r;
  r.begin(web(2));
  const auto job = r.add(web(2, 200));
  r.run(*job);
  r.settle();
  for (const auto& alloc : r.live(*job))
    if (sched::is_current(*alloc, *job)) r.set_client(alloc->id, ClientStatus::unknown);
  r.run(*job, trigger::kNodeUpdate);
  CHECK(r.running(*job) == "1o 1s 0n");
}

TEST_CASE("an allocation that is not healthy stops the deployment", "[sched][deployment]") {
  Release r;
  r.begin(web(4).with(updated(2)));
  const auto job = r.add(web(4, 200).with(updated(2)));
  r.run(*job);
  r.settle();
  std::vector<AllocPtr> fresh;
  for (const auto& alloc : r.live(*job))
    if (sched::is_current(*alloc, *job)) fresh.push_back(alloc);
  r.set_health(fresh.at(0)->id, true);
  r.set_health(fresh.at(1)->id, false);
  CHECK(r.decide(*job, kWatcher).plan.empty());
  CHECK(r.running(*job) == "2o 1s 1n");
}

TEST_CASE("what failed in a deployment is tried again once the leader lets it", "[sched][deployment]") {
  Release r;
  r.begin(web(2));
  const auto job = r.add(web(2, 200));
  r.run(*job);
  const auto live = r.live(*job);
  const auto fresh =
      *std::find_if(live.begin(), live.end(), [&](const auto& a) { return sched::is_current(*a, *job); });
  r.set_client(fresh->id, ClientStatus::failed);
  r.pass(1min);
  CHECK(r.decide(*job, trigger::kAllocFailure).plan.empty());
  r.change(fresh->id, [](Allocation& a) { a.desired_transition.reschedule = true; });
  const auto again = r.run(*job, kWatcher);
  REQUIRE(again.plan.placements.size() == 1);
  CHECK(again.plan.placements[0].previous_allocation == fresh->id);
  CHECK(r.running(*job) == "1o 1s 0n");
  CHECK(r.deployment(*job)->groups.at("api").unhealthy_allocs == 1);

  SECTION("but not when the deployment has failed") {
    r.set_client(r.state().alloc(again.plan.placements[0].id)->id, ClientStatus::failed);
    r.change(again.plan.placements[0].id, [](Allocation& a) { a.desired_transition.reschedule = true; });
    r.set_deployment(*job, DeploymentStatus::failed);
    r.pass(1h);
    CHECK(r.decide(*job, kWatcher).plan.empty());
  }
}

TEST_CASE("a deployment is not successful while a failed allocation waits to be rescheduled",
          "[sched][deployment]") {
  Release r;
  const auto job = r.add(web(2));
  r.run(*job);
  r.settle();
  r.heal();
  const auto failed = r.live(*job).at(0)->id;
  r.set_client(failed, ClientStatus::failed);
  r.pass(1min);
  r.run(*job, kWatcher);
  REQUIRE(r.deployment(*job)->status == DeploymentStatus::running);
  r.change(failed, [](Allocation& a) { a.desired_transition.reschedule = true; });
  CHECK(r.run(*job, kWatcher).plan.placements.size() == 1);
  r.one_is_healthy(*job);
  r.run(*job, kWatcher);
  CHECK(r.deployment(*job)->status == DeploymentStatus::successful);
  CHECK(r.running(*job) == "0o 0s 2n");
}

TEST_CASE("an allocation and its replacement do not make up for another that is not healthy",
          "[sched][deployment]") {
  Release r;
  const auto job = r.add(web(2));
  r.run(*job);
  r.settle();
  const auto moved = r.live(*job).at(0)->id, other = r.live(*job).at(1)->id;
  r.set_health(moved, true);
  r.change(moved, [](Allocation& a) { a.desired_transition.migrate = true; });
  const auto replacement = r.run(*job, kWatcher).plan.placements.at(0).id;
  r.settle();
  r.set_health(replacement, true);
  REQUIRE(r.counts(*job) == "3/2/2");
  r.run(*job, kWatcher);
  CHECK(r.deployment(*job)->status == DeploymentStatus::running);

  const bool healthy = GENERATE(true, false);
  r.set_health(other, healthy);
  r.run(*job, kWatcher);
  CHECK(r.deployment(*job)->status == (healthy ? DeploymentStatus::successful : DeploymentStatus::running));
}

TEST_CASE("a change that is made in place belongs to a deployment, and is not held back",
          "[sched][deployment]") {
  Release r;
  r.begin(web(3));
  const auto job = r.add(web(5));
  r.run(*job);
  CHECK(r.running(*job) == "0o 5s 0n");
  CHECK(r.counts(*job) == "5/0/5");
  r.settle();
  r.heal();
  r.run(*job, kWatcher);
  CHECK(r.deployment(*job)->status == DeploymentStatus::successful);
}

TEST_CASE("canaries run beside the others until they are promoted", "[sched][deployment][canary]") {
  Release r;
  r.begin(web(3).with(updated(1, 1)));
  const auto job = r.add(web(3, 200).with(updated(1, 1)));
  const auto first = r.run(*job);
  CHECK(r.running(*job) == "3o 1s 0n");
  CHECK(names(r.live(*job)) == std::vector<std::string>{"api[0]", "api[0]", "api[1]", "api[2]"});
  CHECK(first.plan.stops.empty());
  CHECK(r.deployment(*job)->status_description == "Deployment is running but requires manual promotion");
  CHECK(r.deployment(*job)->groups.at("api").placed_canaries.size() == 1);
  r.one_is_healthy(*job);
  r.pass(24h);
  CHECK(r.decide(*job, kWatcher).plan.empty());

  r.promote(*r.deployment(*job));
  r.run(*job, kWatcher);
  CHECK(r.running(*job) == "1o 1s 1n");
  CHECK(names(r.live(*job)) == std::vector<std::string>{"api[0]", "api[1]", "api[2]"});
  for (const auto* expected : {"0o 1s 2n", "0o 0s 3n"}) {
    r.one_is_healthy(*job);
    r.run(*job, kWatcher);
    CHECK(r.running(*job) == expected);
  }
  CHECK(r.deployment(*job)->status == DeploymentStatus::successful);
}

TEST_CASE("a promoted canary takes the place of an older allocation that has failed",
          "[sched][deployment][canary]") {
  Release r;
  r.begin(web(2).with(updated(1, 1)));
  const auto job = r.add(web(2, 200).with(updated(1, 1)));
  const auto old = r.live(*job);
  r.run(*job);
  r.one_is_healthy(*job);
  for (const auto& alloc : old)
    if (name_index(alloc->name) == 0) r.set_client(alloc->id, ClientStatus::failed);
  r.promote(*r.deployment(*job));
  r.run(*job, kWatcher);
  CHECK(names(r.live(*job)) == std::vector<std::string>{"api[0]", "api[1]"});
}

TEST_CASE("as many canaries as there are allocations take over at once", "[sched][deployment][canary]") {
  Release r;
  r.begin(web(3).with(updated(3, 3)));
  const auto job = r.add(web(3, 200).with(updated(3, 3)));
  r.run(*job);
  CHECK(r.running(*job) == "3o 3s 0n");
  r.settle();
  r.heal();
  r.promote(*r.deployment(*job));
  r.run(*job, kWatcher);
  CHECK(r.running(*job) == "0o 0s 3n");
  CHECK(r.deployment(*job)->status == DeploymentStatus::successful);
}

TEST_CASE("more canaries than allocations have names of their own", "[sched][deployment][canary]") {
  Release r;
  r.begin(web(1).with(updated(1, 3)));
  const auto job = r.add(web(1, 200).with(updated(1, 3)));
  r.run(*job);
  CHECK(names(r.live(*job)) == std::vector<std::string>{"api[0]", "api[0]", "api[1]", "api[2]"});
  r.settle();
  r.heal();
  r.promote(*r.deployment(*job));
  r.run(*job, kWatcher);
  CHECK(names(r.live(*job)) == std::vector<std::string>{"api[0]"});
  CHECK(r.running(*job) == "0o 0s 1n");
}

TEST_CASE("a newer version takes the canaries of the one before away", "[sched][deployment][canary]") {
  Release r;
  r.begin(web(2).with(updated(1, 1)));
  const auto second = r.add(web(2, 200).with(updated(1, 1)));
  r.run(*second);
  const auto old = r.deployment(*second);
  const auto third = r.add(web(2, 300).with(updated(1, 1)));
  r.run(*third);
  CHECK(r.state().deployment(old->id)->status_description == "Cancelled due to newer version of job");
  CHECK(r.running(*third) == "2o 1s 0n");
  std::vector<std::uint64_t> versions;
  for (const auto& alloc : r.live(*third)) versions.push_back(alloc->job_version);
  std::sort(versions.begin(), versions.end());
  CHECK(versions == std::vector<std::uint64_t>{0, 0, 2});
}

TEST_CASE("a canary that has failed is replaced by a canary once the leader allows it",
          "[sched][deployment][canary]") {
  Release r;
  r.begin(web(2).with(updated(1, 1)));
  const auto job = r.add(web(2, 200).with(updated(1, 1)));
  const auto failed = r.run(*job).plan.placements.at(0).id;
  r.set_client(failed, ClientStatus::failed);
  r.pass(1min);
  CHECK(r.decide(*job, trigger::kAllocFailure).plan.placements.empty());
  r.watch_deployments();
  const auto placed = r.run(*job, kWatcher).plan.placements;
  REQUIRE(placed.size() == 1);
  CHECK(placed[0].canary);
  CHECK(placed[0].previous_allocation == failed);
  CHECK(r.running(*job) == "2o 1s 0n");
}

TEST_CASE("canaries of a deployment that failed go", "[sched][deployment][canary]") {
  Release r;
  r.begin(web(2).with(updated(1, 1)));
  const auto job = r.add(web(2, 200).with(updated(1, 1)));
  r.run(*job);
  r.set_deployment(*job, DeploymentStatus::failed);
  r.run(*job, kWatcher);
  CHECK(r.running(*job) == "2o 0s 0n");
  CHECK(r.decide(*job, trigger::kNodeUpdate).plan.empty());
}

TEST_CASE("what is lost before a promotion comes back as it was, and a lost canary as a canary",
          "[sched][deployment][canary]") {
  Release r;
  r.begin(web(3).with(updated(1, 1)));
  const auto job = r.add(web(3, 200).with(updated(1, 1)));
  r.run(*job);
  r.settle();
  const auto live = r.live(*job);
  SECTION("an older one") {
    const auto old = *std::find_if(live.begin(), live.end(), [](const auto& a) { return !a->is_canary(); });
    r.set_node(old->node_id, NodeStatus::down);
    const auto lost = 4 - r.live(*job).size();
    r.run(*job, trigger::kNodeUpdate);
    CHECK(lost == 0);
    CHECK(r.running(*job) == "3o 1s 0n");
    for (const auto& alloc : r.live(*job))
      CHECK(alloc->task_resources->at("server").cpu == (alloc->is_canary() ? 200 : 100));
  }
  SECTION("the canary") {
    const auto canary = *std::find_if(live.begin(), live.end(), [](const auto& a) { return a->is_canary(); });
    r.set_node(canary->node_id, NodeStatus::down);
    r.run(*job, trigger::kNodeUpdate);
    const auto now = r.live(*job);
    CHECK(std::count_if(now.begin(), now.end(), [](const auto& a) { return a->is_canary(); }) == 1);
    CHECK(r.running(*job) == "3o 1s 0n");
  }
  SECTION("all of them") {
    for (const auto& alloc : live) r.set_node(alloc->node_id, NodeStatus::down);
    r.pass(limits::kRebootAwaited);  // until then, what is not replaced waits for its node
    r.run(*job, trigger::kNodeUpdate);
    CHECK(r.live(*job).empty());
    for (const auto& alloc : live) r.set_node(alloc->node_id, NodeStatus::ready);
    r.run(*job, trigger::kNodeUpdate);
    CHECK(r.running(*job) == "3o 1s 0n");
  }
  SECTION("one that is drained") {
    const auto old = *std::find_if(live.begin(), live.end(), [](const auto& a) { return !a->is_canary(); });
    r.mark_migrate(old->id);
    const auto moved = r.run(*job, trigger::kNodeDrain);
    REQUIRE(moved.plan.placements.size() == 1);
    CHECK(r.state().alloc(moved.plan.placements[0].id)->job_version == 0);
    CHECK(r.state().alloc(moved.plan.placements[0].id)->deployment_id->empty());
  }
}

TEST_CASE("a paused deployment replaces nothing but what is lost", "[sched][deployment]") {
  Release r;
  r.begin(web(3));
  const auto job = r.add(web(3, 200));
  r.run(*job);
  r.set_deployment(*job, DeploymentStatus::paused);
  r.one_is_healthy(*job);
  CHECK(r.decide(*job, kWatcher).plan.empty());
  const auto live = r.live(*job);
  const auto old =
      *std::find_if(live.begin(), live.end(), [&](const auto& a) { return !sched::is_current(*a, *job); });
  r.state().apply({{Index{r.state().index().value + 1}, NodeRemoved{old->node_id}}});
  r.run(*job, trigger::kNodeUpdate);
  CHECK(r.live(*job).size() == 3);
  r.set_deployment(*job, DeploymentStatus::running);
  r.settle();
  r.heal();
  r.run(*job, kWatcher);
  CHECK(r.deployment(*job)->groups.at("api").placed_allocs >= 2);
}

TEST_CASE("what is lost of a purged job waits for the promotion of the next job of that name",
          "[sched][deployment]") {
  Release r;
  r.begin(web(3));
  r.state().apply({{Index{r.state().index().value + 1}, JobRemoved{{"default", JobId{"web"}}}}});
  const auto job = r.add(web(3, 200).with(updated(1, 1)));
  REQUIRE(job->version == 0);
  r.run(*job);
  const auto live = r.live(*job);
  const auto old = *std::find_if(live.begin(), live.end(), [](const auto& a) { return !a->is_canary(); });
  r.set_node(old->node_id, NodeStatus::down);
  const auto plan = r.decide(*job, trigger::kNodeUpdate).plan;
  CHECK(!plan.stops.empty());
  CHECK(std::all_of(plan.placements.begin(), plan.placements.end(), [](const auto& p) { return p.canary; }));
}

TEST_CASE("a stopped job's deployment is over", "[sched][deployment]") {
  Release r;
  const auto job = r.add(web(1));
  r.run(*job);
  r.run(*r.add(web(1).stopped()), trigger::kJobDeregister);
  CHECK(r.deployment(*job)->status == DeploymentStatus::cancelled);
  CHECK(r.deployment(*job)->status_description == "Cancelled because job is stopped");
}

TEST_CASE("batch jobs have no deployments, nor has a service where everything is replaced at once",
          "[sched][deployment]") {
  Release r;
  for (const auto* type : {"batch", "sysbatch"}) {
    const auto job = r.add(JobBuilder(type).type(type).group("api", 1).task("server", 50));
    CHECK_FALSE(r.run(*job).plan.deployment);
  }
  CHECK_FALSE(r.run(*r.add(web(2).update(0, 30s))).plan.deployment);
}

TEST_CASE(
    "whatever happens, no more is without health than an update allows, and no canary replaces before it is "
    "promoted",
    "[sched][deployment][property]") {
  const auto seed = GENERATE(range(1, 61));
  CAPTURE(seed);
  Rng rng(static_cast<std::uint64_t>(seed));
  Release r;
  const int count = static_cast<int>(rng.between(1, 6));
  const auto max_parallel = rng.between(1, 3);
  const auto canary = rng.chance(500) ? rng.between(1, count + 1) : 0;
  const auto spec = [&](int cpu) {
    return web(count, cpu).with(updated(max_parallel, canary, rng.chance(500)));
  };
  r.begin(spec(100));
  auto job = r.add(spec(150));
  r.run(*job);
  const auto expect = [](bool holds, const char* what) {
    INFO(what);
    CHECK(holds);
  };
  for (int step = 0; step < 60; ++step) {
    switch (rng.below(8)) {
      case 0:
        if (rng.chance(200)) job = r.add(spec(static_cast<int>(100 + rng.below(20) * 5)));
        break;
      case 1:
        r.settle();
        break;
      case 2: {
        const auto live = r.live(*job);
        if (live.empty()) break;
        const auto& any = live[rng.below(live.size())];
        if (sched::is_current(*any, *job) && !any->is_healthy() && rng.chance(300))
          r.set_client(any->id, ClientStatus::failed);
        break;
      }
      case 3:
        if (const auto d = r.deployment(*job); d->active() && rng.chance(200))
          r.set_deployment(*job, d->status == DeploymentStatus::paused ? DeploymentStatus::running
                                                                       : DeploymentStatus::paused);
        break;
      case 4:
        r.pass(std::chrono::seconds(rng.below(100)));
        break;
      default:
        r.one_is_healthy(*job);
        break;
    }
    r.watch_deployments();
    r.run(*job, kWatcher);

    const auto deployment = r.deployment(*job);
    const auto& group = deployment->groups.at("api");
    std::int64_t without_health = 0, canaries = 0, others = 0;
    for (const auto& alloc : r.live(*job)) {
      if (alloc->is_canary())
        ++canaries;
      else
        ++others;
      if (!alloc->is_canary() && sched::is_current(*alloc, *job) && !alloc->is_healthy() &&
          alloc->create_index > deployment->create_index)
        ++without_health;
    }
    expect(without_health <= max_parallel, "too many are replaced at once");
    expect(others <= count, "more than wanted");
    expect(canaries <= canary, "more canaries than asked for");
    expect(others >= count - max_parallel, "fewer than an update may take away");
    if (group.awaits_promotion()) expect(without_health == 0, "a canary is followed before it was promoted");
  }
}

TEST_CASE("a deployment does not wait for a failed allocation that has given up its place",
          "[sched][deployment]") {
  const auto delayed = [](Job& job) {
    job.groups[0].reschedule_policy =
        from_json<ReschedulePolicy>(R"({"Unlimited":true,"Delay":600000000000,"DelayFunction":"constant"})")
            .value();
  };
  Release r;
  const auto first = web(1).with(updated(1, 1, true)).with(delayed);
  r.begin(first);
  r.set_client(r.live(first.build()).at(0)->id, ClientStatus::failed);
  REQUIRE(r.run(first.build(), trigger::kAllocFailure).follow_ups.size() == 1);
  const auto job = r.add(web(1, 200).with(updated(1, 1, true)).with(delayed));
  r.run(*job);
  r.one_is_healthy(*job);
  r.watch_deployments();
  CHECK(r.run(*job, kWatcher).canceled.size() == 1);
  CHECK(r.deployment(*job)->status == DeploymentStatus::successful);
}
