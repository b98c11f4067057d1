// SPDX-License-Identifier: MPL-2.0
#include "core/leader/drain/drainer.h"

#include <catch2/catch.hpp>

#include "core/leader/gc.h"
#include "core/model/alloc/hand_over.h"
#include "core/model/settings/restore_roll.h"
#include "core/model/volume/csi_rules.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::leader;
using namespace core::model;
using test::AllocBuilder;
using test::JobBuilder;
using test::MemoryState;
using test::NodeBuilder;

namespace {

constexpr Instant kStart{};
constexpr WallTime kWall{1'700'000'000'000'000'000};

// State and drainer see the same changes, as in a server.
struct World {
  MemoryState state;
  Drainer drainer;
  std::uint64_t index = 1;

  void apply(Fact fact) {
    const Change change{Index{++index}, std::move(fact)};
    state.apply({change});
    drainer.on_change(change);
  }
  void put(const AllocPtr& alloc) { apply(AllocChanged{alloc}); }
  void put(const NodePtr& node) { apply(NodeChanged{node}); }
  void put(const JobPtr& job) { apply(JobChanged{job}); }

  // Carries out what the drainer asks for; returns how many were marked.
  std::size_t advance(Duration after = {}) {
    step = drainer.advance(state, kStart + after, kWall + after);
    for (const auto& [id, transition] : step.migrate) {
      auto alloc = *state.alloc(id);
      alloc.desired_transition = transition;
      put(std::make_shared<const Allocation>(alloc));
    }
    return step.migrate.size();
  }
  // The scheduler replaces a marked allocation by one on `to`, and its client stops it.
  void move(const AllocId& id, const NodePtr& to) {
    auto stopped = *state.alloc(id);
    stopped.desired_status = DesiredStatus::stop;
    stopped.client_status = ClientStatus::complete;
    put(std::make_shared<const Allocation>(stopped));
    auto fresh = stopped;
    fresh.id.text = test::uuid(1000 + index);
    fresh.node_id = to->id;
    fresh.desired_status = DesiredStatus::run;
    fresh.desired_transition = {};
    fresh.client_status = ClientStatus::pending;
    put(std::make_shared<const Allocation>(fresh));
    moved_to = fresh.id;
  }
  void set_client(const AllocId& id, ClientStatus status) {
    auto alloc = *state.alloc(id);
    alloc.client_status = status;
    put(std::make_shared<const Allocation>(alloc));
  }

  Drainer::Step step;
  AllocId moved_to;
};

JobPtr service(std::int64_t count, std::int64_t max_parallel = 1) {
  return JobBuilder("svc")
      .count(count)
      .with([&](Job& j) {
        j.groups[0].migrate.emplace();
        j.groups[0].migrate->max_parallel = max_parallel;
      })
      .share();
}
AllocPtr running(const JobPtr& job, const NodePtr& node, std::uint64_t n) {
  return AllocBuilder(job, node, n).id(test::uuid(n)).client(ClientStatus::running).share();
}
NodePtr draining(std::uint64_t n, Duration deadline = 1h) {
  return NodeBuilder(n)
      .draining(deadline)
      .with([&](Node& node) {
        if (deadline > 0s) node.drain->force_deadline.at = kWall + deadline;
      })
      .share();
}

}  // namespace

TEST_CASE("service work leaves a draining node batch by batch", "[leader][drain]") {
  World w;
  const auto node = draining(1), other = NodeBuilder(2).share();
  const auto job = service(3);
  w.put(other);
  w.put(job);
  for (std::uint64_t n = 1; n <= 3; ++n) w.put(running(job, node, n));
  w.put(node);

  for (int moves = 0; moves < 3; ++moves) {
    REQUIRE(w.advance() == 1);
    CHECK(w.step.done.empty());
    const auto leaving = w.step.migrate.begin()->first;
    CHECK(w.advance() == 0);  // it was asked for already
    w.move(leaving, other);
    CHECK(w.advance() == 0);  // the replacement does not run yet
    CHECK(w.step.done == (moves == 2 ? std::vector{node->id} : std::vector<NodeId>{}));
    w.set_client(w.moved_to, ClientStatus::running);
  }
  CHECK(w.advance() == 0);
  CHECK(w.step.done.empty());  // told once
}

