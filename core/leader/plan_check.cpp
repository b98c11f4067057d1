// SPDX-License-Identifier: MPL-2.0
#include "core/leader/plan_check.h"

#include <algorithm>
#include <optional>
#include <span>

#include "core/base/assert.h"
#include "core/leader/stopping_use.h"
#include "core/leader/volume_use.h"
#include "core/sched/fleet/holds.h"
#include "core/sched/fleet/ports.h"
#include "core/sched/rank/preempt.h"
#include "core/sched/reconcile/changes.h"

namespace core::leader {
namespace {

// Ports are only looked up for plans that need them.
bool asks_for_network(const std::vector<const model::Placement*>& placements) {
  return std::any_of(placements.begin(), placements.end(),
                     [](const auto* p) { return !p->networks.empty(); });
}

bool asks_for_host_volumes(const std::vector<const model::Placement*>& placements, const model::Plan& plan,
                           const model::StateView& view) {
  return std::any_of(placements.begin(), placements.end(),
                     [&](const auto* p) { return !VolumeUse::requests(view, plan, *p).empty(); });
}

bool asks_to_hold(const std::vector<const model::Placement*>& placements) {
  return std::any_of(placements.begin(), placements.end(), [](const auto* p) { return !p->held.empty(); });
}

bool takes_free_name(const model::Placement& placement) {
  return placement.previous_allocation.empty() && !placement.canary;
}

bool is_new_canary(const model::Placement& placement, const model::StateView& view) {
  return placement.canary && !view.alloc(placement.id);
}

std::int64_t canaries_wanted(const model::Job& job, const std::string& name) {
  const auto* group = job.group(name);
  return group == nullptr ? 0 : (group->update ? *group->update : job.update).canary;
}

// How many canaries the group may have; none if this one does not count. A system job asks for a percentage,
// of which its deployment has made a number. Canaries of its earlier deployments run on like any old version.
std::optional<std::int64_t> canary_limit(const model::Job& job, const model::PlanGroup& group,
                                         const model::Allocation& canary, const model::StateView& view) {
  if (canary.task_group != group.name) return std::nullopt;
  if (!job.everywhere(group.name)) return canaries_wanted(job, group.name);
  const auto deployment = view.deployment(*group.deployment);
  if (!deployment || *canary.deployment_id != deployment->id) return std::nullopt;
  const auto deployed = deployment->groups.find(group.name);
  if (deployed == deployment->groups.end()) return std::nullopt;
  return deployed->second.desired_canaries;
}

bool has_canaries(const model::Job& job) {
  return std::any_of(job.groups.begin(), job.groups.end(),
                     [&](const auto& group) { return canaries_wanted(job, group.name) > 0; });
}

// Removes the placements on refused nodes, and the stops of the allocations that they were to replace.
// Returns the nodes on which these go on running: another placement may have counted on their room.
std::set<NodeId> cut(model::Plan& plan, const std::set<NodeId>& refused) {
  std::set<AllocId> kept_back;
  std::erase_if(plan.placements, [&](const auto& placement) {
    if (!refused.contains(placement.node_id)) return false;
    if (!placement.previous_allocation.empty()) kept_back.insert(placement.previous_allocation);
    return true;
  });
  std::set<NodeId> fuller;
  std::erase_if(plan.stops, [&](const auto& stop) {
    if (stop.client_status == model::ClientStatus::lost || !kept_back.contains(stop.id)) return false;
    fuller.insert(stop.node_id);
    return true;
  });
  return fuller;
}

// Leaves what one write and one turn of the loop can hold. Returns false if that is the whole plan.
bool shorten(model::Plan& plan) {
  constexpr auto kMost = PlanCheck::kChangesMax;
  if (plan.all_at_once || std::max(plan.placements.size(), plan.stops.size()) <= kMost) return false;
  const auto before = plan.placements.size() + plan.stops.size();
  std::map<std::string_view, std::size_t> replacements;  // positions, by the id that they replace
  for (std::size_t i = 0; i < plan.placements.size(); ++i)
    replacements.emplace(plan.placements[i].previous_allocation.text, i);
  const auto only_stops = [&](const model::PlanStop& stop) {
    return !stop.only_notes() && !replacements.contains(stop.id.text);
  };
  // Placements may need the room of any of these.
  const bool stops_first = static_cast<std::size_t>(std::ranges::count_if(plan.stops, only_stops)) > kMost;
  const auto placed = stops_first ? 0 : std::min(kMost, plan.placements.size());
  std::size_t stopped = 0;
  std::erase_if(plan.stops, [&](const model::PlanStop& stop) {
    if (only_stops(stop)) return ++stopped > kMost;
    const auto replacement = replacements.find(stop.id.text);
    return replacement != replacements.end() && replacement->second >= placed;
  });
  plan.placements.resize(placed);
  plan.placements.shrink_to_fit();
  return plan.placements.size() + plan.stops.size() < before;
}

// The scheduler saw the node down. It has come back since, and may have started the task again.
bool is_found_again(const model::PlanStop& stop, const model::StateView& view) {
  if (stop.client_status != model::ClientStatus::lost) return false;
  const auto node = view.node(stop.node_id);
  const auto alloc = view.alloc(stop.id);
  return node && !node->away() && alloc && !alloc->client_terminal() &&
         alloc->client_status != model::ClientStatus::unknown;
}

// A copy. The metrics are most of a plan, and no check needs them; they are only taken out meanwhile.
std::shared_ptr<const model::Plan> without_metrics(model::Plan& plan) {
  auto placements = std::exchange(plan.placements, {});
  auto copy = std::make_shared<model::Plan>(plan);
  copy->placements.reserve(placements.size());
  for (auto& placement : placements) {
    auto metrics = std::exchange(placement.metrics, {});
    copy->placements.push_back(placement);
    placement.metrics = std::move(metrics);
  }
  plan.placements = std::move(placements);
  return copy;
}

// Whether the plan calls a deployment successful that still has an allocation which is not healthy. Its
// scheduler may have seen that allocation preempted by an earlier plan of its batch, which was then refused.
// If that plan is only on its way, the preemption has the job evaluated again.
bool is_premature(const model::DeploymentChange& change, const model::Plan& plan,
                  const model::StateView& view) {
  if (change.status != model::DeploymentStatus::successful) return false;
  const auto allocs = view.allocs_of(plan.job);
  // One on a disconnected node is not waited for if another has taken its place.
  const auto is_replaced = [&](const model::Allocation& alloc) {
    return alloc.client_status == model::ClientStatus::unknown &&
           std::ranges::any_of(allocs, [&](const model::AllocPtr& other) {
             return other->name == alloc.name && !other->terminal() && other->is_healthy();
           });
  };
  return std::ranges::any_of(allocs, [&](const model::AllocPtr& alloc) {
    if (*alloc->deployment_id != change.id || alloc->terminal() || alloc->is_healthy()) return false;
    return !is_replaced(*alloc) &&
           std::ranges::find(plan.stops, alloc->id, &model::PlanStop::id) == plan.stops.end();
  });
}

}  // namespace

PlanCheck::Parts PlanCheck::parts_of(const model::Plan& plan, const model::StateView& view) {
  Parts parts;
  for (const auto& stop : plan.stops)
    if (!stop.only_notes()) parts[stop.node_id].gone.insert(stop.id);
  for (const auto& placement : plan.placements) {
    auto& part = parts[placement.node_id];
    part.placements.push_back(&placement);
    part.added += amount(plan, placement);
    if (view.alloc_identity(placement.id)) part.gone.insert(placement.id);
    part.gone.insert(placement.preempted.begin(), placement.preempted.end());
  }
  return parts;
}

// The first allocation which a placement was to preempt, and which has ended meanwhile or is too important.
AllocId PlanCheck::spared(const Part& part, const model::Plan& plan, const model::StateView& view) {
  for (const auto* placement : part.placements)
    for (const auto& id : placement->preempted) {
      const auto job = view.job(plan.job);
      if (const auto victim = view.alloc(id); !job || !victim || !sched::may_preempt(*job, *victim))
        return id;
    }
  return {};
}

// Whether the allocation runs on, whatever this plan and those in flight stop.
bool PlanCheck::runs_on(const model::Allocation& alloc, const Parts& parts,
                        const model::StateView& view) const {
  if (alloc.terminal() || alloc.client_status == model::ClientStatus::unknown) return false;
  const auto node = view.node(alloc.node_id);
  if (!node || node->away()) return false;
  if (const auto own = parts.find(alloc.node_id); own != parts.end() && own->second.gone.contains(alloc.id))
    return false;
  const auto others = by_node_.find(alloc.node_id);
  return others == by_node_.end() ||
         std::none_of(others->second.begin(), others->second.end(),
                      [&](const Share& other) { return other.part->gone.contains(alloc.id); });
}

// The allocations whose names the plan may give to new ones: to those that replace nothing, and to those
// that replace what a promoted canary has the name of.
PlanCheck::Bearers PlanCheck::bearers_of(const model::Plan& plan, const model::StateView& view) {
  Bearers out;
  const auto job = view.job(plan.job);
  if (!job || job->everywhere()) return out;
  if (!has_canaries(*job) && std::none_of(plan.placements.begin(), plan.placements.end(), takes_free_name))
    return out;
  std::set<std::string_view> names;
  for (const auto& placement : plan.placements) names.insert(placement.name);
  std::string name;
  const auto bears_one = [&](const model::AllocBrief& alloc) {
    if (!model::is_live(alloc)) return false;
    alloc.write_name(name);
    return names.contains(name);
  };
  for (auto& alloc : view.pick_of(plan.job, bears_one))
    if (!alloc->is_canary() && !alloc->desired_transition.surge.value_or(false) &&
        !job->everywhere(alloc->task_group))
      out.emplace(alloc->name, std::move(alloc));
  return out;
}

// Whether a placement takes the name of an allocation that goes on running: the scheduler counted on a plan
// that was to preempt it, and that plan was refused. With migrate.surge it is meant to run on.
bool PlanCheck::replaces_living(const Part& part, const Parts& parts, const Bearers& bearers,
                                const model::StateView& view) const {
  return std::any_of(part.placements.begin(), part.placements.end(), [&](const auto* placement) {
    const auto& named = placement->previous_allocation;
    const auto previous = named.empty() ? nullptr : view.alloc(named);
    if (previous && !previous->desired_transition.surge.value_or(false) && runs_on(*previous, parts, view))
      return true;
    if (placement->canary || (!previous && !takes_free_name(*placement))) return false;
    const auto [first, last] = bearers.equal_range(placement->name);
    return std::any_of(first, last, [&](const auto& bearer) {
      if (previous && sched::version_order(*bearer.second) <= sched::version_order(*previous)) return false;
      return bearer.second->id != placement->id && runs_on(*bearer.second, parts, view);
    });
  });
}

// The plan's groups that would have more canaries than they ask for, for the same reason.
std::set<std::uint32_t> PlanCheck::with_surplus_canaries(const model::Plan& plan, const Parts& parts,
                                                         const model::StateView& view) const {
  std::map<std::uint32_t, std::int64_t> canaries;  // by group
  for (const auto& placement : plan.placements)
    if (is_new_canary(placement, view)) ++canaries[placement.group];
  std::set<std::uint32_t> out;
  const auto job = canaries.empty() ? nullptr : view.job(plan.job);
  if (!job) return out;
  for (const auto& alloc : view.allocs_of(plan.job)) {
    if (!alloc->is_canary() || !runs_on(*alloc, parts, view)) continue;
    for (auto& [group, count] : canaries)
      if (const auto most = canary_limit(*job, plan.groups[group], *alloc, view); most && ++count > *most)
        out.insert(group);
  }
  return out;
}

// Why the placements cannot go to the node; empty if they can.
std::string PlanCheck::refusal(const NodeId& id, const Part& part, const model::Plan& plan,
                               const model::StateView& view) const {
  const auto node = view.node(id);
  if (!node) return "node does not exist";
  if (node->status != model::NodeStatus::ready) return "node is not ready for placements";
  const bool only_updates =
      std::all_of(part.placements.begin(), part.placements.end(),
                  [&](const auto* placement) { return part.gone.contains(placement->id); });
  if (!only_updates && !node->takes_work()) return "node is not eligible";
  if (const auto id = spared(part, plan, view); !id.empty())
    return "allocation " + id.text + " cannot be preempted any more";
  return fits(*node, part, plan, view);
}

std::string PlanCheck::fits(const model::Node& node, const Part& part, const model::Plan& plan,
                            const model::StateView& view) const {
  std::span<const Share> others;
  if (const auto it = by_node_.find(node.id); it != by_node_.end()) others = it->second;
  auto gone = part.gone;
  for (const auto& other : others)
    if (other.frees) gone.insert(other.part->gone.begin(), other.part->gone.end());

  // A node may run thousands of allocations: starts from their known sum, and subtracts only those that go.
  auto used = view.used_on(node.id);
  for (const auto& id : gone)
    if (const auto alloc = view.alloc(id); alloc && alloc->node_id == node.id && !alloc->terminal())
      used -= amount(*alloc);

  const auto add_reserved = [&](auto& index) {
    view.each_brief_on(node.id, [&](const model::AllocBrief& brief) {
      if (!brief.may_reserve || brief.terminal()) return;
      if (const auto& alloc = brief.read(); !gone.contains(alloc.id)) index.add(alloc);
    });
  };
  const bool network = asks_for_network(part.placements);
  std::optional<sched::PortIndex> ports;
  if (network) {
    ports.emplace(node);
    add_reserved(*ports);
  }
  std::optional<sched::HoldIndex> holds;
  if (asks_to_hold(part.placements)) {
    holds.emplace(node);
    add_reserved(*holds);
  }
  std::optional<VolumeUse> volumes;
  if (asks_for_host_volumes(part.placements, plan, view)) {
    volumes.emplace(view, node);
    for (const auto& alloc : view.pick_on(node.id, model::is_live))
      if (!gone.contains(alloc->id)) volumes->add(*alloc);
  }
  used += part.added;
  for (const auto& other : others) {
    used += other.added;
    if (!volumes && !network && !holds) continue;
    for (const auto* placement : other.part->placements) {
      if (volumes) volumes->add(VolumeUse::requests(view, *other.plan, *placement));
      if (network) ports->add(placement->networks);
      if (holds) holds->add(placement->held);
    }
  }
  for (const auto* placement : part.placements) {
    if (holds && holds->collides(placement->held)) return "cores or devices are taken";
    if (holds) holds->add(placement->held);
    if (volumes) {
      const auto requests = VolumeUse::requests(view, plan, *placement);
      if (auto why = volumes->refusal(plan.job.ns, requests); !why.empty()) return why;
      volumes->add(requests);
    }
    if (!network) continue;
    if (ports->collides(placement->networks)) return "reserved port collision";
    ports->add(placement->networks);
  }
  const auto dimension = model::over(used, model::capacity(node));
  if (!dimension.empty()) return std::string(dimension) + " exhausted";

  // The plan fits once all that is told to stop has ended. It must also fit until then.
  if (gone.empty() && view.stopping_on(node.id).empty()) return {};
  // Updates in place take nothing new, and StoppingUse would read every allocation of the node.
  const auto keeps_its_room = [&](const model::Placement* placement) {
    const auto stored = view.alloc(placement->id);
    return stored && !stored->terminal() && model::over(amount(plan, *placement), amount(*stored)).empty() &&
           std::ranges::none_of(others,
                                [&](const Share& other) { return other.part->gone.contains(stored->id); });
  };
  if (std::ranges::all_of(part.placements, keeps_its_room)) return {};
  StoppingUse stopping(view, node);
  for (const auto& other : others) stopping.add({*other.plan, other.part->placements, other.part->gone});
  return stopping.refusal({plan, part.placements, part.gone});
}

// The nodes of `among` on which the plan's placements do not fit. The verdict gets the reasons.
std::set<NodeId> PlanCheck::refuse(const std::set<NodeId>& among, const model::Plan& plan,
                                   const model::StateView& view, Verdict& verdict) const {
  std::set<NodeId> refused;
  const auto parts = parts_of(plan, view);
  const auto bearers = bearers_of(plan, view);
  const auto crowded = with_surplus_canaries(plan, parts, view);
  const auto is_surplus = [&](const auto* placement) {
    return crowded.contains(placement->group) && is_new_canary(*placement, view);
  };
  for (const auto& node : among) {
    const auto part = parts.find(node);
    if (part == parts.end() || part->second.placements.empty()) continue;  // stops always fit
    const auto& placements = part->second.placements;
    const bool doubles = replaces_living(part->second, parts, bearers, view) ||
                         std::any_of(placements.begin(), placements.end(), is_surplus);
    auto why = doubles ? "what it replaces still runs" : refusal(node, part->second, plan, view);
    if (why.empty()) continue;
    refused.insert(node);
    verdict.refused.emplace_back(node, std::move(why));
  }
  return refused;
}

PlanCheck::Verdict PlanCheck::check(model::Plan plan, const model::StateView& view) {
  Verdict verdict;
  verdict.shortened = shorten(plan);
  const auto asked = plan.placements.size();
  // A note carries the desired status that its scheduler saw, and would take back a stop or a preemption.
  std::erase_if(plan.stops, [&](const model::PlanStop& stop) {
    if (stop.desired_status != model::DesiredStatus::run) return false;
    if (const auto alloc = view.alloc(stop.id); alloc && alloc->server_terminal()) return true;
    const auto others = by_node_.find(stop.node_id);
    return others != by_node_.end() && std::ranges::any_of(others->second, [&](const Share& other) {
             return other.part->gone.contains(stop.id) &&
                    std::ranges::none_of(other.part->placements,
                                         [&](const auto* one) { return one->id == stop.id; });
           });
  });
  std::set<NodeId> back;  // the replacements of their allocations are refused below
  std::erase_if(plan.stops, [&](const auto& stop) {
    if (!is_found_again(stop, view)) return false;
    back.insert(stop.node_id);
    return true;
  });
  for (const auto& node : back) verdict.refused.emplace_back(node, "node is back");
  std::set<NodeId> doubtful;
  for (const auto& placement : plan.placements) doubtful.insert(placement.node_id);
  // Where a replacement is refused, the allocation that it was to replace goes on running. Other placements
  // may then not fit on that node any more, so it is checked again.
  while (!doubtful.empty()) {
    const auto refused = refuse(doubtful, plan, view, verdict);
    doubtful = cut(plan, refused);
  }
  std::sort(verdict.refused.begin(), verdict.refused.end());
  verdict.whole = verdict.refused.empty() && !verdict.shortened;
  verdict.accepted = std::move(plan);
  auto& accepted = verdict.accepted;
  if (!verdict.whole && accepted.all_at_once) {
    accepted.placements.clear();
    accepted.stops.clear();
    accepted.deployment.reset();
  }
  ASSERT(!verdict.whole || accepted.placements.size() == asked);  // only what was refused is left out
  std::erase_if(accepted.deployment_changes,
                [&](const auto& change) { return is_premature(change, accepted, view); });
  if (!accepted.empty()) verdict.ticket = remember(accepted, view);
  return verdict;
}

PlanCheck::Ticket PlanCheck::remember(model::Plan& plan, const model::StateView& view) {
  const auto ticket = ++last_ticket_;
  auto& accepted = in_flight_[ticket];
  accepted.plan = without_metrics(plan);
  accepted.parts = parts_of(*accepted.plan, view);
  for (const auto& [node, part] : accepted.parts)
    by_node_[node].push_back({ticket, accepted.plan.get(), &part, part.added, !part.gone.empty()});
  return ticket;
}

void PlanCheck::settle(Ticket ticket) {
  const auto accepted = in_flight_.extract(ticket);
  if (accepted.empty()) return;
  for (const auto& [node, part] : accepted.mapped().parts) {
    const auto it = by_node_.find(node);
    ASSERT(it != by_node_.end());
    std::erase_if(it->second, [&](const Share& share) { return share.ticket == ticket; });
    if (it->second.empty()) by_node_.erase(it);
  }
}

std::vector<std::shared_ptr<const model::Plan>> PlanCheck::plans_in_flight() const {
  std::vector<std::shared_ptr<const model::Plan>> plans;
  for (const auto& [ticket, accepted] : in_flight_) plans.push_back(accepted.plan);
  return plans;
}

}  // namespace core::leader
