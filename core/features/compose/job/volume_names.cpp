// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/volume_names.h"

#include <algorithm>
#include <utility>

#include "core/base/limits.h"
#include "core/features/compose/job/draft.h"

namespace core::compose {
namespace {

// Makes a valid volume name, short enough to append the index of an instance.
std::string volume_name(const std::string& text) {
  return drafting::plain_name(text, "_.", limits::kHostVolumeNameBytesMax - 8);
}

// Flattens a path into a name. A digest is appended wherever two paths could otherwise get the same name.
std::string name_of_path(std::string_view path) {
  while (path.starts_with('/')) path.remove_prefix(1);
  auto name = drafting::plain_name(path, "_./", path.size());
  const bool exact = name == path && path.find('-') == path.npos;
  const bool nested = path.find('/') != path.npos;
  std::ranges::replace(name, '/', '-');
  return exact && !nested ? name : name + "-" + drafting::short_digest(path);
}

}  // namespace

std::string anonymous_volume_name(const std::string& project, const std::string& service,
                                  std::string_view target) {
  while (target.size() > 1 && target.ends_with('/')) target.remove_suffix(1);
  return volume_name(project + "_" + service + "_" + name_of_path(target));
}

std::string image_volume_name(const std::string& project, const std::string& service,
                              std::string_view target) {
  return volume_name(project + "_" + service + ".image_" + name_of_path(target));
}

std::string folder_volume_name(const std::string& project, std::string_view folder) {
  return volume_name(project + "_dir_" + name_of_path(folder));
}

// Each dash may stand for a slash. Tries the combinations until one gives `name`, including its digest.
std::string folder_of_volume(const std::string& project, const std::string& name) {
  const auto prefix = project + "_dir_";
  if (!name.starts_with(prefix)) return "";
  auto flat = name.substr(prefix.size());
  flat = flat.substr(0, flat.rfind('-'));
  const auto dashes = std::min<std::ptrdiff_t>(std::ranges::count(flat, '-'), 8);
  for (unsigned choice = 0; choice < 1U << dashes; ++choice) {
    auto folder = flat;
    for (unsigned bits = choice; auto& c : folder)
      if (c == '-' && std::exchange(bits, bits / 2) % 2 == 1) c = '/';
    if (folder_volume_name(project, folder) == name) return folder;
  }
  return "";
}

std::string pin_volume_name(const std::string& project, const std::string& service) {
  return volume_name(project + "_" + service + ".node");
}

// The end of a long name is replaced by a digest.
bool looks_like_folder_volume(const std::string& project, std::string_view name) {
  return name.starts_with((project + "_dir_").substr(0, limits::kHostVolumeNameBytesMax - 16));
}

bool looks_like_pin_volume(std::string_view name) { return name.ends_with(".node"); }

}  // namespace core::compose
