// SPDX-License-Identifier: MPL-2.0
// A cluster gives back exactly the allocations that it got, whatever it has left on its disk meanwhile.
#include "core/model/cluster/alloc_record.h"

#include <catch2/catch.hpp>

#include <set>

#include "core/base/rng.h"
#include "core/model/alloc/hand_over.h"
#include "core/model/cluster/cluster.h"
#include "core/model/cluster/ended_allocs.h"
#include "core/model/cluster/predecessors.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;

namespace {

using RowsOfAllocs = std::map<AllocId, std::string>;

class DiskOfRows final : public AllocDisk {
 public:
  Result<Allocation> read(const AllocId& id) const override {
    ++reads;
    if (during_read) std::exchange(during_read, {})();
    if (!rows.contains(id)) return Error{Errc::not_found, "no row"};
    return from_json<Allocation>(rows.at(id));
  }
  Result<States> read_states(const AllocId& id) const override {
    TRY(const auto alloc, read(id));
    return States{to_json(alloc.task_states), alloc.modify_index};
  }
  void give_up(const AllocId& id, const Error& why) const override { FAIL(id.text + ": " + why.detail); }
  std::mutex& mutex_of(std::uint64_t) const override { return mutex_; }

  RowsOfAllocs rows;
  mutable std::size_t reads = 0;
  mutable std::function<void()> during_read;  // what another thread does before the row is read

 private:
  mutable std::mutex mutex_;
};

class DrawnAllocs {
 public:
  explicit DrawnAllocs(std::uint64_t seed) : rng_(seed) {
    for (int i = 0; i < 14; ++i) ids.push_back(make_uuid(rng_));
    const auto one = ids[0];
    ids.insert(ids.end(), {"a", "zz", "0", one.substr(0, 35), one + "0", one.substr(0, 35) + "G",
                           one.substr(0, 35) + "A", one.substr(0, 8) + ids[1].substr(8),
                           one.substr(0, 8) + ids[2].substr(8), "00000000-0000-0000-0000-000000000000",
                           "ffffffff-ffff-ffff-ffff-ffffffffffff"});
    for (const auto* ns : {"default", "other"})
      for (const auto* name : {"web", "web.g[1]"})
        jobs.push_back(test::JobBuilder(name)
                           .group("g", 1)
                           .with([&](Job& job) {
                             job.ns = ns;
                             job.groups[0].ephemeral_disk.emplace().migrate = some(5) == 0;
                           })
                           .share());
  }

  std::uint64_t some(std::uint64_t n) { return rng_.below(n); }
  std::string id() { return ids[some(ids.size())]; }

  Allocation placed(const AllocId& own) {
    Allocation out;
    out.id = own;
    out.job = jobs[some(jobs.size())];
    out.ns = out.job->ns;
    out.job_id = out.job->id;
    out.job_version = some(2);
    out.task_group = some(4) == 0 ? "h" : "g";
    out.eval_id = {ids[some(2) * 14]};
    out.node_id = {ids[13 + some(3)]};
    out.node_name = some(4) == 0 ? "renamed" : "node";
    const std::string places[] = {"[0]",  "[7]", "[4294967295]", "[4294967296]", "[07]", "[]", "[-1]",
                                  "[1]x", ""};
    out.name = out.job_id.text + "." + out.task_group + places[some(2) == 0 ? some(2) : some(9)];
    if (some(3) == 0) out.deployment_id = DeploymentId{ids[0]};
    out.task_resources.change([&](auto& tasks) {
      tasks["t"].cpu = some(4) == 0 ? 200 : 100;
      if (some(5) == 0) tasks["t"].networks.emplace_back().ip = text();
    });
    if (some(3) == 0) out.shared.change([&](auto& shared) { shared.networks.emplace_back().ip = text(); });
    if (some(6) == 0) out.held.change([&](auto& held) { held["t"].cpu = 5; });
    if (some(5) > 0) out.metrics = metrics();
    out.create_index = {1 + some(1000)};
    out.create_time = time();
    change(out);
    return out;
  }

