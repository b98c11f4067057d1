// SPDX-License-Identifier: MPL-2.0
#include "core/leader/drain/drain_rest.h"

#include <algorithm>
#include <set>

#include "core/base/feature.h"
#include "core/leader/feature_table.h"
#include "core/model/alloc/hand_over.h"
#include "core/model/volume/csi_rules.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::leader {
namespace {

constexpr std::size_t kLeftoversNamed = 10;

const model::TaskGroup* placed_group(const model::Allocation& alloc) {
  return alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
}

bool is_of_system_job(const model::Allocation& alloc) {
  return alloc.job && !alloc.job->ends() && alloc.job->everywhere(alloc.task_group);
}

bool outlasts_drain(const model::Allocation& alloc, const model::StateView& view) {
  return any_hook(&Feature::leader, &FeatureTable::outlasts_drain, view, alloc) &&
         !any_hook(&Feature::leader, &FeatureTable::is_leaving, view, alloc.node_id);
}

std::set<std::string> plugins_in(const model::Allocation& alloc) {
  std::set<std::string> out;
  if (const auto* group = placed_group(alloc))
    for (const auto& task : group->tasks)
      if (const auto plugin = model::csi_plugin_of(task); plugin.ok() && *plugin) out.insert((*plugin)->id);
  return out;
}

// The plugins that the volumes on a node need: until they are unmounted, or because their users stay.
struct PluginNeeds {
  std::set<std::string> for_now, for_good;
};

// An allocation needs the plugin from its placement on, before it has a claim.
void add_needs(const model::Allocation& alloc, const model::StateView& view, std::set<std::string>& needs) {
  const auto* group = placed_group(alloc);
  if (group == nullptr || !plugins_in(alloc).empty()) return;
  for (const auto& [label, request] : group->volumes) {
    if (model::asks_for_host(request)) continue;
    if (const auto volume =
            model::find_csi_volume(view, alloc.ns, model::volume_source_of(request, alloc.name)))
      needs.insert(volume->plugin_id);
  }
}

void add_claims(const NodeId& node, const model::StateView& view, const std::set<AllocId>& staying,
                bool out_of_time, PluginNeeds& needs, DrainRest& rest) {
  model::each_csi_volume(view, [&](const model::CsiVolume& volume, const model::RecordPtr&) {
    for (const auto& [alloc, claim] : volume.claims) {
      if (claim.node != node || claim.state == model::CsiClaimState::failed || staying.contains(alloc))
        continue;
      const bool unmounted = claim.state == model::CsiClaimState::node_detached;
      (unmounted ? rest.attached : rest.mounted).push_back(alloc);
      const auto user = view.alloc(alloc);
      if (user && plugins_in(*user).contains(volume.plugin_id)) continue;  // it would wait for itself
      if (!unmounted || !out_of_time) needs.for_now.insert(volume.plugin_id);
    }
  });
}

}  // namespace

DrainRest drain_rest(const model::Node& node, const model::StateView& view, bool out_of_time) {
  DrainRest rest;
  PluginNeeds needs;
  std::vector<model::AllocPtr> leaving;
  std::set<AllocId> staying;
  const auto matters = [](const model::AllocBrief& one) {
    return !one.client_terminal() || one.may_keep_data;
  };
  for (auto& alloc : view.pick_on(node.id, matters)) {
    if (alloc->client_terminal() || (alloc->server_terminal() && node.away())) {
      if (!alloc->client_terminal()) rest.unconfirmed.push_back(alloc->id);
      const auto data = model::hand_over_of(*alloc, view);
      if (data == model::HandOver::copying) rest.copying.push_back(alloc);
      if (data == model::HandOver::unplaced) rest.unplaced.push_back(alloc);
    } else if (is_of_system_job(*alloc) && (node.drain->ignore_system_jobs || outlasts_drain(*alloc, view))) {
      staying.insert(alloc->id);
      add_needs(*alloc, view, needs.for_good);
    } else {
      add_needs(*alloc, view, needs.for_now);
      leaving.push_back(std::move(alloc));
    }
  }
  call_hooks(&Feature::leader, &FeatureTable::add_to_drain, view, node, leaving, rest);
  if (node.away())
    needs = {};  // it can unmount nothing
  else
    add_claims(node.id, view, staying, out_of_time, needs, rest);
  for (auto& alloc : leaving) {
    const auto plugins = plugins_in(*alloc);
    const auto serves = [&](const std::set<std::string>& needed) {
      return std::ranges::any_of(plugins, [&](const std::string& id) { return needed.contains(id); });
    };
    if (serves(needs.for_good)) continue;
    auto& list = serves(needs.for_now) ? rest.plugins : is_of_system_job(*alloc) ? rest.system : rest.work;
    list.push_back(std::move(alloc));
  }
  return rest;
}

// Whoever may read the node reads this text, so it has ids and no names of jobs or volumes.
std::string DrainRest::left_behind() const {
  std::vector<std::string> items;
  for (const auto& volume : not_moved) items.push_back("host volume " + volume + ", whose move has failed");
  for (const auto& volume : moving) items.push_back("host volume " + volume + ", which is still being moved");
  for (const auto& alloc : unplaced)
    items.push_back("the data of allocation " + alloc->id.text + ", which has no replacement yet");
  for (const auto& alloc : copying)
    items.push_back("the data of allocation " + alloc->id.text + ", whose replacement has not started yet");
  for (const auto& alloc : attached)
    items.push_back("a volume of allocation " + alloc.text + ", which is still attached");
  for (const auto& alloc : unconfirmed) items.push_back("allocation " + alloc.text + ", which may still run");
  std::string out;
  for (std::size_t i = 0; i < std::min(items.size(), kLeftoversNamed); ++i)
    out += (i == 0 ? "" : "; ") + items[i];
  if (items.size() > kLeftoversNamed)
    out += "; and " + std::to_string(items.size() - kLeftoversNamed) + " more";
  return out;
}

}  // namespace core::leader
