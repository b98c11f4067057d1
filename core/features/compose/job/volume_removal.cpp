// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/volume_removal.h"

#include <algorithm>

#include "core/features/compose/job/volume_names.h"

namespace core::compose {

VolumeRemoval::VolumeRemoval(std::string project, const Project* files, const model::Job* job,
                             const std::vector<std::string>& named, bool remove_orphans)
    : project_(std::move(project)), has_files_(files != nullptr) {
  if (files == nullptr) return;
  const auto is_inactive = [&](const std::string& service) {
    return files->root["services"].find(service) == nullptr && std::ranges::count(named, service) == 0 &&
           (!remove_orphans || files->inactive.find(service) != nullptr);
  };
  for (const auto* services : {&files->root["services"], &files->inactive})
    for (const auto& service : services->children) {
      const bool selected =
          named.empty() ? !is_inactive(service.key) : std::ranges::count(named, service.key) > 0;
      add_mounts(*files, service, selected ? selected_ : others_);
      if (!selected) continue;
      image_prefixes_.insert(image_volume_name(project_, service.key, ""));
      for (const auto& mount : service["volumes"].children)
        if (mount["type"].text == "volume" && mount["source"].text.empty())
          anonymous_.insert(anonymous_volume_name(project_, service.key, mount["target"].text));
    }
  for (const auto& volume : files->root["volumes"].children) declared_.insert(volume["name"].text);
  if (job == nullptr) return;
  for (const auto& group : job->groups)
    for (const auto& task : group.tasks)
      if (is_inactive(task.name))
        for (const auto& mount : task.volume_mounts) in_use_.insert(mount.volume);
}

void VolumeRemoval::add_mounts(const Project& files, const Node& service, std::set<std::string>& out) const {
  for (const auto& mount : service["volumes"].children) {
    if (mount["type"].text != "volume") continue;
    const auto& source = mount["source"].text;
    const auto& declared = files.root["volumes"];
    const auto name = source.empty() ? anonymous_volume_name(project_, service.key, mount["target"].text)
                                     : declared[source]["name"].text;
    // Names can collide: the anonymous volume at /data of the service db has the same name as a named volume
    // db_data.
    const auto has_name = [&](const Node& volume) { return volume["name"].text == name; };
    if (!source.empty() || std::ranges::none_of(declared.children, has_name)) out.insert(name);
  }
}

bool VolumeRemoval::is_anonymous(const std::string& volume) const {
  return !declared_.contains(volume) && (anonymous_.contains(volume.substr(0, volume.find('['))) ||
                                         std::ranges::any_of(image_prefixes_, [&](const std::string& prefix) {
                                           return volume.starts_with(prefix);
                                         }));
}

std::string VolumeRemoval::why_kept(const std::string& volume) const {
  const auto name = volume.substr(0, volume.find('['));
  if ((selected_.contains(volume) || is_anonymous(volume)) && !in_use_.contains(name)) return {};
  if (looks_like_folder_volume(project_, name)) return "it stands for a folder of the project";
  if (looks_like_pin_volume(name)) return "it keeps a service on the node that has its files";
  if (others_.contains(name) || in_use_.contains(name))
    return "a service uses it that is not selected, not in an active profile, or no longer in the file";
  return has_files_ ? "no service of the Compose file mounts it" : "";
}

}  // namespace core::compose