  // Leaves most members as they are, and so also deferred.
  void change(Allocation& out) {
    const auto maybe = [&](auto& member, auto value) {
      if (some(4) == 0) member = std::move(value);
    };
    maybe(out.desired_status, static_cast<DesiredStatus>(some(2) * (1 + some(2))));
    maybe(out.client_status, static_cast<ClientStatus>(some(6)));
    maybe(out.desired_description, text());
    maybe(out.client_description, text());
    maybe(out.task_states, states());
    DesiredTransition::fields(
        [&](const char*, auto flag_member, auto...) { maybe(out.desired_transition.*flag_member, flag()); });
    maybe(out.previous_allocation, AllocId{some(2) == 0 ? id() : ""});
    // Successors have higher ids here, so that they form no circle.
    maybe(out.next_allocation,
          AllocId{[&](const std::string& next) { return next > out.id.text ? next : ""; }(id())});
    maybe(out.preempted_by, AllocId{some(4) == 0 ? id() : ""});
    maybe(out.followup_eval, EvalId{some(4) == 0 ? id() : ""});
    maybe(out.preempted_allocations, std::vector<AllocId>(some(2) * some(3), {id()}));
    const RescheduleTracker tracker{
        std::vector<RescheduleEvent>(some(3), {time(), {id()}, {text()}, Duration(some(9))})};
    maybe(out.reschedule_tracker, some(3) == 0 ? std::optional(tracker) : std::nullopt);
    maybe(out.health, AllocHealth{flag(), some(2) == 0, {time()}, {some(9)}});
    if (some(12) == 0) out.deployment_id = DeploymentId{ids[1]};
    if (some(12) == 0) out.metrics = metrics();
    out.alloc_modify_index = {some(1000)};
    out.modify_time = time();
  }

  std::vector<std::string> ids;
  std::vector<JobPtr> jobs;

 private:
  std::string text() { return some(3) == 0 ? "" : "text " + std::to_string(some(30)); }
  WallTime time() { return {static_cast<std::int64_t>(some(std::uint64_t{1} << 60))}; }
  std::optional<bool> flag() { return some(3) == 0 ? std::nullopt : std::optional(some(2) == 0); }
  AllocMetric metrics() {
    AllocMetric out;
    out.nodes_evaluated = static_cast<std::int64_t>(1 + some(1000));
    return out;
  }
  TaskStates states() {
    TaskStates out;
    for (auto left = some(3); left > 0; --left) {
      auto& task = out["t" + std::to_string(left)];
      task.state = some(2) == 0 ? TaskStatus::running : static_cast<TaskStatus>(some(3));
      if (some(2) == 0) task.started_at = {time()};
      task.events.push_back({some(2) == 0 ? "Killed" : "Started", time(), text(), {}});
    }
    return out;
  }

