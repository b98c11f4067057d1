// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/simulation.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/limits.h"
#include "core/model/cluster/cluster.h"
#include "core/model/job/after.h"
#include "core/sched/remedy.h"
#include "core/sched/scheduler.h"
#include "core/server/feature_table.h"
#include "core/server/queries/dry_run.h"
#include "core/server/queries/view_answers.h"

namespace core::server {
namespace {

using model::AllocPtr;
using model::ClientStatus;
using model::JobKey;
using model::StateView;

// The state in which everything is tried. Ended allocations are mostly on the disk, so it gets those of a job
// only when they are needed.
class Copy {
 public:
  explicit Copy(const StateView& from) : from_(from), index_(from.index()) {
    std::vector<model::Change> changes;
    const auto add = [&](model::Fact fact) { changes.push_back({index_, std::move(fact)}); };
    std::vector<AllocPtr> allocs;
    from.each_node([&](const model::NodePtr& node) {
      add(model::NodeChanged{node});
      for (auto& alloc : from.pick_on(node->id, model::holds_room))
        if (!from.job(alloc->job_key())) allocs.push_back(std::move(alloc));
    });
    from.each_job([&](const model::JobPtr& job) {
      add(model::JobChanged{job});
      for (auto& alloc : from.pick_of(model::key(*job), model::holds_room))
        allocs.push_back(std::move(alloc));
    });
    for (std::size_t kind = 0; kind < words(model::RecordKind{}).size(); ++kind)
      from.each_record(static_cast<model::RecordKind>(kind),
                       [&](const model::RecordPtr& record) { add(model::RecordChanged{record}); });
    for (auto& alloc : allocs) {  // tasks end at once here
      if (!alloc->server_terminal()) continue;
      auto ended = *alloc;
      ended.client_status = ClientStatus::complete;
      alloc = std::make_shared<const model::Allocation>(std::move(ended));
    }
    cluster_.apply(changes);
    cluster_.fill(std::move(allocs));
    view_ = cluster_.snapshot();
  }

  const StateView& view() const { return *view_; }
  Index index() const { return index_; }

  void add_ended(const JobKey& job) {
    if (!with_ended_.insert(job).second) return;
    std::vector<model::Change> changes;
    for (auto& alloc : from_.pick_of(job, &model::AllocBrief::client_terminal))
      changes.push_back({index_, model::AllocChanged{std::move(alloc)}});
    cluster_.apply(changes);
    view_ = cluster_.snapshot();
  }
  void put(std::vector<model::Fact> facts) {
    if (facts.empty()) return;
    index_ = index_.next();
    std::vector<model::Change> changes;
    for (auto& fact : facts) changes.push_back({index_, std::move(fact)});
    cluster_.apply(changes);
    view_ = cluster_.snapshot();
  }
  void change(const AllocId& id, const std::function<void(model::Allocation&)>& change) {
    auto alloc = *view_->alloc(id);
    change(alloc);
    alloc.modify_index = index_.next();
    put({model::AllocChanged{std::make_shared<const model::Allocation>(std::move(alloc))}});
  }

 private:
  const StateView& from_;
  std::set<JobKey> with_ended_;
  model::Cluster cluster_;
  std::shared_ptr<const StateView> view_;
  Index index_;
};

// The job, but with all allocations replaced at once by an update.
model::JobPtr without_pauses(const model::Job& job) {
  const model::UpdateStrategy at_once{
      .stagger = 30s, .max_parallel = 0, .health_check = model::HealthSource::checks};
  auto out = job;
  out.update = at_once;
  for (auto& group : out.groups) group.update = at_once;
  return std::make_shared<const model::Job>(std::move(out));
}

Result<model::NodePtr> find_node(const StateView& view, const std::string& text) {
  std::vector<model::NodePtr> found, named;
  model::NodePtr exact;
  view.each_node([&](const model::NodePtr& node) {
    if (node->id.text == text) exact = node;
    if (node->name == text) named.push_back(node);
    if (node->id.text.starts_with(text)) found.push_back(node);
  });
  if (exact) return exact;
  if (!named.empty()) found = std::move(named);  // a name such as "db" may also begin another node's id
  if (text.empty() || found.empty()) return Error{Errc::not_found, "there is no node " + quoted(text)};
  if (found.size() > 1)
    return Error{Errc::conflict,
                 quoted(text) + " is ambiguous: it matches " + std::to_string(found.size()) + " nodes"};
  return found.front();
}

Result<model::NodePtr> most_frequent(const StateView& view) {
  std::map<std::string, std::pair<std::size_t, model::NodePtr>> kinds;
  view.each_node([&](const model::NodePtr& node) {
    const auto size = model::capacity(*node);
    auto& kind =
        kinds[node->computed_class + " " + std::to_string(size.cpu) + " " + std::to_string(size.memory_mb)];
    if (node->takes_work() && ++kind.first == 1) kind.second = node;
  });
  const auto most = std::max_element(kinds.begin(), kinds.end(), [](const auto& a, const auto& b) {
    return a.second.first < b.second.first;
  });
  if (most == kinds.end() || !most->second.second)
    return Error{Errc::not_found, "cannot add nodes: there is no eligible node to copy"};
  return most->second.second;
}

class Simulation {
 public:
  Simulation(const StateView& before, WallTime now)
      : before_(before),
        copy_(before),
        now_(now),
        options_(sched::options_of(model::scheduler_config(before, model::default_scheduler_config()))) {
    before.each_eval([&](const model::EvalPtr& eval) {
      if (eval->status != model::EvalStatus::blocked) return;
      for (const auto& [group, metrics] : eval->failed_groups) known_gaps_.insert({eval->job_key(), group});
      if (!eval->failed_groups.empty()) open(eval->job_key(), model::trigger::kQueuedAllocs);
    });
  }

