// SPDX-License-Identifier: MPL-2.0
#include "core/leader/stopping_use.h"

namespace core::leader {

StoppingUse::StoppingUse(const model::StateView& view, const model::Node& node) : view_(view), node_(node) {
  for (const auto& alloc : view.pick_on(node.id, model::holds_room))
    members_.emplace(alloc->id, Member{alloc, model::occupant_of(*alloc)});
}

void StoppingUse::add(const Step& step) {
  for (const auto& id : step.gone)
    if (const auto member = members_.find(id); member != members_.end())
      member->second.occupant.stopping = true;
  const model::PlacedAllocs placed(step.plan);
  const auto job = view_.job(step.plan.job);
  for (const auto* placement : step.placements) {
    for (const auto& id : placement->preempted)
      if (const auto victim = members_.find(id); victim != members_.end())
        victim->second.occupant.slot.evicted = id;
    // The view has an older version of the job only with its allocations.
    const auto previous = view_.alloc(placement->previous_allocation);
    const bool older = previous && model::version_of(step.plan, *placement) != step.plan.job_version;
    auto alloc = placed.of(*placement, older ? previous->job : job);
    if (const auto stored = view_.alloc(alloc.id)) alloc.client_status = stored->client_status;
    auto occupant = model::occupant_of(alloc);
    members_.insert_or_assign(
        placement->id,
        Member{std::make_shared<const model::Allocation>(std::move(alloc)), std::move(occupant)});
  }
}

std::string StoppingUse::refusal(const Step& step) {
  // A node may be over its capacity while an allocation waits for those that it has preempted. A plan that
  // does not add to that is accepted.
  const auto most = model::larger(occupied(), model::capacity(node_));
  // The room of allocations that a plan in flight preempts is given away already, also if this plan names it
  // again.
  std::vector<AllocId> victims;
  for (const auto* placement : step.placements)
    for (const auto& id : placement->preempted)
      if (const auto it = members_.find(id); it != members_.end() && it->second.occupant.slot.evicted.empty())
        victims.push_back(id);
  add(step);
  for (const auto& id : victims) members_.erase(id);
  for (const auto* placement : step.placements) {
    if (step.gone.contains(placement->id)) continue;  // updated in place: it keeps what it has
    if (auto why = collision(members_.at(placement->id)); !why.empty()) return why;
  }
  const auto dimension = model::over(occupied(), most);
  return dimension.empty() ? "" : std::string(dimension) + " is held by a stopping allocation";
}

model::Amount StoppingUse::occupied() const {
  std::vector<model::Occupant> occupants;
  for (const auto& [id, member] : members_) occupants.push_back(member.occupant);
  return model::occupied(occupants);
}

std::string StoppingUse::collision(const Member& placed) const {
  for (const auto& [id, other] : members_) {
    if (!other.occupant.stopping || other.occupant.slot == placed.occupant.slot) continue;
    const auto held = model::contested(*placed.alloc, *other.alloc);
    // The next writer of a volume within a job replaces the last one, whatever its name, and waits for it.
    const bool next_writer = other.alloc->job_key() == placed.alloc->job_key() &&
                             held == model::contested_volume(*placed.alloc, *other.alloc);
    if (!held.empty() && !next_writer) return held + " is held by stopping allocation " + id.text;
  }
  return {};
}

}  // namespace core::leader