  Rng rng_;
};

std::string text_of(const Allocation& alloc) {
  return to_json(alloc) + alloc.job->ns + std::to_string(alloc.task_states.traits());
}

std::vector<std::string> all_answers(const StateView& view, const DrawnAllocs& drawn) {
  std::vector<std::string> out;
  const auto add = [&](const std::vector<AllocPtr>& allocs) {
    for (const auto& alloc : allocs) out.push_back(alloc ? text_of(*alloc) : "none");
    out.emplace_back();
  };
  for (const auto& id : drawn.ids) {
    add({view.alloc({id})});
    add(view.allocs_on({id}));
    add(view.stopping_on({id}));
    add(view.allocs_of(EvalId{id}));
    const auto used = view.used_on({id});
    out.push_back(std::to_string(used.cpu));
  }
  for (const auto& job : drawn.jobs) {
    add(view.allocs_of(key(*job)));
    add(view.stopping_named(key(*job), job->id.text + ".g[0]"));
  }
  return out;
}

// What a brief rules out is not so, and a scan has the allocations in the order of their ids.
void check_briefs_and_scan(const StateView& view, DrawnAllocs& drawn) {
  std::set<NodeId> stopping;
  view.each_stopping_node([&](const NodeId& node) { stopping.insert(node); });
  for (const auto& node : drawn.ids) {
    CHECK(stopping.contains({node}) == !view.stopping_on({node}).empty());
    view.each_brief_on({node}, [&](const AllocBrief& brief) {
      const auto alloc = view.alloc(brief.id());
      CHECK(text_of(brief.read()) == text_of(*alloc));
      CHECK(brief.terminal() == alloc->terminal());
      CHECK(brief.alloc_modify_index == alloc->alloc_modify_index);
      if (!brief.may_wait) CHECK_FALSE(awaited_predecessor(*alloc, view).has_value());
      const auto next = view.alloc(*alloc->next_allocation);  // a real successor is of the same job
      if (!brief.may_keep_data && (!next || next->job_key() == alloc->job_key()))
        CHECK(hand_over_of(*alloc, view) == HandOver::none);
      const bool reserves = !alloc->held.empty() || !alloc->shared->networks.empty() ||
                            !alloc->task_resources->at("t").networks.empty();
      if (reserves || !brief.client_terminal()) CHECK(brief.may_reserve == reserves);
    });
  }
  const auto from = drawn.id().substr(0, drawn.some(40));
  std::vector<std::string> wanted, found;
  for (const auto& id : std::set(drawn.ids.begin(), drawn.ids.end()))
    if (const auto alloc = id >= from ? view.alloc({id}) : nullptr) wanted.push_back(text_of(*alloc));
  view.scan_allocs(from, [&](const Allocation& alloc) { return found.push_back(text_of(alloc)), true; });
  CHECK(found == wanted);
}

Change change_of(Allocation alloc, Index index) {
  alloc.modify_index = index;
  return {index, AllocChanged{std::make_shared<const Allocation>(std::move(alloc))}};
}

// A cluster with a disk, and one allocation with ports, scores and task events.
struct OneOnDisk {
  // With a `recent` of 1, the change of a sibling keeps the job from resting.
  explicit OneOnDisk(ClientStatus status, std::size_t recent = 1) {
    cluster.keep_on(disk, recent);
    put(sibling());
    alloc = test::AllocBuilder(job, node, 1).id(test::uuid(2)).client(status).build();
    alloc.shared.change([](auto& shared) { shared.networks.emplace_back().ip = "10.0.0.1"; });
    AllocMetric metrics;
    metrics.nodes_evaluated = 3;
    alloc.metrics = metrics;
    TaskStates states;
    states["t"].state = status == ClientStatus::running ? TaskStatus::running : TaskStatus::dead;
    states["t"].events.push_back({"Started", {}, "first", {}});
    alloc.task_states = states;
    put(alloc);
    put(sibling());
  }
  Allocation sibling() const { return test::AllocBuilder(job, node, 0).id(test::uuid(1)).build(); }
  void put(const Allocation& next) {
    const auto change = change_of(next, cluster.index().next());
    cluster.apply({change});
    cluster.begin_write();
    disk->rows[next.id] = to_json(*change.fact.get_if<AllocChanged>()->alloc);
    cluster.end_write();
  }

  JobPtr job = test::JobBuilder().share();
  NodePtr node = test::NodeBuilder(1).share();
  std::shared_ptr<DiskOfRows> disk = std::make_shared<DiskOfRows>();
  Cluster cluster;
  Allocation alloc;
};

}  // namespace