  Status drain(const std::string& text) {
    TRY(const auto found, find_node(copy_.view(), text));
    auto node = *found;
    node.eligibility = model::Eligibility::ineligible;
    node.drain.emplace();
    copy_.put({model::NodeChanged{std::make_shared<const model::Node>(std::move(node))}});
    for (const auto& alloc : open_jobs_on(found->id))
      copy_.change(alloc->id, [](model::Allocation& a) { a.desired_transition.migrate = true; });
    return Unit{};
  }

  Status remove(const std::string& text) {
    TRY(const auto found, find_node(copy_.view(), text));
    open_jobs_on(found->id);
    std::vector<model::Fact> facts{model::NodeRemoved{found->id, found}};
    // The leader would give these up.
    model::each_dynamic_host_volume(
        before_, [&](const model::DynamicHostVolume& volume, const model::RecordPtr& record) {
          if (volume.node == found->id &&
              any_hook(&Feature::server, &FeatureTable::gives_up_volume, before_, volume))
            facts.emplace_back(model::RecordRemoved{record});
        });
    copy_.put(std::move(facts));
    removed_.insert(found->id);
    return Unit{};
  }

  // Puts the volumes of the removed nodes where the leader would put them. Call it after all removals.
  void take_over_volumes() {
    model::each_dynamic_host_volume(before_, [&](const model::DynamicHostVolume& volume, const auto&) {
      if (!removed_.contains(volume.node)) return;
      each_table(&Feature::server, [&](const FeatureTable& table) {
        const auto heir = table.takes_over_volume != nullptr
                              ? copy_.view().node(table.takes_over_volume(before_, volume))
                              : nullptr;
        if (heir) put_volume_on(*heir, volume);
      });
    });
  }

  Status add(const SimulatedNodes& wanted) {
    TRY(const auto like, wanted.like.empty() ? most_frequent(before_) : find_node(before_, wanted.like));
    if (wanted.count > limits::kSimulatedNodesMax - std::min(added_, limits::kSimulatedNodesMax))
      return invalid("at most " + std::to_string(limits::kSimulatedNodesMax) + " nodes can be added");
    std::vector<model::Fact> facts;
    for (std::uint64_t i = 0; i < wanted.count; ++i) {
      auto node = *like;
      node.id = {make_uuid(rng_)};
      node.name = "simulated-" + std::to_string(++added_);
      node.eligibility = model::Eligibility::eligible;
      node.status = model::NodeStatus::ready;
      node.drain.reset();
      facts.emplace_back(model::NodeChanged{std::make_shared<const model::Node>(std::move(node))});
    }
    copy_.put(std::move(facts));
    copy_.view().each_job_everywhere([&](const model::JobPtr& job) {
      if (!job->starts_others()) open(model::key(*job), model::trigger::kQueuedAllocs);
    });
    return Unit{};
  }

  Status run_job(model::Job job, const std::string& region) {
    TRY(const auto registered, as_registered(copy_.view(), std::move(job), region, rng_, now_));
    copy_.put({model::JobChanged{registered}});
    if (!registered->starts_others()) open(model::key(*registered), model::trigger::kJobRegister);
    return Unit{};
  }

