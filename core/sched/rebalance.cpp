// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rebalance.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "core/model/alloc/absence.h"
#include "core/model/alloc/migration.h"
#include "core/model/cluster/overlay.h"
#include "core/sched/feasible/feasible.h"
#include "core/sched/rank/pools.h"
#include "core/sched/reconcile/reconcile.h"

namespace core::sched {
namespace {

using model::AllocPtr;
using model::Amount;
using model::ClientStatus;
using model::JobKey;
using model::JobPtr;

// For each blocked group, so many nodes are tried: those where the fewest and smallest moves would do.
constexpr std::size_t kNodesTried = 8;
constexpr std::size_t kGroupsTried = 32;
// A move must leave the fuller of the two nodes emptier by this share of its capacity.
constexpr double kGain = 0.1;

double share(std::int64_t used, std::int64_t capacity) {
  return capacity <= 0 ? 0 : static_cast<double>(used) / static_cast<double>(capacity);
}
double load(const Amount& used, const Amount& capacity) {
  return std::max(share(used.cpu, capacity.cpu), share(used.memory_mb, capacity.memory_mb));
}

bool keeps_data(const model::TaskGroup& group) {
  return group.ephemeral_disk && (group.ephemeral_disk->sticky || group.ephemeral_disk->migrate);
}

// A view with moves on top, and its nodes.
struct World {
  explicit World(const model::StateView& base) : view(base), fleet(view) {}
  void add(const model::Plan& plan) {
    view.add(plan);
    fleet.refresh(plan);
  }
  model::Overlay view;
  Fleet fleet;
};

// Moves that were tried together.
struct Trial {
  std::vector<model::Plan> plans;
  std::vector<Move> moves;
};

// The allocations that may be moved away from a node so that a group fits there.
struct Way {
  std::vector<AllocPtr> allocs;
  Amount size;  // of all of them
};

bool is_smaller(const Amount& a, const Amount& b) {
  return std::pair(a.memory_mb, a.cpu) < std::pair(b.memory_mb, b.cpu);
}

class Rebalancing {
 public:
  Rebalancing(const model::StateView& view, std::size_t moves_max, SelectOptions options, Rng& rng)
      : view_(view), left_(moves_max), options_(options), rng_(rng), world_(view) {
    options_.preemption = {};  // a move must not cost others their place
  }

  std::vector<Move> run() {
    const auto under_way = moves_under_way();
    left_ -= std::min(left_, under_way);
    const auto blocked = blocked_groups();
    for (const auto& [job, group] : blocked)
      if (left_ > 0) make_room(*job, group);
    part_all();
    while (left_ > 0 && even_out()) {
    }
    return std::move(moves_);
  }

  std::vector<Move> only_part() {
    part_all();
    return std::move(moves_);
  }

  std::vector<Move> only_move(const std::vector<AllocPtr>& allocs) {
    for (const auto& alloc : allocs) try_move(alloc, "leaves its node");
    return std::move(moves_);
  }

 private:
  using Group = std::pair<JobKey, std::string>;
  using Blocked = std::pair<JobPtr, std::size_t>;

  // Allocations that were told to move and still run, or whose successors do not run yet.
  std::size_t moves_under_way() const {
    std::size_t out = 0;
    const auto moves = [&](const AllocPtr& alloc) {
      return alloc && alloc->desired_transition.elsewhere.value_or(false) &&
             !has_failed_to_leave(view_, *alloc);
    };
    view_.each_job([&](const JobPtr& job) {
      if (job->type != model::JobType::service) return;
      for (const auto& alloc : view_.pick_of(model::key(*job), model::holds_room))
        if (moves(alloc)
                ? !alloc->client_terminal()
                : !alloc->terminal() && alloc->client_status == ClientStatus::pending &&
                      !alloc->previous_allocation->empty() && moves(view_.alloc(*alloc->previous_allocation)))
          ++out;
    });
    return out;
  }

  // The most important first, then the one that has waited longest.
  std::vector<Blocked> blocked_groups() const {
    std::vector<model::EvalPtr> evals;
    view_.each_eval([&](const model::EvalPtr& eval) {
      if (eval->status == model::EvalStatus::blocked && !eval->failed_groups.empty()) evals.push_back(eval);
    });
    std::sort(evals.begin(), evals.end(), [](const auto& a, const auto& b) {
      return std::tie(b->priority, a->create_index, a->id) < std::tie(a->priority, b->create_index, b->id);
    });
    std::vector<Blocked> out;
    for (const auto& eval : evals) {
      const auto job = view_.job(eval->job_key());
      // A system job wants a place on a certain node, and preempts others there.
      if (!job || job->stop || job->everywhere()) continue;
      for (const auto& [group, metrics] : eval->failed_groups)
        if (const auto* const found = job->group(group);
            found != nullptr && !found->every_node && out.size() < kGroupsTried)
          out.emplace_back(job, static_cast<std::size_t>(found - job->groups.data()));
    }
    return out;
  }