TEST_CASE("the next batch waits for the verdict on the replacement, until its deadline", "[leader][drain]") {
  World w;
  const auto node = draining(1), other = NodeBuilder(2).share();
  const auto job = service(2);
  w.put(other);
  w.put(job);
  for (std::uint64_t n = 1; n <= 2; ++n) w.put(running(job, node, n));
  w.put(node);
  REQUIRE(w.advance() == 1);
  const auto left = w.step.migrate.begin()->first;
  w.move(left, other);
  auto replacement = *w.state.alloc(w.moved_to);
  replacement.previous_allocation = left;
  replacement.create_time = kWall;
  replacement.client_status = ClientStatus::running;
  w.put(std::make_shared<const Allocation>(replacement));
  CHECK(w.advance(1min) == 0);
  CHECK(w.drainer.next_deadline() == kStart + 5min);

  SECTION("its client has judged it") {
    replacement.health.healthy = GENERATE(true, false);
    w.put(std::make_shared<const Allocation>(replacement));
    CHECK(w.advance(1min) == 1);
  }
  SECTION("it is never judged") {
    CHECK(w.advance(5min - 1s) == 0);
    CHECK(w.advance(5min) == 1);
  }
}

TEST_CASE("a batch is as large as the group allows, over all draining nodes", "[leader][drain]") {
  World w;
  const auto a = draining(1), b = draining(2);
  const auto job = service(4, 2);
  w.put(job);
  w.put(running(job, a, 1));
  w.put(running(job, a, 2));
  w.put(running(job, b, 3));
  w.put(running(job, b, 4));
  w.put(a);
  w.put(b);
  CHECK(w.advance() == 2);
}

TEST_CASE("work that is missing already is not made scarcer", "[leader][drain]") {
  World w;
  const auto node = draining(1), other = NodeBuilder(2).share();
  const auto job = service(3);
  w.put(job);
  w.put(running(job, node, 1));
  w.put(running(job, other, 2));
  w.put(AllocBuilder(job, other, 3).id(test::uuid(3)).share());  // pending
  w.put(node);
  CHECK(w.advance() == 0);
  w.set_client({test::uuid(3)}, ClientStatus::running);
  CHECK(w.advance() == 1);
}

TEST_CASE("what does not run yet may move at any time", "[leader][drain]") {
  World w;
  const auto node = draining(1);
  const auto job = service(2);
  w.put(job);
  w.put(AllocBuilder(job, node, 1).id(test::uuid(1)).share());
  w.put(AllocBuilder(job, node, 2).id(test::uuid(2)).share());
  w.put(node);
  CHECK(w.advance() == 2);
}

TEST_CASE("batch work may finish until the deadline", "[leader][drain]") {
  World w;
  const auto node = draining(1, 1h);
  const auto job = JobBuilder("bat").type("batch").share();
  w.put(job);
  w.put(running(job, node, 1));
  w.put(node);
  CHECK(w.advance() == 0);
  REQUIRE(w.drainer.next_deadline() == kStart + 1h);
  SECTION("and then must go") {
    CHECK(w.advance(1h) == 1);
    w.set_client({test::uuid(1)}, ClientStatus::complete);
    w.advance(1h);
    CHECK(w.step.done == std::vector{node->id});
  }
  SECTION("or finishes in time") {
    w.set_client({test::uuid(1)}, ClientStatus::complete);
    w.advance(1min);
    CHECK(w.step.done == std::vector{node->id});
  }
}

