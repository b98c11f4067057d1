// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/model/refused_connections.h"

#include <algorithm>
#include <set>

#include "core/base/limits/cluster_names.h"
#include "core/features/network/model/member.h"

namespace core::health {
namespace {

constexpr Duration kEndedRecently = 10min;

std::optional<model::ClusterPresence> presence_of(const model::Allocation& alloc) {
  if (model::cluster_network_of(alloc) == nullptr) return std::nullopt;
  const auto tasks = alloc.task_states.unpack();
  const auto* presence = model::presence_in(tasks);
  return presence == nullptr ? std::nullopt : std::optional(*presence);
}

}  // namespace

std::vector<Lead> refused_connections(const model::StateView& view, const model::Job& job, WallTime now) {
  std::vector<Lead> out;
  std::set<std::string> texts;
  const auto add = [&](std::string text, WallTime time) {
    if (texts.insert(text).second) out.push_back({LeadKind::connection, std::move(text), {time}});
  };
  // Addresses of allocations that ended before their node could report a refusal; only the receiver knows of
  // it.
  std::set<std::string> ended;
  for (const auto& alloc : view.allocs_of(key(job))) {
    if (alloc->client_terminal() && now - alloc->modify_time > kEndedRecently) continue;
    const auto presence = presence_of(*alloc);
    if (!presence) continue;
    for (const auto& refusal : presence->refusals)
      add("group " + alloc->task_group + ": " + refusal.text, refusal.time);
    if (alloc->client_terminal() && presence->refusals.empty() && !presence->address.empty() &&
        (alloc->client_status == model::ClientStatus::failed || job.ends()))
      ended.insert(presence->address);
  }
  const auto ask_receivers = [&](const model::NodePtr& node) {
    for (const auto& alloc : view.pick_on(node->id, model::holds_room))
      if (const auto presence = presence_of(*alloc))
        for (const auto& refusal : presence->refusals)
          if (ended.contains(refusal.from))
            add((alloc->ns == job.ns ? "group " + alloc->task_group + " of job " + alloc->job_id.text
                                     : presence->address + " in namespace " + alloc->ns) +
                    ": " + refusal.text,
                refusal.time);
  };
  if (!ended.empty()) view.each_node(ask_receivers);
  std::ranges::stable_sort(out, [](const Lead& a, const Lead& b) { return a.time.at > b.time.at; });
  out.resize(std::min(out.size(), limits::kRefusalsShownMax));
  return out;
}

}  // namespace core::health