  // How many of the group's allocations may still move: as many as may be missing at once, as in a drain.
  std::int64_t& spare(const model::Job& job, const model::TaskGroup& group) {
    const auto [known, fresh] = spare_.try_emplace({model::key(job), group.name}, 0);
    if (!fresh) return known->second;
    const auto deployments = view_.deployments_of(model::key(job));
    if (std::any_of(deployments.begin(), deployments.end(), [](const auto& d) { return d->active(); }))
      return known->second;
    const auto missing = group.migrate ? group.migrate->max_parallel : 1;
    std::int64_t surging = 0;
    known->second = missing - group.count.value_or(1);
    for (const auto& alloc : view_.allocs_of(model::key(job))) {
      if (alloc->task_group != group.name || alloc->terminal()) continue;
      const bool moving = alloc->desired_transition.migrate.value_or(false) ||
                          (alloc->deployment_id->empty() && model::awaits_verdict(*alloc));
      if (alloc->client_status == ClientStatus::running && !moving) ++known->second;
      if (alloc->desired_transition.surge.value_or(false) && !has_failed_to_leave(view_, *alloc)) ++surging;
    }
    known->second = std::max<std::int64_t>(std::min<std::int64_t>(known->second, missing) - surging, 0);
    return known->second;
  }

  // The group if the allocation may move.
  const model::TaskGroup* may_move(const model::Allocation& alloc) {
    if (alloc.terminal() || alloc.client_status != ClientStatus::running || alloc.is_canary()) return nullptr;
    if (alloc.desired_transition.migrate.value_or(false) || alloc.desired_transition.surge.value_or(false))
      return nullptr;
    const auto job = view_.job(alloc.job_key());
    if (!job || job->stop || job->type != model::JobType::service || !is_current(alloc, *job)) return nullptr;
    const auto* const group = job->group(alloc.task_group);
    if (group == nullptr || group->every_node || keeps_data(*group) || spare(*job, *group) <= 0)
      return nullptr;
    return group;
  }

  // The plan that moves the allocation to the best other node; none if there is no other.
  std::optional<model::Plan> moved(const model::Allocation& alloc, World& world, model::NodePtr& to) {
    const auto job = view_.job(alloc.job_key());
    const auto index = static_cast<std::size_t>(job->group(alloc.task_group) - job->groups.data());
    const auto peers = world.view.allocs_of(alloc.job_key());
    Selector selector(world.fleet, *job, peers, options_, rng_);
    selector.release(alloc);
    auto found = selector.place(
        {.group = index, .name = alloc.name, .penalty = {alloc.node_id}, .preferred = std::nullopt});
    auto* const choice = std::get_if<Selector::Choice>(&found);
    if (choice == nullptr) return std::nullopt;
    to = world.fleet.hosts()[choice->host].node;
    if (to->id == alloc.node_id) return std::nullopt;
    auto plan = placing(*job, selector.asked(index), alloc.name, *choice, *to);
    auto& stop = plan.stops.emplace_back();
    stop.id = alloc.id;
    stop.node_id = alloc.node_id;
    stop.description = model::desired::kMigrating;
    stop.client_status = model::ClientStatus::complete;  // a move is judged by the state after it
    return plan;
  }

  model::Plan placing(const model::Job& job, const model::PlanGroup& asked, const std::string& name,
                      const Selector::Choice& choice, const model::Node& node) {
    model::Plan plan;
    plan.job = model::key(job);
    plan.job_version = job.version;
    plan.groups.push_back(asked);
    auto& placement = plan.placements.emplace_back();
    placement.id = {make_uuid(rng_)};
    placement.name = name;
    placement.node_id = node.id;
    placement.node_name = node.name;
    placement.networks = choice.networks;
    placement.held = choice.held;
    return plan;
  }

  void accept(Trial&& trial) {
    for (const auto& plan : trial.plans) world_.add(plan);
    for (auto& move : trial.moves) {
      const auto job = view_.job(move.alloc->job_key());
      --spare(*job, *job->group(move.alloc->task_group));
      --left_;
      moves_.push_back(std::move(move));
    }
  }

  // ---- room for what is blocked ----

