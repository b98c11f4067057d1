// SPDX-License-Identifier: MPL-2.0
#include "core/leader/volume_use.h"

#include <algorithm>

#include "core/model/volume/own_volumes.h"

namespace core::leader {
namespace {

std::vector<model::Volume> host_volume_requests(const model::TaskGroup* group, std::string_view alloc_name) {
  std::vector<model::Volume> out;
  if (group == nullptr) return out;
  for (const auto& [name, request] : group->volumes) {
    if (!model::asks_for_host(request)) continue;
    out.push_back(request);
    out.back().source = model::volume_source_of(request, alloc_name);
  }
  return out;
}

}  // namespace

std::vector<model::Volume> VolumeUse::requests(const model::StateView& view, const model::Plan& plan,
                                               const model::Placement& placement) {
  const auto job = view.job(plan.job);
  if (job && job->version != model::version_of(plan, placement)) return {};
  const auto* group = job ? job->group(plan.groups.at(placement.group).name) : nullptr;
  auto out = host_volume_requests(group, placement.name);
  if (out.empty()) return out;
  // Another group may have the `create` block.
  const auto own = model::own_volumes(*job, *group, placement.name);
  for (auto& request : out)
    if (const auto at = own.volumes.find(request.source); at != own.volumes.end())
      request.create = at->second->create;
  return out;
}

void VolumeUse::add(const model::Allocation& alloc) {
  add(host_volume_requests(alloc.job ? alloc.job->group(alloc.task_group) : nullptr, alloc.name));
}

void VolumeUse::add(const std::vector<model::Volume>& requests) {
  used_.insert(used_.end(), requests.begin(), requests.end());
}

std::string VolumeUse::refusal(const std::string& ns, const std::vector<model::Volume>& requests) const {
  for (const auto& request : requests) {
    const auto offered = node_.host_volumes.find(request.source);
    const bool missing = offered == node_.host_volumes.end();
    if (missing && !request.create) return "host volume " + request.source + " is gone";
    if (!missing && !offered->second.id.empty()) {
      const auto volume = model::find_dynamic_host_volume(view_, ns, offered->second.id);
      if (!volume || volume->node != node_.id) return "host volume " + request.source + " is gone";
      if (auto why = model::refusal(*volume, request); !why.empty()) return why;
    }
    if (std::any_of(used_.begin(), used_.end(), [&](const auto& other) {
          return other.source == request.source && model::exclude_each_other(request, other);
        }))
      return "host volume " + request.source + " has a writer already";
  }
  return {};
}

}  // namespace core::leader
