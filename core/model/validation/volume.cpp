// SPDX-License-Identifier: MPL-2.0
// Rules for the volumes of a group, and for their mounts in its tasks.
#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/model/job/containers.h"
#include "core/model/job/validation.h"
#include "core/model/volume/dynamic_host_volume.h"
#include "core/model/volume/seeding.h"

namespace core::model {
namespace {

template <class Words>
bool is_mode(const std::string& mode, const Words& words) {
  return std::find(words.begin(), words.end(), mode) != words.end();
}

void check_per_alloc(const TaskGroup& group, const Job& job, Faults& faults) {
  if (job.everywhere(group)) faults.add("volume cannot be per_alloc for system or sysbatch jobs");
  if (group.update && group.update->canary > 0)
    faults.add("volume cannot be per_alloc when canaries are in use");
}

void check_creation(const Volume& volume, const Job& job, Faults& faults) {
  auto made = volume_to_create(job, volume, volume.source + (volume.per_alloc ? "[0]" : ""));
  made.id = "00000000-0000-0000-0000-000000000000";  // these two are not the block's
  made.ns = "default";
  auto valid = made.backup ? validate(*made.backup, true) : ok_status();
  if (valid.ok()) valid = validate(made, false);
  if (!valid.ok()) faults.add("create: " + valid.error().detail);
}

void check_host_volume(const Volume& volume, const TaskGroup& group, const Job& job, Faults& faults) {
  if (volume.source.empty()) faults.add("volume has an empty source");
  const auto& access = volume.access_mode;
  if (!access.empty() && !is_mode(access, kHostAccessModes))
    faults.add("host volumes cannot be mounted with " + access + " access mode");
  else if (access == kHostAccessModes[0] && !volume.read_only)
    faults.add(access + " volumes must be read-only");
  if (!volume.attachment_mode.empty() && volume.attachment_mode != kFileSystem)
    faults.add("host volumes cannot be mounted with " + quoted(volume.attachment_mode) + " attachment mode");
  if (volume.mount_options.filled()) faults.add("host volumes cannot have mount options");
  const bool sticky = volume.sticky.value_or(false);
  if (sticky && volume.per_alloc) faults.add("volume cannot be per_alloc and sticky at the same time");
  if (sticky && job.everywhere(group)) faults.add("volume cannot be sticky for system or sysbatch jobs");
  if (volume.per_alloc) check_per_alloc(group, job, faults);
  if (volume.create && !volume.source.empty()) check_creation(volume, job, faults);
  if (volume.create && volume.create->standby && job.everywhere(group))
    faults.add("create: standby: a group that runs on every node cannot fail over");
}

void check_csi_modes(const Volume& volume, Faults& faults) {
  const auto& access = volume.access_mode;
  if (access.empty())
    faults.add("CSI volumes must have an access mode");
  else if (!is_mode(access, kCsiAccessModes))
    faults.add("CSI volumes cannot be mounted with " + quoted(access) + " access mode");
  else if (access.ends_with("reader-only") && !volume.read_only)
    faults.add(access + " volumes must be read-only");
  const auto& attachment = volume.attachment_mode;
  if (attachment.empty())
    faults.add("CSI volumes must have an attachment mode");
  else if (!is_mode(attachment, kCsiAttachmentModes))
    faults.add("CSI volumes cannot be attached with " + quoted(attachment) + " attachment mode");
  const auto options = mount_options_of(volume);
  if (!options.ok())
    faults.add("mount options: " + options.error().detail);
  else if (*options && attachment == "block-device")
    faults.add("block devices cannot have mount options");
}

// If allocations of a group share a volume, its access mode must allow several at once.
void check_csi_sharing(const Volume& volume, const TaskGroup& group, const Job& job, Faults& faults) {
  if (volume.per_alloc) return check_per_alloc(group, job, faults);
  const auto& access = volume.access_mode;
  const bool one =
      access.starts_with("single-node") || (access == "multi-node-single-writer" && !volume.read_only);
  if (one && group.count.value_or(1) > 1)
    faults.add("volume with " + access + " access mode allows only one reader or writer");
}

void check_volume(const Volume& volume, const TaskGroup& group, const Job& job, Faults& faults) {
  if (volume.type == VolumeType::host) return check_host_volume(volume, group, job, faults);
  if (volume.type != VolumeType::csi)
    return faults.add("volume has unrecognized type " + volume.type.text() +
                      "; type must be \"host\" or \"csi\"");
  if (volume.source.empty()) faults.add("volume has an empty source");
  if (volume.sticky.value_or(false)) faults.add("CSI volumes cannot be sticky");
  if (volume.create) faults.add("only host volumes can have a create block");
  if (volume.allow_empty) faults.add("only host volumes can have allow_empty");
  check_csi_modes(volume, faults);
  check_csi_sharing(volume, group, job, faults);
}

}  // namespace

void check_csi_plugin(const Task& task, Faults& faults) {
  const auto plugin = csi_plugin_of(task);
  if (!plugin.ok()) return faults.add("csi_plugin: " + plugin.error().detail);
  if (!*plugin) return;
  if ((*plugin)->id.empty())
    faults.add("CSIPluginConfig must have a non-empty PluginID: set id in the csi_plugin block");
  const auto& type = (*plugin)->type;
  if (!type.known())
    faults.add("CSIPluginConfig PluginType must be one of 'node', 'controller', or 'monolith', got: " +
               quoted(type));
  if (!(*plugin)->mount_dir.starts_with('/')) faults.add("csi_plugin: mount_dir must be an absolute path");
}

void check_volumes(const TaskGroup& group, const Job& job, Faults& faults) {
  for (const auto& [name, volume] : group.volumes) {
    Faults inner;
    check_volume(volume, group, job, inner);
    faults.add_nested("Task group volume " + name, inner);
  }
}

void check_volume_mounts(const Task& task, const TaskGroup& group, Faults& faults) {
  for (std::size_t i = 0; i < task.volume_mounts.size(); ++i) {
    const auto& mount = task.volume_mounts[i];
    const auto which = "volume mount (" + std::to_string(i) + ")";
    if (!group.volumes.contains(mount.volume))
      faults.add("Task " + task.name + " has a " + which + " referencing undefined volume " + mount.volume);
    if (mount.destination.empty()) faults.add(which + " has no destination");
    if (mount.subpath.starts_with('/') || std::ranges::count(ascii::split(mount.subpath, '/'), "..") > 0)
      faults.add(which + ": subpath must be a relative path without \"..\"");
    if (mount.populate && (!is_container_driver(task.driver) || mount.read_only || !mount.subpath.empty()))
      faults.add(which + ": populate needs a container, and cannot be combined with read_only or subpath");
    const auto& mode = mount.propagation_mode;
    if (!mode.known())
      faults.add(which + " has an invalid propagation mode: " + quoted(mode));
    else if (mode != Propagation::isolated && task.driver == "exec")
      faults.add(which + ": the exec driver mounts volumes with propagation_mode \"private\" only");
  }
  for (const auto& use : task.attachments)
    if (const auto* mount = seeded_mount(task, use))
      if (const auto volume = group.volumes.find(mount->volume);
          volume != group.volumes.end() && (!volume->second.create || volume->second.read_only))
        faults.add("attachment " + quoted(use.name) + " can seed only a writable volume with a create block");
  if (!task.volume_mounts.empty() && task.driver == "raw_exec")
    faults.add("task driver \"raw_exec\" for \"" + task.name +
               "\" does not support host volumes: its tasks see the node's own paths");
}

}  // namespace core::model