  // Places one more allocation of the group, if there is room.
  std::optional<model::Plan> placed(const model::Job& job, std::size_t group, World& world) {
    const auto peers = world.view.allocs_of(model::key(job));
    Selector selector(world.fleet, job, peers, options_, rng_);
    auto found = selector.place({.group = group, .name = {}, .penalty = {}, .preferred = std::nullopt});
    const auto* const choice = std::get_if<Selector::Choice>(&found);
    if (choice == nullptr) return std::nullopt;
    const auto& node = *world.fleet.hosts()[choice->host].node;
    return placing(job, selector.asked(group), model::alloc_name(job.id, job.groups[group].name, 0), *choice,
                   node);
  }

  void make_room(const model::Job& job, std::size_t group) {
    // It may fit by now: its evaluation will find that out by itself.
    if (auto plan = placed(job, group, world_)) return world_.add(*plan);
    for (const auto& way : ways(job, group)) {
      Trial trial;
      World world(world_.view);
      const auto why =
          "makes room for group " + quoted(job.groups[group].name) + " of job " + quoted(job.id.text);
      if (!move_all(way.allocs, why, world, trial)) continue;
      auto plan = placed(job, group, world);
      if (!plan) continue;
      trial.plans.push_back(std::move(*plan));
      return accept(std::move(trial));
    }
  }

  bool move_all(const std::vector<AllocPtr>& allocs, const std::string& why, World& world, Trial& trial) {
    for (const auto& alloc : allocs) {
      model::NodePtr to;
      auto plan = moved(*alloc, world, to);
      if (!plan) return false;
      world.add(*plan);
      trial.plans.push_back(std::move(*plan));
      trial.moves.push_back({alloc, to, why});
    }
    return true;
  }

  // For each node that suits the group but is too full, what would have to move. The best first.
  std::vector<Way> ways(const model::Job& job, std::size_t group) {
    std::vector<Way> out;
    Feasibility feasibility(world_.fleet, job, job.groups[group]);
    const auto peers = world_.view.allocs_of(model::key(job));
    const auto needs = model::amount(Selector(world_.fleet, job, peers, options_, rng_).asked(group));
    for (HostIndex host = 0; host < world_.fleet.hosts().size(); ++host) {
      const auto& at = world_.fleet.hosts()[host];
      if (!at.takes_work || !in_reach(job, *at.node) || feasibility.refusal(host) != nullptr) continue;
      auto lacks = world_.fleet.used(host);
      lacks += needs;
      if (auto way = way_for(at, lacks); !way.allocs.empty()) out.push_back(std::move(way));
    }
    std::stable_sort(out.begin(), out.end(), [](const Way& a, const Way& b) {
      return a.allocs.size() != b.allocs.size() ? a.allocs.size() < b.allocs.size()
                                                : is_smaller(a.size, b.size);
    });
    if (out.size() > kNodesTried) out.resize(kNodesTried);
    return out;
  }

  // The smallest single allocation that frees enough; else the largest ones, until it is enough.
  Way way_for(const Host& host, const Amount& wanted) {
    Way out;
    if (model::over(wanted, host.capacity).empty()) return out;  // not the room is lacking, but a port or so
    auto there = world_.view.pick_on(host.node->id, model::holds_room);
    std::erase_if(there, [&](const AllocPtr& alloc) { return !view_.alloc(alloc->id) || !may_move(*alloc); });
    std::stable_sort(there.begin(), there.end(), [](const AllocPtr& a, const AllocPtr& b) {
      return is_smaller(model::amount(*a), model::amount(*b));
    });
    const auto fits = [&](Amount used) { return model::over(used, host.capacity).empty(); };
    const auto take = [&](const AllocPtr& alloc) {
      out.size += model::amount(*alloc);
      out.allocs.push_back(alloc);
    };
    for (const auto& alloc : there) {
      auto used = wanted;
      if (!fits(used -= model::amount(*alloc))) continue;
      take(alloc);
      return out;
    }
    auto used = wanted;
    std::map<Group, std::int64_t> taken;
    for (auto at = there.rbegin(); at != there.rend() && !fits(used) && out.allocs.size() < left_; ++at) {
      const auto job = view_.job((*at)->job_key());
      const auto& group = *job->group((*at)->task_group);
      if (++taken[{model::key(*job), group.name}] > spare(*job, group)) continue;
      used -= model::amount(**at);
      take(*at);
    }
    return fits(used) ? out : Way{};
  }

  // ---- replicas on different nodes ----

  bool try_move(const AllocPtr& alloc, const std::string& why) {
    model::NodePtr to;
    auto plan = moved(*alloc, world_, to);
    if (!plan) return false;
    Trial trial;
    trial.plans.push_back(std::move(*plan));
    trial.moves.push_back({alloc, to, why});
    accept(std::move(trial));
    return true;
  }

