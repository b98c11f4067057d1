// SPDX-License-Identifier: MPL-2.0
#include "core/model/cluster/predecessors.h"

#include "core/model/alloc/stopping/stop_time.h"
#include "core/model/cluster/stopping.h"
#include "core/model/view.h"
#include "core/model/volume/csi_rules.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {
namespace {

bool can_report(const NodeId& id, const StateView& view) {
  const auto node = view.node(id);
  return node && !node->away();
}

// A system job has the same names on all nodes, and its allocations do not move.
std::vector<AllocPtr> stopping_predecessors(const Allocation& alloc, const StateView& view) {
  const bool everywhere = alloc.job && alloc.job->everywhere(alloc.task_group);
  auto out = everywhere ? view.stopping_on(alloc.node_id) : view.stopping_named(alloc.job_key(), alloc.name);
  std::erase_if(out, [&](const AllocPtr& other) {
    return other->name != alloc.name || other->ns != alloc.ns || other->create_index > alloc.create_index;
  });
  const auto add = [&](const AllocId& id) {
    if (auto other = id.empty() ? nullptr : view.alloc(id); other && is_stopping(*other))
      out.push_back(std::move(other));
  };
  add(*alloc.previous_allocation);
  for (const auto& id : alloc.preempted_allocations) add(id);
  std::erase_if(out, [&](const AllocPtr& other) {
    // One with a lease is awaited until the scheduler marks it as lost, at the end of that lease.
    return !can_report(other->node_id, view) && !(view.node(other->node_id) && time_to_end_unheard(*other));
  });
  return out;
}

// A claim outlives its allocation and the contact to its node, so it is the claim that is awaited.
std::optional<Predecessor> other_writer(const Allocation& alloc, const StateView& view) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr) return std::nullopt;
  for (const auto& [label, request] : group->volumes) {
    if (asks_for_host(request) || !is_single_writer(request)) continue;
    const auto volume = find_csi_volume(view, alloc.ns, volume_source_of(request, alloc.name));
    if (!volume) continue;
    for (const auto& [id, claim] : volume->claims) {
      if (id == alloc.id || !claim.write || claim.state == CsiClaimState::failed) continue;
      auto text = "Waiting for allocation " + id.text + " to release volume " + volume->id;
      const bool silent = !can_report(claim.node, view) && claim.state != CsiClaimState::node_detached;
      if (silent)
        text += "; its node does not respond. If that is switched off, run: nomad volume detach " +
                volume->id + " " + claim.node.text;
      return Predecessor{id, std::move(text), silent};
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<Predecessor> awaited_predecessor(const Allocation& alloc, const StateView& view) {
  if (alloc.server_terminal() || alloc.client_status != ClientStatus::pending) return std::nullopt;
  const auto stopping = stopping_predecessors(alloc, view);
  const auto named = [&](const Allocation& other) {
    return Predecessor{other.id, waiting_text(other, contested_volume(alloc, other))};
  };
  for (const auto& other : stopping)
    if (other->node_id != alloc.node_id) return named(*other);
  if (auto writer = other_writer(alloc, view)) return writer;
  return stopping.empty() ? std::nullopt : std::optional(named(*stopping.front()));
}

std::string waiting_text(const Allocation& predecessor, const std::string& holds) {
  auto text = "Waiting for allocation " + predecessor.id.text;
  if (!predecessor.node_name.empty()) text += " on node " + predecessor.node_name;
  return text + " to stop" + (holds.empty() ? "" : "; it holds " + holds);
}

}  // namespace core::model
