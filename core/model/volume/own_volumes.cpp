// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/own_volumes.h"

#include <algorithm>

#include "core/model/stored_record.h"

namespace core::model {
namespace {

bool is_shareable(const Volume& request) { return asks_for_host(request) && !request.per_alloc; }

// The volumes of the group that any group of the job creates.
void add_shared_volumes(const Job& job, const TaskGroup& group, OwnVolumes& out) {
  for (const auto& [label, request] : group.volumes)
    for (const auto& other : job.groups)
      for (const auto& [name, theirs] : other.volumes)
        if (theirs.create && is_shareable(request) && is_shareable(theirs) && theirs.source == request.source)
          out.volumes.emplace(theirs.source, &theirs);
}

}  // namespace

OwnVolumes own_volumes(const Job& job, const TaskGroup& group, std::string_view alloc_name) {
  OwnVolumes out{.volumes = {}, .groups = {&group}, .on_each_node = job.everywhere(group)};
  add_shared_volumes(job, group, out);
  for (bool grown = !out.volumes.empty() && !out.on_each_node; std::exchange(grown, false);)
    for (const auto& other : job.groups) {
      const bool shares = std::ranges::any_of(other.volumes, [&](const auto& one) {
        return is_shareable(one.second) && out.volumes.contains(one.second.source);
      });
      if (!shares || job.everywhere(other) || std::ranges::count(out.groups, &other) > 0) continue;
      out.groups.push_back(&other);
      add_shared_volumes(job, other, out);
      grown = true;
    }
  for (const auto& [label, request] : group.volumes)
    if (request.create && request.per_alloc)
      out.volumes.emplace(volume_source_of(request, alloc_name), &request);
  return out;
}

std::vector<DynamicHostVolume> volumes_named(const StateView& view, std::string_view ns,
                                             std::string_view name) {
  std::vector<DynamicHostVolume> out;
  view.each_record(RecordKind::host_volume, [&](const RecordPtr& record) {
    if (const auto* stored = contents_of<DynamicHostVolume>(*record);
        stored != nullptr && stored->name != name)
      return;
    auto volume = volume_or_failed<DynamicHostVolume>(*record);
    if (volume.ns == ns && volume.name == name && stands_for_creation(volume))
      out.push_back(std::move(volume));
  });
  return out;
}

}  // namespace core::model