TEST_CASE("a cluster gives back exactly the allocations that it got, also in old views", "[model][cluster]") {
  const auto seed = GENERATE(range(std::uint64_t{1}, std::uint64_t{13}));
  CAPTURE(seed);
  DrawnAllocs drawn(seed);
  const auto disk = std::make_shared<DiskOfRows>();
  const bool has_disk = seed % 4 != 0;
  Cluster cluster;
  if (has_disk) cluster.keep_on(disk, seed % 3 * 2);
  test::MemoryState naive;
  RowsOfAllocs now;
  std::optional<RowsOfAllocs> writing;
  std::vector<std::pair<std::shared_ptr<const StateView>, std::vector<std::string>>> views;
  for (Index index{1}; index.value < 400; index = index.next()) {
    const AllocId id{drawn.id()};
    const auto before = cluster.snapshot()->alloc(id);
    if (before && drawn.some(8) == 0) {
      const std::vector<Change> removal{{index, AllocRemoved{id, before->node_id, before->job_key()}}};
      cluster.apply(removal);
      naive.apply(removal);
      now.erase(id);
    } else {
      auto next = before && drawn.some(6) > 0 ? *before : drawn.placed(id);
      drawn.change(next);
      next.modify_index = index;
      cluster.apply({change_of(next, index)});
      auto plain = from_json<Allocation>(now[id] = to_json(next)).value();
      plain.job = next.job;
      naive.apply({change_of(std::move(plain), index)});
    }
    if (!writing && drawn.some(3) == 0) {
      cluster.begin_write();
      writing = now;
    }
    if (writing && drawn.some(2) == 0) disk->rows = *writing;
    if (writing && disk->rows == *writing && drawn.some(2) == 0) {
      cluster.end_write();
      writing.reset();
    }
    if (drawn.some(25) > 0) continue;
    views.emplace_back(cluster.snapshot(), all_answers(naive, drawn));
    REQUIRE(all_answers(*views.back().first, drawn) == views.back().second);
    check_briefs_and_scan(*views.back().first, drawn);
  }
  for (const auto& [view, then] : views) REQUIRE(all_answers(*view, drawn) == then);
  CHECK((disk->reads > 0) == has_disk);

  // A copy without a disk, as simulations make one, and a cluster that is loaded from its disk.
  const auto last = cluster.snapshot();
  const auto other_disk = std::make_shared<DiskOfRows>();
  other_disk->rows = now;
  Cluster copy, loaded;
  loaded.keep_on(other_disk, 0);
  for (const auto& [id, row] : now) {
    copy.load(*last->alloc(id));
    if (!loaded.load_ended(*naive.alloc(id))) loaded.load(*naive.alloc(id));
  }
  for (auto* filled : {&copy, &loaded}) {
    filled->end_loading();
    REQUIRE(all_answers(*filled->snapshot(), drawn) == all_answers(naive, drawn));
  }

  cluster.recall();
  disk->rows.clear();
  views.emplace_back(last, all_answers(naive, drawn));
  for (const auto& [view, then] : views) REQUIRE(all_answers(*view, drawn) == then);
}

TEST_CASE("scores, task events and an ended allocation's ports are read only when they are used",
          "[model][cluster]") {
  const auto status = GENERATE(ClientStatus::running, ClientStatus::complete);
  OneOnDisk one(status);
  const auto made = [&] { return one.cluster.snapshot()->alloc(one.alloc.id); };
  CHECK(made()->name == one.alloc.name);
  CHECK(made()->task_states.succeeded() == (status == ClientStatus::complete));
  CHECK(one.disk->reads == 0);
  CHECK(made()->metrics.value().nodes_evaluated == 3);
  CHECK(one.disk->reads == 1);
  CHECK(made()->task_states.unpack().at("t").events.at(0).display_message == "first");
  CHECK(one.disk->reads == 2);
  CHECK(made()->shared->networks.at(0).ip == "10.0.0.1");
  CHECK(one.disk->reads == (status == ClientStatus::complete ? 3 : 2));
}

