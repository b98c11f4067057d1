// SPDX-License-Identifier: MPL-2.0
// New allocations wait for the end of those that they replace.
#include <catch2/catch.hpp>

#include "tests/unit/core/client/node.h"

using namespace test;
using Catch::Contains;
using core::model::Allocation;
using core::model::AllocPtr;
using core::model::ClientStatus;

namespace {

AllocPtr told_to_stop(const AllocPtr& alloc, std::uint64_t index,
                      const char* why = core::model::desired::kUpdating) {
  auto out = std::make_shared<Allocation>(*alloc);
  out->desired_status = core::model::DesiredStatus::stop;
  out->desired_description = std::string(why);
  out->alloc_modify_index = Index{index};
  return out;
}

std::shared_ptr<Allocation> placed_at(const Spec& spec, const std::string& id, std::uint64_t index) {
  auto out = place(spec, id, index);
  out->create_index = Index{index};
  return out;
}

// "m" runs. Its successors have ids before and after it, because allocations are fetched in the order of ids.
struct Succession : Node {
  explicit Succession(
      const Spec& spec = {}, const std::function<void(Allocation&)>& change = [](Allocation&) {}) {
    auto first = placed_at(spec, "m", 10);
    change(*first);
    old = first;
    join();
    assign({old}, 10);
    start();
  }
  std::string description(const std::string& id) const {
    return client.alloc({id})->report().client_description;
  }
  AllocPtr old;
};

}  // namespace

TEST_CASE("an allocation begins when the one of its name has ended", "[client][order]") {
  Succession node;
  const std::string id = GENERATE("a", "z");
  const auto next = placed_at({}, id, 20);
  const auto old = told_to_stop(node.old, 20);
  node.assign(id == "a" ? std::vector<AllocPtr>{next, old} : std::vector<AllocPtr>{old, next}, 20);
  CHECK_FALSE(node.take<PrepareAlloc>());
  CHECK_THAT(node.description(id), Contains("Waiting for allocation m"));
  CHECK(node.events("main", id).back() == "Waiting");
  node.exit(0, "main", "m");
  CHECK(node.take<PrepareAlloc>());
  CHECK(node.description(id) == "No tasks have started");
}

TEST_CASE("an allocation does not begin before the news of the others is fetched", "[client][order]") {
  Succession node;
  const auto next = placed_at({}, "a", 20);
  node.feed(Assigned{Index{20}, {{next->id, Index{20}}, {node.old->id, Index{20}}}});
  node.feed(Fetched{{next}});
  CHECK_FALSE(node.take<PrepareAlloc>());
  auto updated = std::make_shared<Allocation>(*node.old);
  updated->alloc_modify_index = Index{20};
  node.feed(Fetched{{updated}});
  CHECK(node.take<PrepareAlloc>());  // a canary runs beside it
}

TEST_CASE("the last of a chain of replacements waits for the first, and gets its data", "[client][order]") {
  Spec spec;
  const bool sticky = GENERATE(false, true);
  spec.group().ephemeral_disk.emplace().sticky = sticky;
  Succession node(spec);
  const auto old = told_to_stop(node.old, 20);
  const auto second = placed_at(spec, "b", 20), third = placed_at(spec, "a", 30);
  second->previous_allocation = old->id;
  third->previous_allocation = second->id;
  node.assign({second, old}, 20);
  node.assign({third, told_to_stop(second, 30), old}, 30);
  CHECK_FALSE(node.take<PrepareAlloc>());
  node.exit(0, "main", "m");
  if (sticky) {
    const auto between = node.take_all<PrepareAlloc>();
    REQUIRE(between.size() == 1);
    CHECK((between[0].alloc->id == second->id && between[0].inherits));
    node.feed(AllocPrepared{second->id, core::ok_status()});
    CHECK_FALSE(node.take<StartTask>());
  }
  CHECK(node.take<PrepareAlloc>().value().alloc->id == third->id);
}

