// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/instance_volumes.h"

#include <algorithm>

#include "core/base/limits/instance_volumes.h"
#include "core/base/text/ascii.h"
#include "core/model/job/properties.h"
#include "core/model/view.h"
#include "core/model/volume/own_volumes.h"

namespace core::model {
namespace {

bool stands_for_first_instance(const Job& job, const std::string& plain, const StateView& view) {
  const auto is_of_project = [&](const DynamicHostVolume& volume) {
    const auto creator = view.job({job.ns, volume.created_by});
    return is_indexed_name_of(plain, volume.name, volume.created_by.text) &&
           (!creator || properties_of(*creator).has_instance_volumes);
  };
  if (plain.find('_') == std::string::npos ||
      std::ranges::none_of(volumes_named(view, job.ns, plain + "[0]"), is_of_project))
    return false;
  bool exists = !volumes_named(view, job.ns, plain).empty();
  view.each_node([&](const NodePtr& node) { exists = exists || node->host_volumes.contains(plain); });
  for (const auto& group : job.groups)
    for (const auto& [label, request] : group.volumes)
      exists = exists || (request.source == plain && request.create && !request.per_alloc);
  return !exists;
}

}  // namespace

// Services that share a volume by `volumes_from` ask for that of the first instance.
bool is_instance_request(const Job& job, const TaskGroup& group, const Volume& request) {
  return properties_of(job).has_instance_volumes && !job.everywhere(group) && asks_for_host(request) &&
         request.create && !request.sticky.value_or(false) &&
         (request.per_alloc || request.source.ends_with("[0]"));
}

bool is_indexed_name_of(const std::string& plain, const std::string& name, const std::string& created_by) {
  return name == plain + "[0]" && !created_by.empty() && plain.starts_with(created_by + "_");
}

void resolve_plain_volume_names(Job& job, const StateView& view) {
  for (auto& group : job.groups)
    for (auto& [label, request] : group.volumes)
      if (asks_for_host(request) && !request.per_alloc && !request.create &&
          stands_for_first_instance(job, request.source, view))
        request.source += "[0]";
}

bool may_be_unwritten(const DynamicHostVolume& volume) {
  return volume.is_mkdir() && !volume.created_by.empty() && volume.generation.id.empty() && !volume.filled &&
         !volume.pinned && !volume.backup && !volume.standby && !volume.snapshots;
}

bool put_unwritten(Index epoch, const std::set<std::string>& ids, Node& node) {
  std::string text = ids.empty() ? "" : to_string(epoch);
  for (std::size_t count = 0; const auto& id : ids)
    if (++count <= limits::kUnwrittenVolumesMax) text += " " + id;
  if (node.attributes.find(kUnwrittenAttribute).value_or("") == text) return false;
  auto attributes = node.attributes.to_map();
  attributes[kUnwrittenAttribute] = text;
  if (text.empty()) attributes.erase(kUnwrittenAttribute);
  node.attributes = StringMap(attributes);
  return true;
}

bool is_reported_unwritten(const Node& node, Index epoch, const std::string& id) {
  const auto words = ascii::split(node.attributes.find(kUnwrittenAttribute).value_or(""), ' ');
  return !words.empty() && words.front() == to_string(epoch) && std::ranges::count(words, id) > 0;
}

Record to_record(const GivenUpVolume& volume) {
  auto key = GivenUpVolume::kPlace.key(volume.id);
  return {key.kind, std::move(key.name), {to_compact_json(volume)}, {}, {}};
}

}  // namespace core::model
