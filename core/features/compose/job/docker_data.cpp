// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/docker_data.h"

#include <algorithm>

#include "core/base/text/integer.h"
#include "core/model/volume/own_volumes.h"

namespace core::compose {
namespace {

std::vector<std::string> instance_names(const model::Job& job, const model::TaskGroup& group) {
  std::vector<std::string> out;
  for (std::int64_t i = 0; i < group.count.value_or(1); ++i)
    out.push_back(job.id.text + "." + group.name + "[" + std::to_string(i) + "]");
  return out;
}

std::string compose_label(const DockerContainer& container, const std::string& key) {
  const auto found = container.labels.find("com.docker.compose." + key);
  return found == container.labels.end() ? "" : found->second;
}

// The anonymous Docker volume that an instance of the service mounts at `destination`; empty if there is
// none. Docker names such a volume with 64 hexadecimal digits. Container numbers may have gaps.
std::string anonymous_source(const DockerData& docker, const std::string& service, std::size_t instance,
                             const std::string& destination) {
  std::map<std::int64_t, const DockerContainer*> numbered;
  for (const auto& one : docker.containers)
    if (compose_label(one, "service") == service && compose_label(one, "oneoff") != "True")
      numbered.emplace(parse_integer<std::int64_t>(compose_label(one, "container-number")).value_or(0), &one);
  if (instance >= numbered.size()) return "";
  for (const auto& mount : std::next(numbered.begin(), static_cast<std::ptrdiff_t>(instance))->second->mounts)
    if ((mount.destination == destination || mount.destination == destination + "/") &&
        mount.volume.size() == 64 && mount.volume.find_first_not_of("0123456789abcdef") == std::string::npos)
      return mount.volume;
  return "";
}

// Chooses the node to which an instance's volumes are imported. Instances that share no volume are spread
// over the suitable nodes, since a published port, for example, may force them apart.
NodeId node_for_import(const Translation& next, const model::TaskGroup& group, std::size_t instance,
                       const std::map<std::string, NodeId>& existing) {
  const auto name = instance_names(next.job, group)[instance];
  const auto own = model::own_volumes(next.job, group, name);
  const bool shares =
      std::ranges::any_of(own.volumes, [](const auto& one) { return !one.second->per_alloc; });
  const auto listed = next.nodes.find(group.name);
  auto suitable = listed == next.nodes.end() ? std::vector<NodeId>() : listed->second;
  for (const auto* other : own.groups) {
    for (const auto& bound : shares ? instance_names(next.job, *other) : std::vector{name})
      for (const auto& [label, request] : other->volumes)
        if (const auto there = existing.find(model::volume_source_of(request, bound));
            there != existing.end())
          return there->second;
    if (const auto theirs = next.nodes.find(other->name); theirs != next.nodes.end())
      std::erase_if(suitable,
                    [&](const NodeId& node) { return std::ranges::count(theirs->second, node) == 0; });
  }
  std::sort(suitable.begin(), suitable.end());
  return suitable.empty() ? NodeId() : suitable[shares ? 0 : instance % suitable.size()];
}

}  // namespace

std::set<std::string> created_volumes(const model::Job& job) {
  std::set<std::string> out;
  for (const auto& group : job.groups)
    for (const auto& instance : instance_names(job, group))
      for (const auto& [label, request] : group.volumes)
        if (request.create && !request.create->pinned) out.insert(model::volume_source_of(request, instance));
  return out;
}

std::vector<DockerImport> docker_imports(const Translation& next,
                                         const std::map<std::string, NodeId>& existing,
                                         const DockerData& docker) {
  std::vector<DockerImport> out;
  for (const auto& group : next.job.groups) {
    const auto instances = instance_names(next.job, group);
    for (std::size_t i = 0; i < instances.size(); ++i)
      for (const auto& task : group.tasks)
        for (const auto& mount : task.volume_mounts) {
          const auto request = group.volumes.find(mount.volume);
          if (request == group.volumes.end() || !request->second.create) continue;
          const auto name = model::volume_source_of(request->second, instances[i]);
          if (existing.contains(name) || std::ranges::count(out, name, &DockerImport::volume) > 0) continue;
          auto source = docker.volumes.contains(name)
                            ? name
                            : anonymous_source(docker, task.name, i, mount.destination);
          if (!source.empty())
            out.push_back({name, std::move(source), node_for_import(next, group, i, existing)});
        }
  }
  return out;
}

std::vector<std::string> lost_hostnames(const model::Job& next, const std::vector<DockerImport>& imports,
                                        const DockerData& docker) {
  const auto is_imported = [&](const DockerContainer::Mount& mount) {
    return mount.writable && std::ranges::count(imports, mount.volume, &DockerImport::source) > 0;
  };
  std::vector<std::string> out;
  for (const auto& one : docker.containers) {
    const auto* group = next.group(compose_label(one, "service"));
    if (group != nullptr && !group->networks.empty() && !group->networks[0].is_host() &&
        group->networks[0].hostname != one.hostname && compose_label(one, "oneoff") != "True" &&
        std::ranges::any_of(one.mounts, is_imported))
      out.push_back(group->name + ": " + one.hostname);
  }
  std::ranges::sort(out);
  return out;
}

}  // namespace core::compose