  Status stop(const JobKey& key) {
    const auto stored = copy_.view().job(key);
    if (!stored) return Error{Errc::not_found, "there is no job " + quoted(key.id.text)};
    auto job = *stored;
    job.stop = true;
    copy_.put({model::JobChanged{std::make_shared<const model::Job>(std::move(job))}});
    open(key, model::trigger::kJobDeregister);
    return Unit{};
  }

  Simulated run() {
    bool progress = true;
    for (int round = 0; progress && round < limits::kSimulationRoundsMax; ++round) {
      progress = false;
      for (const auto& [key, trigger] : in_order(std::exchange(open_, {})))
        progress = evaluate(key, trigger) || progress;
    }
    return result();
  }

 private:
  using Open = std::map<JobKey, const char*>;  // jobs to evaluate, and why

  void open(const JobKey& job, const char* trigger) {
    open_.emplace(job, trigger);
    touched_.insert(job);
  }

  std::vector<AllocPtr> open_jobs_on(const NodeId& node) {
    auto allocs = copy_.view().pick_on(node, model::is_live);
    for (const auto& alloc : allocs) open(alloc->job_key(), model::trigger::kNodeDrain);
    return allocs;
  }

  // The most important jobs first, as the broker hands them out.
  std::vector<std::pair<JobKey, const char*>> in_order(const Open& open) const {
    std::vector<std::pair<JobKey, const char*>> out(open.begin(), open.end());
    const auto priority = [&](const JobKey& key) {
      const auto job = copy_.view().job(key);
      return job ? job->priority : model::kPriorityDefault;
    };
    std::stable_sort(out.begin(), out.end(),
                     [&](const auto& a, const auto& b) { return priority(a.first) > priority(b.first); });
    return out;
  }

  // Whether anything changed.
  bool evaluate(const JobKey& key, const char* trigger) {
    const auto job = copy_.view().job(key);
    copy_.add_ended(key);
    if (job && paced_.insert(key).second) {
      copy_.put({model::JobChanged{without_pauses(*job)}});
      for (const auto& text : model::awaited_by(*job))
        if (const auto awaited = model::read_awaited(text); awaited.ok())
          copy_.add_ended({key.ns, awaited->job});
    }
    model::Evaluation eval;
    eval.id = {make_uuid(rng_)};
    eval.ns = key.ns;
    eval.job_id = key.id;
    eval.triggered_by = trigger;
    if (job) eval.type = job->type, eval.priority = job->priority;
    const auto decision = sched::schedule(eval, copy_.view(), rng_, now_, options_);
    apply(decision.plan);
    gaps_[key] = decision.eval;
    if (!decision.eval.placed_all()) open_.emplace(key, model::trigger::kQueuedAllocs);
    return !decision.plan.placements.empty() || !decision.plan.stops.empty();
  }

  void put_volume_on(model::Node node, model::DynamicHostVolume volume) {
    const auto& offered = before_.node(volume.node)->host_volumes;
    const auto found = offered.find(volume.name);
    if (found == offered.end()) return;
    node.host_volumes.insert(*found);
    volume.node = node.id;
    copy_.put({model::NodeChanged{std::make_shared<const model::Node>(std::move(node))},
               model::RecordChanged{std::make_shared<const model::Record>(model::to_record(volume))}});
  }

  void apply(const model::Plan& plan) {
    for (const auto& wanted : plan.stops)
      copy_.change(wanted.id, [&](model::Allocation& a) {
        a.desired_status = wanted.desired_status;
        a.desired_description = wanted.description;
        a.client_status = wanted.client_status.value_or(
            a.server_terminal() && !a.client_terminal() ? ClientStatus::complete : a.client_status);
      });
    for (const auto& placement : plan.placements) place(plan, placement);
  }

  void place(const model::Plan& plan, const model::Placement& placement) {
    for (const auto& id : placement.preempted) {
      const auto victim = copy_.view().alloc(id);
      open(victim->job_key(), model::trigger::kPreemption);
      copy_.change(id, [&](model::Allocation& a) {
        a = model::preempted(a, placement.id);
        a.client_status = ClientStatus::complete;
      });
    }
    const auto previous = copy_.view().alloc(placement.previous_allocation);
    const auto stored = copy_.view().alloc(placement.id);
    const bool newest = model::version_of(plan, placement) == plan.job_version;
    auto alloc = model::placed_alloc(plan, placement, newest ? copy_.view().job(plan.job) : previous->job);
    alloc.client_status = stored ? stored->client_status : ClientStatus::running;
    alloc.create_index = stored ? stored->create_index : copy_.index().next();
    if (!stored && previous) copy_.change(previous->id, [&](auto& a) { a.next_allocation = placement.id; });
    copy_.put({model::AllocChanged{std::make_shared<const model::Allocation>(std::move(alloc))}});
  }

