// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rank/select.h"

#include <algorithm>

#include "core/model/job/derived/revisions.h"
#include "core/sched/feature_table.h"
#include "core/sched/rank/pools.h"

namespace core::sched {

Networks networks_of(const model::Allocation& alloc) {
  Networks out;
  if (!alloc.shared->networks.empty()) out[""] = alloc.shared->networks;
  for (const auto& [task, resources] : *alloc.task_resources)
    if (!resources.networks.empty()) out[task] = resources.networks;
  return out;
}

Selector::Selector(const Fleet& fleet, const model::Job& job, const std::vector<model::AllocPtr>& allocs,
                   SelectOptions options, Rng& rng)
    : fleet_(fleet),
      job_(job),
      options_(options_in_pool(options, fleet.view(), job.node_pool)),
      rng_(rng),
      rotation_(rng.next()),
      occupancy_(fleet),
      handover_(occupancy_),
      peers_(fleet, job),
      preemption_(job) {
  groups_.reserve(job.groups.size());
  for (GroupIndex group = 0; group < job.groups.size(); ++group)
    groups_.push_back({.distinct = Distinct(fleet, peers_, job, group),
                       .spreads = Spreads(peers_, job, group),
                       .candidates = nullptr,
                       .instance = {},
                       .placed = false});
  for (const auto& alloc : allocs) {
    const auto host = alloc->client_terminal() ? std::nullopt : fleet.find(alloc->node_id);
    if (!host) continue;
    if (alloc->server_terminal())
      handover_.add(*host, *alloc);
    else
      peers_.add(peers_.group(alloc->task_group), *host, 1);
  }
}

Candidates& Selector::candidates(GroupIndex group, const std::string& instance) {
  auto& made = groups_[group].candidates;
  auto& made_for = groups_[group].instance;
  if (made && !instance.empty() && instance != made_for &&
      (has_own_volumes(job_.groups[group]) || !made->feasibility().host_volumes().holds_for(instance)))
    made.reset();
  if (made) return *made;
  made_for = instance;
  const auto privileges = privileges_of(job_);
  auto asked = plan_group(job_.groups[group], options_.memory_max || privileges.oversubscribes_memory);
  if (privileges.reserves_nothing) {  // the task keeps its limits, and the allocation's sum is zero
    const auto sum = model::amount(asked);
    asked.shared.cpu -= sum.cpu;
    asked.shared.memory_mb -= sum.memory_mb;
    asked.shared.disk_mb = 0;
  }
  made = std::make_unique<Candidates>(Candidates::Around{fleet_, occupancy_, peers_}, job_, std::move(asked),
                                      group, options_.algorithm, rotation_, instance);
  return *made;
}

const model::PlanGroup& Selector::asked(GroupIndex group) { return candidates(group).asked(); }

std::vector<HostIndex> Selector::hosts(const std::vector<NodeId>& nodes) const {
  std::vector<HostIndex> out;
  for (const auto& node : nodes)
    if (const auto host = fleet_.find(node)) out.push_back(*host);
  return out;
}

Result<Networks> Selector::offer_ports(const PortIndex& ports, HostIndex host, const Networks& ask) {
  if (!owned_ports_) owned_ports_.emplace(fleet_.view(), job_);
  const auto& node = *fleet_.hosts()[host].node;
  return ports.offer(with_host_networks_of(node, ask), model::dynamic_ports(node, options_.dynamic_ports),
                     rng_, owned_ports_->withheld_on(node));
}

// Finds the ports, cores and devices on the candidate's host. If the group asks for none, succeeds with none.
std::optional<Selector::Found> Selector::try_parts(Candidates& candidates, std::size_t candidate,
                                                   Scan& scan) {
  Found found;
  const auto host = candidates.list()[candidate].host;
  if (!candidates.networks().empty()) {
    auto offer = offer_ports(occupancy_.ports(host), host, candidates.networks());
    if (!offer.ok()) {
      scan.reject(candidate, "network: " + offer.error().detail);
      return std::nullopt;
    }
    found.networks = std::move(offer).value();
  }
  if (candidates.holds()) {
    auto offer = occupancy_.holds(host).offer(candidates.asked());
    if (!offer.ok()) {
      scan.reject(candidate, offer.error().detail);
      return std::nullopt;
    }
    found.held = std::move(offer).value();
  }
  return found;
}

Selector::Choice Selector::take(Group& group, std::size_t candidate, Found found, const Scan& scan) {
  auto& candidates = *group.candidates;
  const auto host = candidates.list()[candidate].host;
  Choice choice{.host = host,
                .networks = std::move(found.networks),
                .held = std::move(found.held),
                .metrics = scan.metrics(group.placed ? 1 : options_.score_meta_kept, candidate)};
  group.placed = true;
  peers_.add(candidates.group(), host, 1);
  occupancy_.take(host, candidates.amount(host), choice.networks, choice.held);
  return choice;
}

std::variant<Selector::Choice, Selector::Failure> Selector::place(const Wish& wish) {
  const auto loan = handover_.lend(borrower_ = slot_of(wish), std::nullopt);
  const auto bound_to = groups_[wish.group].bound_to;
  auto& feasibility = candidates(wish.group, wish.name).feasibility();
  auto found = bound_to ? choose_on(*bound_to, wish.group) : choose(wish);
  if (const auto* choice = std::get_if<Choice>(&found))
    for (const auto* group : feasibility.host_volumes().bound_groups())
      groups_[static_cast<std::size_t>(group - job_.groups.data())].bound_to = choice->host;
  end_loan(loan, wish.group, found);
  return found;
}

std::variant<Selector::Choice, Selector::Failure> Selector::place_on(HostIndex host, const Wish& wish) {
  const auto loan = handover_.lend(borrower_ = slot_of(wish), host);
  auto found = choose_on(host, wish.group);
  end_loan(loan, wish.group, found);
  return found;
}

void Selector::end_loan(const Handover::Loan& loan, GroupIndex group,
                        const std::variant<Choice, Failure>& found) {
  const auto* choice = std::get_if<Choice>(&found);
  if (choice == nullptr) return handover_.take_back(loan, std::nullopt, {});
  handover_.take_back(loan, choice->host, groups_[group].candidates->amount(choice->host));
}

std::variant<Selector::Choice, Selector::Failure> Selector::choose(const Wish& wish) {
  auto& group = groups_[wish.group];
  auto& candidates = this->candidates(wish.group, wish.name);
  group.spreads.refresh();
  const auto penalty = hosts(wish.penalty);
  candidates.refresh();
  Scan scan(candidates, {fleet_, group.distinct, group.spreads}, penalty);

  if (const auto preferred = wish.preferred ? fleet_.find(*wish.preferred) : std::nullopt)
    if (const auto there = scan.on(*preferred))
      if (auto found = try_parts(candidates, *there, scan))
        return take(group, *there, std::move(*found), scan);
  if (const auto best = scan.best()) {
    if (auto found = try_parts(candidates, *best, scan)) return take(group, *best, std::move(*found), scan);
    for (const auto next : scan.ranking())
      if (auto found = try_parts(candidates, next, scan)) return take(group, next, std::move(*found), scan);
  }
  auto metrics = scan.metrics(0, std::nullopt);
  if (auto choice = preempt(group, std::nullopt, penalty)) return std::move(*choice);
  return Failure{std::move(metrics)};
}

std::variant<Selector::Choice, Selector::Failure> Selector::choose_on(HostIndex host, GroupIndex index) {
  auto& group = groups_[index];
  auto& candidates = this->candidates(index);
  group.spreads.refresh();
  candidates.refresh();
  Scan scan(candidates, {fleet_, group.distinct, group.spreads}, {});
  group.placed = true;  // records only the score of this host
  const auto there = scan.on(host);
  auto found = there ? try_parts(candidates, *there, scan) : std::nullopt;
  auto chosen =
      found ? std::optional(take(group, *there, std::move(*found), scan)) : preempt(group, host, {});
  if (!chosen) return failure_on(host, group);
  auto& choice = *chosen;
  model::AllocMetric own;
  own.nodes_evaluated = 1;
  own.scores = std::move(choice.metrics.scores);
  own.score_meta = std::move(choice.metrics.score_meta);
  choice.metrics = std::move(own);
  return std::move(choice);
}

Selector::Failure Selector::failure_on(HostIndex host, Group& group) {
  Failure out;
  auto& metrics = out.metrics;
  metrics.nodes_evaluated = 1;
  const auto at = group.candidates->find(host);
  if (const auto refusal = group.distinct.refuses(host); refusal || !at) {
    metrics.nodes_filtered = 1;
    if (refusal) metrics.constraint_filtered[group.distinct.reason(refusal)] = 1;
    return out;
  }
  const auto& candidate = group.candidates->list()[*at];
  metrics.nodes_exhausted = 1;
  metrics.dimension_exhausted[candidate.room == Room::fits
                                  ? group.candidates->port_fault_text(candidate.port_fault)
                                  : kDimensions[static_cast<std::size_t>(candidate.room)]] = 1;
  if (const auto& node_class = fleet_.hosts()[host].node->node_class; !node_class.empty())
    metrics.class_exhausted[node_class] = 1;
  return out;
}

void Selector::stop(const model::Allocation& alloc) {
  const auto host = fleet_.find(alloc.node_id);
  if (alloc.terminal() || !host || !stopped_.insert(alloc.id).second) return;
  peers_.add(peers_.group(alloc.task_group), *host, -1);
  occupancy_.take(*host, {}, {}, {});  // its score changes
  handover_.add(*host, alloc);
}

void Selector::resume(const model::Allocation& alloc) {
  if (stopped_.erase(alloc.id) == 0) return;
  const auto host = fleet_.find(alloc.node_id);
  peers_.add(peers_.group(alloc.task_group), *host, 1);
  occupancy_.take(*host, {}, {}, {});
  handover_.remove(*host, alloc);
}

void Selector::release(const model::Allocation& alloc) {
  const auto host = fleet_.find(alloc.node_id);
  if (alloc.terminal() || !host || !released_.insert(alloc.id).second) return;
  peers_.add(peers_.group(alloc.task_group), *host, -1);
  occupancy_.release(*host, alloc);
}

void Selector::restore(const model::Allocation& alloc) {
  if (released_.erase(alloc.id) == 0) return;
  const auto host = fleet_.find(alloc.node_id);
  peers_.add(peers_.group(alloc.task_group), *host, 1);
  occupancy_.restore(*host, alloc);
}

void Selector::occupy(const Choice& choice, const Wish& wish, const model::Amount& amount) {
  evict(choice.host, choice.preempted);
  peers_.add(wish.group, choice.host, 1);
  const auto loan = handover_.lend(slot_of(wish), choice.host);
  occupancy_.take(choice.host, amount, choice.networks, choice.held);
  handover_.take_back(loan, choice.host, amount);
}

std::optional<model::AllocMetric> Selector::update_in_place(const model::Allocation& alloc,
                                                            GroupIndex group) {
  const auto host = fleet_.find(alloc.node_id);
  if (alloc.terminal() || !host) return std::nullopt;
  auto& candidates = this->candidates(group, alloc.name);
  const auto& node = *fleet_.hosts()[*host].node;
  if (!in_reach(job_, node) || candidates.feasibility().refusal(*host) != nullptr) return std::nullopt;
  release(alloc);
  auto scores = candidates.scores(*host);
  scores.affinity = 0;  // there was no choice
  // What is stopping there must not turn this into a replacement, if it asks for no more than it has.
  auto used = occupancy_.used(*host);
  const auto ask = candidates.amount(*host);
  if (model::over(ask, model::amount(alloc)).empty()) used -= fleet_.lingering(*host);
  const bool fits = room(used, ask, fleet_.hosts()[*host].capacity) == Room::fits;
  if (groups_[group].distinct.refuses(*host) || !fits) {
    restore(alloc);
    return std::nullopt;
  }
  peers_.add(group, *host, 1);
  occupancy_.take(*host, candidates.amount(*host), networks_of(alloc), *alloc.held);
  model::AllocMetric metrics;
  metrics.nodes_evaluated = 1;
  metrics.nodes_available = candidates.filtered().nodes_available;
  metrics.score_meta.push_back(score_meta(node.id, scores));
  return metrics;
}

void Selector::report_classes(GroupIndex group, std::map<std::string, bool>& eligible) {
  candidates(group).feasibility().report_classes(eligible);
}

bool Selector::escapes(GroupIndex group) { return candidates(group).feasibility().escapes(); }

}  // namespace core::sched