TEST_CASE("a drain's deadline is not missed when a slow wall clock is corrected", "[leader][drain]") {
  World w;
  const auto node = draining(1, 10min);
  const auto job = JobBuilder("bat").type("batch").share();
  w.put(job);
  w.put(running(job, node, 1));
  w.put(node);
  CHECK(w.drainer.advance(w.state, kStart, kWall + -1h).migrate.empty());
  CHECK(w.advance(10min) == 1);
}

TEST_CASE("past the deadline everything left goes at once", "[leader][drain]") {
  World w;
  const auto deadline = GENERATE(as<Duration>{}, -1s, 10min);
  const auto node = draining(1, deadline);
  const auto job = service(5);
  w.put(job);
  for (std::uint64_t n = 1; n <= 5; ++n) w.put(running(job, node, n));
  w.put(node);
  if (deadline > 0s) CHECK(w.advance() == 1);
  CHECK(w.advance(10min) == (deadline > 0s ? 4u : 5u));
}

TEST_CASE("without a deadline batch work is waited for", "[leader][drain]") {
  World w;
  const auto node = draining(1, 0s);
  const auto job = JobBuilder("bat").type("batch").share();
  w.put(job);
  w.put(running(job, node, 1));
  w.put(node);
  CHECK(w.advance(1000h) == 0);
  CHECK(!w.drainer.next_deadline());
}

TEST_CASE("system work leaves last, or stays when asked", "[leader][drain]") {
  World w;
  const auto ignore = GENERATE(false, true);
  const auto node =
      NodeBuilder(1).draining(0s).with([&](Node& n) { n.drain->ignore_system_jobs = ignore; }).share();
  const auto sys = JobBuilder("sys").type("system").share(), batch = JobBuilder("bat").type("batch").share();
  w.put(sys);
  w.put(batch);
  w.put(running(sys, node, 1));
  w.put(running(batch, node, 2));
  w.put(node);
  CHECK(w.advance() == 0);
  w.set_client({test::uuid(2)}, ClientStatus::complete);
  CHECK(w.advance() == (ignore ? 0u : 1u));
  CHECK(w.step.done.empty() == !ignore);
}

TEST_CASE("a stopped task is waited for until its client says that it ended", "[leader][drain]") {
  World w;
  const auto node = draining(1);
  const auto job = service(1);
  w.put(job);
  auto stopping = *running(job, node, 1);
  stopping.desired_status = DesiredStatus::stop;
  w.put(std::make_shared<const Allocation>(stopping));
  w.put(node);
  CHECK(w.advance() == 0);
  CHECK(w.step.done.empty());
  SECTION("it does") { w.set_client({test::uuid(1)}, ClientStatus::complete); }
  SECTION("it never will: the node is down") {
    auto down = *node;
    down.status = NodeStatus::down;
    w.put(std::make_shared<const Node>(down));
  }
  w.advance();
  CHECK(w.step.done == std::vector{node->id});
}

TEST_CASE("a drain that is called off is forgotten", "[leader][drain]") {
  World w;
  const auto node = draining(1);
  const auto job = service(2);
  w.put(job);
  w.put(running(job, node, 1));
  w.put(node);
  w.put(NodeBuilder(1).share());
  CHECK(w.advance() == 0);
  CHECK(w.step.done.empty());
  CHECK(!w.drainer.next_deadline());
  CHECK(!w.drainer.pending());
}

TEST_CASE("what was asked for in vain is asked for again", "[leader][drain]") {
  World w;
  const auto node = draining(1);
  const auto job = service(1);
  w.put(job);
  w.put(running(job, node, 1));
  w.put(node);
  CHECK(w.drainer.advance(w.state, kStart, kWall).migrate.size() == 1);  // lost on its way
  CHECK(w.drainer.advance(w.state, kStart + 1s, kWall + 1s).migrate.empty());
  w.drainer.agenda.close_batch()(false, kStart + 29s);
  REQUIRE(w.drainer.next_deadline() == kStart + 30s);
  CHECK(w.drainer.advance(w.state, kStart + 30s, kWall + 30s).migrate.size() == 1);
}