  // One move of each group is enough to outlast the loss of a node.
  void part_all() {
    view_.each_job([&](const JobPtr& job) {
      if (job->type != model::JobType::service ||
          std::ranges::none_of(job->groups, [](const auto& group) { return group.count.value_or(1) > 1; }))
        return;
      std::set<std::string> tried;
      for (const auto& alloc : view_.pick_of(model::key(*job), model::is_live))
        if (left_ > 0 && tried.insert(alloc->task_group).second && is_crowded_replica(view_, *alloc) &&
            may_move(*alloc) != nullptr && try_move(alloc, "parts replicas that are all on one node"))
          moves_.back().parts_replicas = true;
    });
  }

  // ---- a lower spread of load ----

  // Whether the load is to be spread in the node's pool.
  bool spreads(const model::Node& node) {
    const auto [known, fresh] = spreading_.try_emplace(node.node_pool, false);
    if (fresh)
      known->second = options_in_pool(options_, view_, node.node_pool).algorithm == Algorithm::spread;
    return known->second;
  }

  // Moves one allocation from one of the fullest nodes to an emptier one, if that helps.
  bool even_out() {
    std::vector<HostIndex> fullest;
    for (HostIndex host = 0; host < world_.fleet.hosts().size(); ++host)
      if (const auto& at = world_.fleet.hosts()[host]; at.takes_work && spreads(*at.node))
        fullest.push_back(host);
    const auto load_of = [&](HostIndex host) {
      return load(world_.fleet.used(host), world_.fleet.hosts()[host].capacity);
    };
    std::stable_sort(fullest.begin(), fullest.end(),
                     [&](HostIndex a, HostIndex b) { return load_of(a) > load_of(b); });
    if (fullest.size() > kNodesTried) fullest.resize(kNodesTried);
    return std::any_of(fullest.begin(), fullest.end(),
                       [&](HostIndex host) { return relieve(host, load_of(host)); });
  }

  bool relieve(HostIndex host, double before) {
    const auto from = world_.fleet.hosts()[host].node->id;
    for (const auto& alloc : world_.view.pick_on(from, model::holds_room)) {
      if (!view_.alloc(alloc->id) || !may_move(*alloc)) continue;
      model::NodePtr to;
      auto plan = moved(*alloc, world_, to);
      if (!plan) continue;
      const auto there = *world_.fleet.find(to->id);
      auto used = world_.fleet.used(there);
      used += model::amount(*alloc);
      if (load(used, world_.fleet.hosts()[there].capacity) > before - kGain) continue;
      Trial trial;
      trial.plans.push_back(std::move(*plan));
      trial.moves.push_back({alloc, to, "evens out the load"});
      accept(std::move(trial));
      return true;
    }
    return false;
  }

  const model::StateView& view_;
  std::size_t left_;
  SelectOptions options_;
  std::map<std::string, bool> spreading_;  // by pool
  Rng& rng_;
  World world_;  // with all moves so far
  std::map<Group, std::int64_t> spare_;
  std::vector<Move> moves_;
};

}  // namespace

std::vector<Move> rebalance(const model::StateView& view, std::size_t moves_max, SelectOptions options,
                            Rng& rng) {
  return Rebalancing(view, moves_max, options, rng).run();
}

std::vector<Move> part_replicas(const model::StateView& view, std::size_t moves_max, SelectOptions options,
                                Rng& rng) {
  return Rebalancing(view, moves_max, options, rng).only_part();
}

std::vector<Move> move_elsewhere(const model::StateView& view, const std::vector<model::AllocPtr>& allocs,
                                 SelectOptions options, Rng& rng) {
  return allocs.empty() ? std::vector<Move>()
                        : Rebalancing(view, allocs.size(), options, rng).only_move(allocs);
}

bool has_failed_to_leave(const model::StateView& view, const model::Allocation& alloc) {
  if (!alloc.desired_transition.surge.value_or(false)) return false;
  model::AllocPtr last;
  for (const auto& other : view.allocs_of(alloc.job_key()))
    if (other->name == alloc.name && !other->is_canary() &&
        other->create_index > (last ? *last : alloc).create_index)
      last = other;
  return last && last->is_unhealthy();
}

bool may_surge(const model::TaskGroup& group) {
  return !keeps_data(group) && !group.every_node && !model::absence(group).stop_after &&
         std::ranges::all_of(group.volumes, [](const auto& volume) { return volume.second.read_only; });
}

bool is_crowded_replica(const model::StateView& view, const model::Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr || alloc.job->type != model::JobType::service || !may_surge(*group)) return false;
  std::size_t count = 0;
  for (const auto& other : view.pick_of(alloc.job_key(), model::is_live)) {
    if (other->task_group != alloc.task_group) continue;
    if (other->node_id != alloc.node_id || other->client_status != ClientStatus::running) return false;
    ++count;
  }
  return count > 1;
}

}  // namespace core::sched
