// SPDX-License-Identifier: MPL-2.0
#include "core/client/disks/local_data.h"

#include <algorithm>

#include "core/client/client.h"
#include "core/model/alloc/hand_over.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::client {
namespace {

WallTime end_of_last_run(const LocalAlloc& one) {
  WallTime end;
  for (const auto& [name, state] : one.tasks)
    if (state.started_at.at.set()) end = std::max(end, state.finished_at.at);
  return end;
}

const LocalAlloc* local_alloc(const std::vector<LocalAlloc>& here, const AllocId& id) {
  const auto found = std::ranges::find_if(here, [&](const LocalAlloc& one) { return one.alloc->id == id; });
  return found == here.end() ? nullptr : &*found;
}

// The allocations on this node from which `last` has inherited, or would have. The nearest comes first.
std::vector<const LocalAlloc*> local_ancestors(const LocalAlloc& last, const std::vector<LocalAlloc>& here) {
  std::vector<const LocalAlloc*> out;
  for (const auto* at = &last; has_sticky_disk(*at->alloc) && out.size() < here.size();) {
    at = local_alloc(here, *at->alloc->previous_allocation);
    if (at == nullptr) break;
    out.push_back(at);
  }
  return out;
}

}  // namespace

bool has_sticky_disk(const model::Allocation& alloc) {
  const auto* group = group_of(alloc);
  return group != nullptr && group->ephemeral_disk &&
         (group->ephemeral_disk->sticky || group->ephemeral_disk->migrate);
}

bool is_stray(const model::Allocation& alloc) {
  return alloc.server_terminal() && alloc.alloc_modify_index == Index{};
}

bool is_stray_with_data(const model::Allocation& alloc) {
  return is_stray(alloc) && alloc.next_allocation->empty() && has_sticky_disk(alloc);
}

bool predecessor_has_data(const Client& client, const model::Allocation& alloc) {
  const auto* at = client.alloc(*alloc.previous_allocation);
  if (model::disk_migrates(alloc))
    for (auto left = client.allocs().size(); at != nullptr && at->inherits() && left > 0; --left)
      at = client.alloc(*at->alloc()->previous_allocation);
  return at != nullptr;
}

bool falls_back_on_predecessor(const Client& client, const model::Allocation& alloc, const Status& copied) {
  return !copied.ok() && copied.error().code == Errc::not_found &&
         client.alloc(*alloc.previous_allocation) != nullptr;
}

Status check_host_volumes(const model::Allocation& alloc, const model::Node& node) {
  const auto* group = group_of(alloc);
  if (group == nullptr) return ok_status();
  for (const auto& [label, request] : group->volumes)
    if (const auto name = model::volume_source_of(request, alloc.name);
        model::asks_for_host(request) && !node.host_volumes.contains(name))
      return Error{Errc::not_found, "Host volume " + quoted(name) + " is not ready on this node yet"};
  return ok_status();
}

bool lacks_host_volumes(const Client& client, const model::Allocation& alloc, const model::Node& node) {
  const auto* runner = client.alloc(alloc.id);
  if (runner == nullptr || check_host_volumes(alloc, node).ok()) return false;
  bool started = false;
  runner->each_task([&](const std::string&, const model::TaskState& state) {
    started = started || state.started_at.at.set();
  });
  return !started;
}

// A successor is no stray yet if this node has not heard of the restore. An ancestor has newer data if it ran
// again, after the restore of an even older snapshot, or if `source` was stopped before it had inherited.
std::optional<std::vector<AllocId>> holders_of_data(const model::Allocation& source,
                                                    const std::vector<LocalAlloc>& here) {
  const auto* own = local_alloc(here, source.id);
  if (own == nullptr) return std::vector{source.id};
  // If `source` never ran, an older stray may have taken the data that was meant for it.
  const auto* giver = end_of_last_run(*own).set() ? nullptr : local_alloc(here, *source.previous_allocation);
  std::vector<const LocalAlloc*> holders;
  for (const auto& one : here) {
    const auto& other = *one.alloc;
    if (other.name != source.name || &one == own) continue;
    const auto ancestors = local_ancestors(one, here);
    if (other.create_index > source.create_index
            ? is_stray_with_data(other) || std::ranges::count(ancestors, own) > 0
            : is_stray_with_data(other) && std::ranges::count(ancestors, giver) > 0)
      holders.push_back(&one);
  }
  std::ranges::sort(holders, std::greater{}, [](const LocalAlloc* one) { return one->alloc->create_index; });
  for (const auto* ancestor : local_ancestors(*own, here))
    if (end_of_last_run(*ancestor) > end_of_last_run(*own)) holders.push_back(ancestor);
  holders.push_back(own);
  std::vector<AllocId> out;
  for (const auto* one : holders) {
    if (!one->done) return std::nullopt;
    out.push_back(one->alloc->id);
  }
  return out;
}

}  // namespace core::client