TEST_CASE("a new leader takes up where the last one stopped", "[leader][drain]") {
  World w;
  const auto node = draining(1), other = NodeBuilder(2).share();
  const auto job = service(2);
  w.put(job);
  w.put(running(job, node, 1));
  auto leaving = *running(job, node, 2);
  leaving.desired_transition.migrate = true;
  w.put(std::make_shared<const Allocation>(leaving));
  w.put(node);
  Drainer next;
  next.rebuild(w.state);
  CHECK(next.pending());
  CHECK(next.advance(w.state, kStart, kWall).migrate.empty());  // one is on its way already
  w.drainer = std::move(next);
  w.move({test::uuid(2)}, other);
  w.set_client(w.moved_to, ClientStatus::running);
  CHECK(w.advance() == 1);
}

TEST_CASE("a deadline in centuries is looked at every day, and is never in the past", "[leader][drain]") {
  World w;
  const auto node = draining(1, Duration::max() - Duration(kWall.ns));
  const auto job = JobBuilder("bat").type("batch").share();
  w.put(job);
  w.put(running(job, node, 1));
  w.put(node);
  CHECK(w.advance() == 0);
  CHECK(w.drainer.next_deadline() == kStart + 24h);
}

namespace {

// An allocation with a migrating disk has run on a draining node, and has ended there.
struct Moving : World {
  NodePtr from, to = NodeBuilder(2).share();
  JobPtr job = JobBuilder("db")
                   .count(1)
                   .with([](Job& j) { j.groups[0].ephemeral_disk.emplace().migrate = true; })
                   .share();
  AllocId source{test::uuid(1)};

  explicit Moving(Duration deadline = 1h) : from(draining(1, deadline)) {
    put(from);
    put(to);
    put(job);
    put(running(job, from, 1));
    start(source);
    REQUIRE(advance() == 1);
    edit(source, [](Allocation& a) {
      a.desired_status = DesiredStatus::stop;
      a.desired_description = std::string(desired::kMigrating);
      a.client_status = ClientStatus::complete;
    });
  }
  void edit(const AllocId& id, const std::function<void(Allocation&)>& change) {
    auto alloc = *state.alloc(id);
    change(alloc);
    put(std::make_shared<const Allocation>(alloc));
  }
  void start(const AllocId& id) {
    TaskStates tasks;
    tasks["t"].started_at = {kWall};
    edit(id, [&](Allocation& a) { a.task_states = tasks; });
  }
  AllocId replace(const AllocId& previous, const NodePtr& on, std::uint64_t n) {
    const AllocId id{test::uuid(n)};
    put(AllocBuilder(job, on, 1).id(id.text).client(ClientStatus::pending).share());
    edit(id, [&](Allocation& a) { a.previous_allocation = previous; });
    edit(previous, [&](Allocation& a) { a.next_allocation = id; });
    return id;
  }
  bool done(Duration after = {}) { return advance(after), !step.done.empty(); }
  bool collects_source() const {
    return std::ranges::any_of(collect(core_job::kForceGc, state, kWall, {}), [&](const Event& event) {
      const auto* reaped = event.get_if<Reaped>();
      return reaped != nullptr && std::ranges::count(reaped->allocs, source) > 0;
    });
  }
};

}  // namespace

TEST_CASE("a drain ends when the data of a migrating disk has arrived", "[leader][drain]") {
  Moving w;
  CHECK(!w.done());  // there is no room for a replacement yet
  CHECK(!w.collects_source());
  const auto next = w.replace(w.source, w.to, 2);
  CHECK(!w.done());
  CHECK(!w.collects_source());
  w.start(next);
  CHECK(w.done());
  CHECK(w.step.left_behind.empty());
  CHECK(w.collects_source());
}

