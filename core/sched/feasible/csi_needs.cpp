// SPDX-License-Identifier: MPL-2.0
#include "core/sched/feasible/csi_needs.h"

#include <algorithm>

#include "core/model/alloc/alloc.h"

namespace core::sched {
namespace {

bool within_reach(const model::CsiVolume& volume, const model::CsiPluginInfo& plugin) {
  if (volume.topologies.empty()) return true;
  if (!plugin.node || !plugin.node->accessible_topology) return false;
  const auto& there = plugin.node->accessible_topology->segments;
  return std::any_of(volume.topologies.begin(), volume.topologies.end(), [&](const auto& topology) {
    return std::all_of(topology.segments.begin(), topology.segments.end(), [&](const auto& segment) {
      const auto found = there.find(segment.first);
      return found != there.end() && found->second == segment.second;
    });
  });
}

}  // namespace

CsiNeeds::CsiNeeds(const model::StateView& view, const model::Job& job, const model::TaskGroup& group,
                   std::string_view instance)
    : view_(view), job_(model::key(job)) {
  const auto first = model::alloc_name(job.id, group.name, 0);
  for (const auto& [name, request] : group.volumes) {
    if (request.type != model::VolumeType::csi) continue;
    auto& need = needs_.emplace_back();
    need.id = model::volume_source_of(request, instance.empty() ? first : instance);
    need.volume = model::find_csi_volume(view, job.ns, need.id);
    need.claim.write = !request.read_only;
    need.claim.mode = {request.access_mode, request.attachment_mode};
  }
}

const std::string* CsiNeeds::refusal(const model::Node& node) {
  for (const auto& need : needs_)
    if (auto why = refusal(need, node); !why.empty()) return because(std::move(why));
  return nullptr;
}

std::string CsiNeeds::refusal(const Need& need, const model::Node& node) {
  if (!need.volume) return "missing CSI Volume " + need.id;
  const auto& plugin_id = need.volume->plugin_id;
  const auto plugin = node.csi_nodes->find(plugin_id);
  if (plugin == node.csi_nodes->end()) return "CSI plugin " + plugin_id + " is missing from client";
  if (!plugin->second.healthy) return "CSI plugin " + plugin_id + " is unhealthy on client";
  if (is_full(plugin->second, need, node))
    return "CSI plugin " + plugin_id + " has the maximum number of volumes on client";
  if (!within_reach(*need.volume, plugin->second)) return "did not meet topology requirement";
  auto claim = need.claim;
  claim.node = node.id;
  return model::csi_refusal(*need.volume, claim, [&](const AllocId& id) {
    const auto alloc = view_.alloc(id);
    return alloc && alloc->job_key() == job_;
  });
}

bool CsiNeeds::is_full(const model::CsiPluginInfo& plugin, const Need& need, const model::Node& node) {
  if (!plugin.node || plugin.node->max_volumes <= 0) return false;
  if (!mounted_) {
    mounted_.emplace();
    model::each_csi_volume(view_, [&](const model::CsiVolume& volume, const model::RecordPtr& record) {
      for (const auto& [alloc, claim] : volume.claims)
        if (claim.state != model::CsiClaimState::failed)
          (*mounted_)[{volume.plugin_id, claim.node}].insert(record->name);
    });
  }
  const auto there = mounted_->find({plugin.plugin_id, node.id});
  return there != mounted_->end() &&
         static_cast<std::int64_t>(there->second.size()) >= plugin.node->max_volumes &&
         !there->second.contains(model::csi_key(need.volume->ns, need.volume->id).name);
}

}  // namespace core::sched