TEST_CASE("a row that changes while it is read does not show in an older view", "[model][cluster]") {
  OneOnDisk one(ClientStatus::complete);
  const auto old = one.cluster.snapshot()->alloc(one.alloc.id);
  const bool removed = GENERATE(false, true);
  one.disk->during_read = [&] {
    if (removed) {
      one.cluster.apply({{Index{9}, AllocRemoved{old->id, old->node_id, old->job_key()}}});
      one.disk->rows.erase(old->id);
      return;
    }
    auto next = one.alloc;
    next.metrics = {};
    next.task_states = TaskStates{{"other", {}}};
    one.put(next);
  };
  SECTION("scores") { CHECK(old->metrics == one.alloc.metrics); }
  SECTION("task states") { CHECK(old->task_states == one.alloc.task_states); }
  SECTION("their text") { CHECK_FALSE(old->task_states.stored_json().has_value()); }
  CHECK_FALSE(one.disk->during_read);
}

TEST_CASE("an ended allocation is only on the disk while its job is at rest", "[model][cluster]") {
  OneOnDisk one(ClientStatus::complete);
  const auto reads_of = [&](const std::function<void(const StateView&)>& ask) {
    const auto before = one.disk->reads;
    ask(*one.cluster.snapshot());
    return one.disk->reads - before;
  };
  const auto whole = [&](const StateView& view) { CHECK(view.alloc(one.alloc.id)->name == one.alloc.name); };
  CHECK(reads_of(whole) == 0);
  const std::weak_ptr record = one.cluster.snapshot()->alloc_identity(one.alloc.id);

  one.put(test::AllocBuilder(test::JobBuilder("other").share(), one.node, 0).id(test::uuid(3)).build());
  CHECK(reads_of(whole) == 1);
  CHECK(record.expired());
  CHECK(reads_of([&](const StateView& view) {
          CHECK(view.pick_on(one.node->id, holds_room).size() == 2);
          CHECK(view.pick_of(key(*one.job), is_live).size() == 1);
          CHECK(view.alloc_identity(one.alloc.id));
          CHECK_FALSE(view.alloc({test::uuid(4)}));
        }) == 0);

  one.put(one.sibling());
  CHECK(reads_of(whole) == 0);
}

TEST_CASE("recent changes do not keep the job of a removed allocation in memory", "[model][cluster]") {
  OneOnDisk one(ClientStatus::running, 1000);
  auto gone = test::AllocBuilder(test::JobBuilder("other").share(), one.node, 0).id(test::uuid(3)).build();
  one.put(gone);
  one.cluster.apply({{one.cluster.index().next(), AllocRemoved{gone.id, gone.node_id, gone.job_key()}}});
  const std::weak_ptr job = std::exchange(gone.job, nullptr);
  one.put(one.sibling());
  CHECK(one.cluster.snapshot()->alloc(one.alloc.id));
  CHECK(job.expired());
}

TEST_CASE("a view keeps an ended allocation whose row changes or goes during the read", "[model][cluster]") {
  OneOnDisk one(ClientStatus::complete, 0);
  const auto old = one.cluster.snapshot();
  const auto then = text_of(*old->alloc(one.alloc.id));
  const bool removed = GENERATE(false, true);
  one.disk->during_read = [&] {
    auto next = one.alloc;
    next.client_description = "changed";
    one.put(next);
    if (!removed) return;
    one.cluster.apply({{Index{9}, AllocRemoved{next.id, next.node_id, next.job_key()}}});
    one.disk->rows.erase(next.id);
  };
  CHECK(text_of(*old->alloc(one.alloc.id)) == then);
  CHECK_FALSE(one.disk->during_read);
}

TEST_CASE("only so many ended allocations of one job lose their records", "[model][cluster]") {
  Cluster cluster;
  cluster.keep_on(std::make_shared<DiskOfRows>(), 0);
  auto alloc = test::AllocBuilder(test::JobBuilder().share(), test::NodeBuilder(1).share(), 0)
                   .client(ClientStatus::complete)
                   .build();
  std::size_t left = 0;
  for (std::uint64_t n = 0; n < EndedAllocs::kOfJobMax + 5; ++n) {
    alloc.id = {test::uuid(n)};
    left += cluster.load_ended(alloc) ? 1 : 0;
  }
  CHECK(left == EndedAllocs::kOfJobMax);
  alloc.job_id = {"other"};
  CHECK(cluster.load_ended(alloc));
}