TEST_CASE("data stays with its source until some replacement has started", "[leader][drain]") {
  Moving w;
  const auto third = NodeBuilder(3).share();
  w.put(third);
  const auto failed = w.replace(w.source, w.to, 2);
  w.set_client(failed, GENERATE(ClientStatus::lost, ClientStatus::failed));
  const auto next = w.replace(failed, third, 3);
  CHECK(!w.done());
  CHECK(data_holder(*w.state.alloc(next), w.state)->id == w.source);
  w.start(failed);
  CHECK(data_holder(*w.state.alloc(next), w.state)->id == failed);
  CHECK(w.done());
}

TEST_CASE("data that no job wants any more is not waited for", "[leader][drain]") {
  Moving w;
  REQUIRE(!w.done());
  auto job = *w.job;
  SECTION("it is stopped") { job.stop = true; }
  SECTION("it is scaled down") { job.groups[0].count = 0; }
  w.put(std::make_shared<const Job>(job));
  CHECK(w.done());
  CHECK(w.step.left_behind.empty());
}

TEST_CASE("a drain that runs out of time names the data that it leaves", "[leader][drain]") {
  Moving w(1min);
  SECTION("it has nowhere to go") { CHECK(w.done(1min)); }
  SECTION("a copy gets overtime") {
    w.replace(w.source, w.to, 2);
    CHECK(!w.done(0s));
    CHECK(!w.done(1min));
    CHECK(w.drainer.next_deadline() == kStart + 75s);
    CHECK(w.done(75s));
  }
  CHECK_THAT(w.step.left_behind[w.from->id], Catch::Contains("the data of allocation " + w.source.text));
  CHECK(!w.collects_source());
}

TEST_CASE("a storage plugin stops only after its volumes are released", "[leader][drain]") {
  World w;
  const Duration deadline = GENERATE(Duration(1h), Duration(-1));
  const auto type = GENERATE(JobType::system, JobType::service);
  const auto node = draining(1, deadline);
  const auto plugin =
      JobBuilder("plugin")
          .task("plugin")
          .with([&](Job& j) {
            j.type = type;
            j.groups[0].tasks[0].csi_plugin_config = {R"({"ID": "paper", "Type": "monolith"})"};
          })
          .share();
  const auto db = service(1);
  const AllocId plugin_alloc{test::uuid(1)}, writer{test::uuid(2)};
  CsiVolume volume;
  volume.id = "disk";
  volume.plugin_id = "paper";
  volume.claims[writer].node = node->id;
  const auto store = [&] { w.apply(RecordChanged{std::make_shared<const Record>(to_record(volume))}); };
  w.put(plugin);
  w.put(db);
  w.put(running(plugin, node, 1));
  w.put(running(db, node, 2));
  store();
  w.put(node);

  REQUIRE(w.advance() == 1);
  CHECK(w.step.migrate.contains(writer));
  w.set_client(writer, ClientStatus::complete);
  CHECK(w.advance(2h) == 0);  // it is still mounted
  volume.claims[writer].state = CsiClaimState::node_detached;
  store();
  CHECK(w.advance(2h) == 0);
  const bool detached = GENERATE(true, false);
  if (detached) volume.claims.clear();
  store();
  REQUIRE(w.advance(detached ? 2h : 3h) == 1);
  CHECK(w.step.migrate.contains(plugin_alloc));
  CHECK(w.step.done.empty());
  w.set_client(plugin_alloc, ClientStatus::complete);
  w.advance(3h);
  CHECK(w.step.done == std::vector{node->id});
  CHECK(w.step.left_behind.empty() == detached);
}

TEST_CASE("after a restore a drain waits until the node has reported", "[leader][drain]") {
  World w;
  const auto node = draining(1);
  RestoreRoll roll;
  roll.awaited[node->id] = node->name;
  const auto store = [&] {
    auto record = roll.record();
    record.contents.value = roll;
    w.apply(RecordChanged{std::make_shared<const Record>(std::move(record))});
  };
  store();
  w.put(node);
  w.advance();
  CHECK(w.step.done.empty());
  roll.awaited.clear();
  store();
  w.advance();
  CHECK(w.step.done == std::vector{node->id});
}
