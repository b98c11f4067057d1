// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/split_volumes.h"

#include <algorithm>
#include <format>

#include "core/base/limits/lost_machines.h"
#include "core/base/text/join.h"
#include "core/features/volumes/model/backups.h"
#include "core/model/stored_record.h"
#include "core/model/volume/volume_history.h"

namespace core::health {
namespace {

using GroupVolumes = std::vector<const model::DynamicHostVolume*>;

GroupVolumes volumes_within_reach(const model::StateView& view, const model::Job& job,
                                  const model::TaskGroup& group) {
  GroupVolumes out;
  if (group.volumes.size() < 2) return out;
  view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    if (const auto node = view.node(volume.node);
        volume.ns == job.ns && node && !node->away() && has_data_in(view, job, group, volume))
      out.push_back(&volume);
  });
  return out;
}

std::string split_among(const GroupVolumes& all, const model::Job& job, const model::TaskGroup& group,
                        const model::DynamicHostVolume& volume, const model::Node& node) {
  std::vector<std::string> names, commands;
  const auto instance = model::name_index(volume.name);
  for (const auto* other : all) {
    if (other->name == volume.name || other->node == node.id || node.host_volumes.contains(other->name) ||
        (instance && model::name_index(other->name).value_or(*instance) != *instance) ||
        names.size() == limits::kLostVolumesNamedMax)
      continue;
    names.push_back(other->name);
    commands.push_back(model::volume_command("move", other->ns, other->id) + " " + node.id.text.substr(0, 8));
  }
  if (names.empty()) return {};
  return std::format("group {} of job {} runs only once node {} has {} beside {}: {}", group.name,
                     job.id.text, node.name, join(names, ", "), volume.name, join(commands, "; "));
}

}  // namespace

bool has_data_in(const model::StateView& view, const model::Job& job, const model::TaskGroup& group,
                 const model::DynamicHostVolume& volume) {
  if (job.everywhere(group) || !model::asks_for_volume(group, volume.name) ||
      std::cmp_greater_equal(model::name_index(volume.name).value_or(0), group.count.value_or(1)))
    return false;
  const auto history = model::volume_history(view, job, volume.name);
  return history.volumes.empty() ? volume.created_by == job.id : history.has(volume.id);
}

std::string split_text(const model::StateView& view, const model::Job& job, const model::TaskGroup& group,
                       const model::DynamicHostVolume& volume, const model::Node& node) {
  return split_among(volumes_within_reach(view, job, group), job, group, volume, node);
}

std::string split_volumes_remedy(const model::StateView& view, const model::Job& job,
                                 const std::vector<const model::TaskGroup*>& groups) {
  for (const auto* group : groups) {
    auto all = volumes_within_reach(view, job, *group);
    std::ranges::stable_sort(all, std::ranges::greater(), &model::DynamicHostVolume::modify_time);
    for (std::size_t i = 0; i < std::min(all.size(), limits::kLostVolumesNamedMax); ++i)
      if (auto text = split_among(all, job, *group, *all[i], *view.node(all[i]->node)); !text.empty())
        return text;
  }
  return {};
}

}  // namespace core::health