  Simulated result() {
    Simulated out;
    const sched::Fleet fleet(copy_.view());
    if (!removed_.empty()) out.losses = losses_of(before_, copy_.view(), removed_);
    std::size_t remedied = 0;
    for (const auto& key : touched_) compare(key, out.allocs);
    for (const auto& open : gaps_) {
      const auto& key = open.first;
      const auto& eval = open.second;
      const auto gap = [&](const std::string& group) -> SimulatedGap& {
        auto& added = out.unplaced.emplace_back();
        added.job = key;
        added.group = group;
        added.before = known_gaps_.contains({key, group});
        const auto count = eval.queued_allocations.find(group);
        if (count != eval.queued_allocations.end()) added.count = count->second;
        return added;
      };
      for (const auto& [group, metrics] : eval.failed_groups) {
        auto& added = gap(group);
        added.metrics = metrics;
        if (remedied++ >= limits::kRemediedGroupsMax) continue;
        const auto job = copy_.view().job(key);
        const auto index = static_cast<std::size_t>(job->group(group) - job->groups.data());
        added.remedies = sched::remedies(fleet, *job, index, options_, rng_);
      }
      for (const auto& [group, jobs] : eval.waits_for) gap(group).waits_for = jobs;
    }
    return out;
  }

  // Pairs the allocations that run before and after by their names; those of a job that runs everywhere have
  // the same names on all nodes.
  void compare(const JobKey& key, std::vector<SimulatedAlloc>& out) const {
    const auto job = copy_.view().job(key);
    std::map<std::string, std::pair<AllocPtr, AllocPtr>> pairs;
    const auto each = [&](const StateView& view, AllocPtr std::pair<AllocPtr, AllocPtr>::*side) {
      for (const auto& alloc : view.pick_of(key, model::is_live))
        pairs[alloc->name + (job && job->everywhere(alloc->task_group) ? " " + alloc->node_id.text : "")].*
            side = alloc;
    };
    each(before_, &std::pair<AllocPtr, AllocPtr>::first);
    each(copy_.view(), &std::pair<AllocPtr, AllocPtr>::second);
    for (const auto& [name, pair] : pairs) {
      const auto& [was, is] = pair;
      if (was && is && was->id == is->id) continue;
      const auto& any = is ? *is : *was;
      auto& added = out.emplace_back();
      added.becomes = !was                          ? Becomes::placed
                      : !is                         ? Becomes::stopped
                      : was->node_id == is->node_id ? Becomes::replaced
                                                    : Becomes::moved;
      added.job = key;
      added.group = any.task_group;
      added.name = any.name;
      if (was) added.id = was->id, added.from = was->node_id, added.from_name = was->node_name;
      if (is) added.to = is->node_id, added.to_name = is->node_name;
    }
  }

  const StateView& before_;
  Copy copy_;
  WallTime now_;
  sched::Options options_;
  Rng rng_{2026};  // the same question gets the same answer
  std::uint64_t added_ = 0;
  std::set<NodeId> removed_;
  Open open_;
  std::set<JobKey> touched_, paced_;
  std::map<JobKey, model::Evaluation> gaps_;  // how the last evaluation of each job ended
  std::set<std::pair<JobKey, std::string>> known_gaps_;
};

}  // namespace

Result<Simulated> simulate(const StateView& view, Simulate request) {
  Simulation simulation(view, request.now);
  for (const auto& nodes : request.add) TRY(simulation.add(nodes));
  for (const auto& node : request.drain) TRY(simulation.drain(node));
  for (const auto& node : request.remove) TRY(simulation.remove(node));
  simulation.take_over_volumes();
  for (const auto& job : request.stop) TRY(simulation.stop(job));
  for (auto& job : request.jobs) TRY(simulation.run_job(std::move(job), request.region));
  return simulation.run();
}

Result<QueryAnswer> view_answer(const model::StateView& view, const Simulate& request, const Query&) {
  TRY(const auto simulated, simulate(view, request));
  QueryAnswer out;
  out.json = std::make_shared<const std::string>(core::to_json(simulated));
  out.index = view.index();
  return out;
}

}  // namespace core::server