TEST_CASE("another job waits only for what it needs of a stopping allocation", "[client][order]") {
  const auto with_port = [](Allocation& alloc) {
    alloc.shared.change(
        [](auto& shared) { shared.networks.emplace_back().reserved_ports.emplace_back().value = 5432; });
  };
  Succession node({}, with_port);
  const auto other = placed_at({}, "a", 20);
  other->name = "other.web[0]";
  SECTION("nothing") {
    node.assign({other, told_to_stop(node.old, 20)}, 20);
    CHECK(node.take<PrepareAlloc>());
    return;
  }
  SECTION("its port") {
    with_port(*other);
    node.assign({other, told_to_stop(node.old, 20)}, 20);
    CHECK_THAT(node.description("a"), Contains("it holds port 5432"));
  }
  SECTION("its memory, if it was lost while the node was away") {
    node.assign({other, told_to_stop(node.old, 20, core::model::desired::kLost)}, 20);
  }
  SECTION("or was even collected") { node.assign({other}, 20); }
  CHECK_FALSE(node.take<PrepareAlloc>());
  node.exit(0, "main", "m");
  CHECK(node.take<PrepareAlloc>());
}

TEST_CASE("a second writer of a single-writer volume waits, also for one that is to go on running",
          "[client][order]") {
  Spec spec;
  auto& volume = spec.group().volumes["data"];
  volume.source = "data";
  volume.access_mode = "single-node-single-writer";
  Succession node(spec);
  const auto canary = placed_at(spec, "a", 20);
  canary->health.canary = true;
  node.assign({canary, node.old}, 20);
  CHECK_FALSE(node.take<PrepareAlloc>());
  CHECK_THAT(node.description("a"), Contains("it holds volume data"));
}

TEST_CASE("an allocation waits for a stopping writer of its data, whatever its name", "[client][order]") {
  Spec before;
  before.group().volumes["data"].source = "data";
  Spec after = before;
  after.job.id = core::JobId{"another"};
  bool waits = true;
  SECTION("another job has the volume") {}
  SECTION("it only reads the volume") { after.group().volumes["data"].read_only = true; }
  SECTION("the group is renamed, and may have paths of the node") {
    before.group().volumes.clear();
    after = before;
    after.group().name = "renamed";
  }
  SECTION("but not for a reader") {
    before.group().volumes["data"].read_only = true;
    waits = false;
  }
  SECTION("nor for the writer of another volume") {
    after.group().volumes["data"].source = "other";
    waits = false;
  }
  Succession node(before);
  const auto next = placed_at(after, "a", 20);
  next->name = "another.name[0]";
  next->job_id = after.job.id;
  next->task_group = after.group().name;
  node.assign({next, told_to_stop(node.old, 20)}, 20);
  CHECK(node.take<PrepareAlloc>().has_value() == !waits);
  node.exit(0, "main", "m");
  CHECK(node.take<PrepareAlloc>().has_value() == waits);
}

TEST_CASE("the wait for another node outlasts the agent, and does not count for health", "[client][order]") {
  Spec spec;
  spec.group().update.emplace().healthy_deadline = 1min;
  const auto alloc = place(spec);
  alloc->deployment_id = core::DeploymentId{"d"};
  Assigned list{Index{10}, {{alloc->id, Index{10}}}, {{alloc->id, {{"far"}, "Waiting for far"}}}};
  Node first;
  first.join();
  first.feed(list);
  first.feed(Fetched{{alloc}});
  CHECK_FALSE(first.take<PrepareAlloc>());

  Node node(first.disk);
  node.join();
  CHECK_FALSE(node.take<PrepareAlloc>());
  node.feed(list);
  CHECK(node.client.alloc(alloc->id)->report().client_description == "Waiting for far");
  node.run(10min);
  CHECK_FALSE(node.take<PrepareAlloc>());
  list.waits.clear();
  node.feed(list);
  node.feed(AllocPrepared{alloc->id, core::ok_status()});
  CHECK_FALSE(node.client.alloc(alloc->id)->report().health.healthy.has_value());
  node.start();
  node.run(1s);
  CHECK(node.client.alloc(alloc->id)->report().health.healthy == true);
}

TEST_CASE("an allocation is reported as failed when its last task has ended", "[client][order]") {
  Spec spec;
  spec.group().tasks.push_back(make_task("other"));
  spec.group().restart_policy = policy(0, 30min, 15s, "fail");
  Succession node(spec);
  node.start("other");
  node.exit(1, "main", "m");
  CHECK(node.client.alloc({"m"})->report().client_status == ClientStatus::running);
  node.exit(0, "other", "m");
  CHECK(node.client.alloc({"m"})->report().client_status == ClientStatus::failed);
}
