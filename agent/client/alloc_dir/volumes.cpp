// SPDX-License-Identifier: MPL-2.0
#include "agent/client/alloc_dir/volumes.h"
#include "core/model/volume/seeding.h"

namespace agent::client {

using core::Errc;
using core::Error;
using core::Result;

namespace {

using HostVolumes = std::map<std::string, core::model::HostVolume>;

// Tasks can change what is below a writable volume. So trust in a path ends at the first of its parents that
// resolves to such a volume or into one.
paths::Place place_of_volume(const std::string& path, const HostVolumes& all) {
  std::vector<paths::Descriptor> writable;
  for (const auto& [name, volume] : all)
    if (auto root = paths::open_root(volume.path); root.ok() && !volume.read_only && volume.path != "/")
      writable.push_back(std::move(*root));
  for (auto end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1)) {
    const auto parent = paths::open_root(path.substr(0, end));
    if (!parent.ok()) break;
    for (const auto& volume : writable)
      if (paths::is_inside(parent->number(), volume.number()))
        return paths::place_below(path.substr(0, end), path);
  }
  return {path, ""};
}

// A job that may only read a volume gets no later mounts: the kernel would pass them on writable.
std::string propagation_of(const core::model::VolumeMount& mount, const core::model::Volume& request) {
  return request.read_only ? "private" : mount.propagation_mode.text();
}

// Tasks can change the directory and its parents in the volume, so trust ends before them.
core::Status finish_mount(const core::model::Task& task, const core::model::VolumeMount& mount,
                          TaskVolume& volume) {
  volume.populate = mount.populate && !volume.read_only;
  if (mount.subpath.empty()) return core::ok_status();
  TRY(const auto root, paths::find(volume.place(), paths::Links::follow));
  auto found = paths::find(root.number(), mount.subpath);
  // Seeding creates it, and it may be a file.
  const bool seeded = std::ranges::any_of(task.attachments,
                                          [&](const auto& use) { return seeded_mount(task, use) == &mount; });
  if (!found.ok() && found.error().code == Errc::not_found && !volume.read_only && !seeded)
    found = paths::make_directory(root.number(), mount.subpath, {.mode = 0755, .uid = {}, .gid = {}});
  if (!found.ok() && !seeded)
    return core::within("subpath " + core::quoted(mount.subpath) + " of volume " + core::quoted(mount.volume),
                        found.error());
  if (volume.trusted.empty()) volume.trusted = volume.from;
  volume.from += "/" + mount.subpath;
  return core::ok_status();
}

}  // namespace

paths::Place place_of_host_volume(const std::string& path, const core::model::Node& node) {
  return place_of_volume(path, node.host_volumes);
}

Result<std::map<std::string, core::model::HostVolume>> host_volumes(
    const std::vector<config::HostVolume>& configured) {
  HostVolumes given, out;
  for (const auto& volume : configured) {
    if (!volume.path.starts_with('/'))
      return core::invalid("host volume " + core::quoted(volume.name) + ": " + core::quoted(volume.path) +
                           " is not an absolute path");
    given[volume.name] = {volume.name, volume.path, volume.read_only};
  }
  for (const auto& [name, volume] : given) {
    const auto place = place_of_volume(volume.path, given);
    auto real = paths::exact_path(place, paths::Links::follow);
    // A task must not be able to keep the agent from starting: only tasks that mount the volume fail.
    if (!real.ok() && real.error().code == Errc::invalid && !place.path.empty()) real = volume.path;
    if (!real.ok()) return core::within("host volume " + core::quoted(name), real.error());
    out[name] = {name, *real, volume.read_only};
  }
  return out;
}

Result<std::vector<TaskVolume>> volumes_of(const core::model::Allocation& alloc,
                                           const core::model::Task& task, const core::client::TaskEnv& env,
                                           const core::model::Node& node, const MountedVolumes& mounted) {
  const auto& group = *alloc.job->group(alloc.task_group);
  std::vector<TaskVolume> out;
  for (const auto& mount : task.volume_mounts) {
    const auto asked = group.volumes.find(mount.volume);
    if (asked == group.volumes.end())
      return Error{Errc::not_found, "the group has no volume " + core::quoted(mount.volume)};
    if (asked->second.type == core::model::VolumeType::csi) {
      const auto brought = mounted.find(mount.volume);
      if (brought == mounted.end())
        return Error{Errc::not_found,
                     "volume " + core::quoted(mount.volume) + " is not mounted on this node"};
      out.push_back({.from = brought->second.path,
                     .to = env.replace(mount.destination),
                     .read_only = mount.read_only || asked->second.read_only || brought->second.read_only,
                     .propagation = propagation_of(mount, asked->second),
                     .trusted = brought->second.trusted});
      TRY(finish_mount(task, mount, out.back()));
      continue;
    }
    const auto source = core::model::volume_source_of(asked->second, alloc.name);
    const auto offered = node.host_volumes.find(source);
    if (offered == node.host_volumes.end())
      return Error{Errc::not_found, "this node has no host volume " + core::quoted(source)};
    const auto place = place_of_volume(offered->second.path, node.host_volumes);
    if (const auto found = paths::find(place); !found.ok() && found.error().code == Errc::not_found)
      return Error{Errc::not_found,
                   "host volume " + core::quoted(source) + ": " + offered->second.path + " does not exist"};
    out.push_back({.from = offered->second.path,
                   .to = env.replace(mount.destination),
                   .read_only = mount.read_only || asked->second.read_only || offered->second.read_only,
                   .propagation = propagation_of(mount, asked->second),
                   .trusted = place.root});
    TRY(finish_mount(task, mount, out.back()));
  }
  return out;
}

std::map<std::string, paths::Place> seedable_volumes(const core::model::Allocation& alloc,
                                                     const core::model::Node& node) {
  std::map<std::string, paths::Place> out;
  for (const auto& [label, request] : alloc.job->group(alloc.task_group)->volumes) {
    const auto offered = node.host_volumes.find(core::model::volume_source_of(request, alloc.name));
    if (request.create && !request.read_only && offered != node.host_volumes.end() &&
        !offered->second.id.empty() && !offered->second.read_only)
      out[label] = place_of_volume(offered->second.path, node.host_volumes);
  }
  return out;
}

}  // namespace agent::client
