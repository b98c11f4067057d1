// SPDX-License-Identifier: MPL-2.0
#include "core/sched/feasible/volume_homes.h"

#include <algorithm>

#include "core/model/volume/dynamic_host_volume.h"
#include "core/sched/feasible/feasible.h"

namespace core::sched {
namespace {

// Volumes that exist bind a group to their nodes. The others may be created next.
model::Job without_missing_volumes(model::Job job, const Fleet& fleet, const std::string& name) {
  for (auto& group : job.groups)
    std::erase_if(group.volumes, [&](const auto& labelled) {
      const auto& source = labelled.second.source;
      return source == name || std::ranges::none_of(fleet.hosts(), [&](const Host& host) {
               return host.node->host_volumes.contains(source);
             });
    });
  return job;
}

}  // namespace

std::set<NodeId> nodes_unfit_for_users(const model::StateView& view, const std::string& ns,
                                       const std::string& name) {
  std::set<NodeId> out;
  std::optional<Fleet> fleet;
  view.each_job([&](const model::JobPtr& job) {
    if (job->ns != ns || job->stop || !job->parent_id.empty()) return;
    for (const auto& group : job->groups) {
      if (!model::asks_for_volume(group, name)) continue;
      if (!fleet) fleet.emplace(view);
      const auto rest = without_missing_volumes(*job, *fleet, name);
      Feasibility feasibility(*fleet, rest, *rest.group(group.name));
      for (HostIndex host = 0; host < fleet->hosts().size(); ++host)
        if (const auto& node = *fleet->hosts()[host].node;
            !in_reach(rest, node) || feasibility.refusal(host) != nullptr)
          out.insert(node.id);
    }
  });
  return out;
}

}  // namespace core::sched
