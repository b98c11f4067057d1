// SPDX-License-Identifier: MPL-2.0
#include "core/leader/volume_use.h"

#include <algorithm>

#include "core/model/volume/made_volume.h"

namespace core::leader {
namespace {

std::vector<model::Volume> host_wishes(const model::TaskGroup* group, std::string_view alloc_name) {
  std::vector<model::Volume> out;
  if (group == nullptr) return out;
  for (const auto& [name, wish] : group->volumes) {
    if (!model::asks_for_host(wish)) continue;
    out.push_back(wish);
    out.back().source = model::volume_source_of(wish, alloc_name);
  }
  return out;
}

}  // namespace

std::vector<model::Volume> VolumeUse::wishes(const model::StateView& view, const model::Plan& plan,
                                             const model::Placement& placement) {
  const auto job = view.job(plan.job);
  if (job && job->version != model::version_of(plan, placement)) return {};
  return host_wishes(job ? job->group(plan.groups.at(placement.group).name) : nullptr, placement.name);
}

void VolumeUse::add(const model::Allocation& alloc) {
  add(host_wishes(alloc.job ? alloc.job->group(alloc.task_group) : nullptr, alloc.name));
}

void VolumeUse::add(const std::vector<model::Volume>& wishes) {
  used_.insert(used_.end(), wishes.begin(), wishes.end());
}

std::string VolumeUse::refusal(const std::string& ns, const std::vector<model::Volume>& wishes) const {
  for (const auto& wish : wishes) {
    const auto offered = node_.host_volumes.find(wish.source);
    if (offered == node_.host_volumes.end()) return "host volume " + wish.source + " is gone";
    if (!offered->second.id.empty()) {
      const auto volume = model::find_made_volume(view_, ns, offered->second.id);
      if (!volume) return "host volume " + wish.source + " is gone";
      if (auto why = model::refusal(*volume, wish); !why.empty()) return why;
    }
    if (std::any_of(used_.begin(), used_.end(), [&](const auto& other) {
          return other.source == wish.source && model::exclude_each_other(wish, other);
        }))
      return "host volume " + wish.source + " has a writer already";
  }
  return {};
}

}  // namespace core::leader
