// SPDX-License-Identifier: MPL-2.0
// A history of everything there is, some of it refused, drawn from a seed.
#pragma once

#include "core/base/rng.h"
#include "tests/unit/store/state/scene.h"

namespace test::drawn {

using namespace core;
using namespace core::model;

class RandomHistory {
 public:
  explicit RandomHistory(std::uint64_t seed) : rng_(seed) {}

  std::vector<raft::Entry> make(std::size_t events) {
    for (std::size_t i = 0; i < events; ++i) {
      if (rng_.below(20) == 0) scene_.feed.pass(10min);
      scene_.apply(next());
    }
    scene_.apply_entry(scene_.feed.noop());
    raft::Configuration configuration;
    configuration.put({.id = ServerId{uuid(rng_.below(5))}, .address = "127.0.0.1:4647", .voter = true});
    scene_.apply_entry(scene_.feed.configuration(configuration));
    return scene_.feed.log();
  }
  Digest digest() { return scene_.digest(); }

 private:
  std::uint64_t some(std::uint64_t n) { return rng_.below(n); }
  JobKey job_key() { return {"default", {"job-" + std::to_string(some(4))}}; }
  Job job() {
    auto builder = JobBuilder(job_key().id.text).group("api", static_cast<std::int64_t>(1 + some(3)));
    if (some(3) == 0) builder.port("http");
    auto job = builder.build();
    if (some(4) == 0) job.parent_id = "job-0";
    return job;
  }
  Evaluation eval() {
    auto eval = EvalBuilder(some(40), job_key().id.text).status(static_cast<EvalStatus>(some(5))).build();
    if (some(3) == 0) eval.failed_groups["api"].nodes_evaluated = 3;
    eval.queued_allocations["api"] = static_cast<std::int64_t>(some(3));
    return eval;
  }
  std::vector<Evaluation> evals() { return some(2) == 0 ? std::vector<Evaluation>{} : std::vector{eval()}; }
  NodeId node_id() { return {uuid(1 + some(5))}; }
  AllocId alloc_id() { return {uuid(0xa000 + some(30))}; }

  PlansApplied plan() {
    Plan plan;
    plan.eval_id = eval().id;
    plan.job = job_key();
    plan.job_version = some(4);
    PlanGroup group;
    group.name = "api";
    group.tasks["server"].cpu = 100;
    plan.groups = {group};
    for (auto n = some(4); n > 0; --n) {
      Placement placement;
      placement.id = alloc_id();
      placement.name = plan.job.id.text + ".api[0]";
      placement.node_id = node_id();
      auto metrics = placement.metrics.value();
      metrics.scores["binpack"] = 0.25;
      placement.metrics = metrics;
      if (some(3) == 0) placement.previous_allocation = alloc_id();
      plan.placements.push_back(std::move(placement));
    }
    if (some(2) == 0)
      plan.stops.push_back(
          {.id = alloc_id(), .node_id = {}, .description = "no", .client_status = {}, .followup_eval = {}});
    return {{plan}, evals()};
  }
  AllocsUpdatedByClient report() {
    AllocsUpdatedByClient event;
    for (auto n = some(4); n > 0; --n) {
      AllocClientUpdate update;
      update.id = alloc_id();
      update.client_status = static_cast<ClientStatus>(some(5));
      update.task_states["server"].restarts = some(3);
      update.task_states["server"].events.push_back({"Started", scene_.feed.time(), "", {}});
      event.allocs.push_back(std::move(update));
    }
    event.evals = evals();
    return event;
  }
  Reaped reaped() {
    Reaped event{.collected_by = "eval-gc", .evals = {}, .allocs = {}, .jobs = {}};
    for (auto n = some(10); n > 0; --n) event.allocs.push_back(alloc_id());
    for (auto n = some(10); n > 0; --n) event.evals.push_back(eval().id);
    if (some(2) == 0) event.jobs.push_back(job_key());
    return event;
  }

  Event next() {
    switch (some(12)) {
      case 0:
        return JobRegistered{job(), evals(), some(4) == 0, Index{some(10)}, some(2) == 0};
      case 1:
        return JobDeregistered{job_key(), some(2) == 0, evals()};
      case 2:
        return NodeRegistered{NodeBuilder(1 + some(5)).attribute("a", std::to_string(some(3))).build(),
                              evals()};
      case 3:
        return NodeStatusChanged{
            {{node_id(), static_cast<NodeStatus>(some(3)), "", some(2) == 0 ? "seen" : ""}}, evals()};
      case 4:
        return NodeDrainChanged{node_id(), some(2) == 0 ? std::optional(DrainStrategy{}) : std::nullopt,
                                some(2) == 0, "drain", evals()};
      case 5:
        return NodeEligibilityChanged{node_id(), static_cast<Eligibility>(some(2)), evals()};
      case 6:
        return NodesDeregistered{{node_id()}, evals(), some(2) == 0 ? "" : "node-gc"};
      case 7:
        return EvalsUpdated{{eval()}};
      case 8:
        return reaped();
      case 9:
        return report();
      case 10:
        return AllocTransitionsSet{
            {{alloc_id(), {.migrate = true, .reschedule = {}, .force_reschedule = {}}}}, evals()};
      default:
        return plan();
    }
  }

  Rng rng_;
  Scene scene_;
};

}  // namespace test::drawn

namespace test {
using drawn::RandomHistory;
}
