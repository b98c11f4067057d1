// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/folders.h"

#include <algorithm>

#include "core/features/compose/job/volume_names.h"
#include "core/features/compose/read/scalars.h"
#include "core/model/volume/seed_databases.h"

namespace core::compose::drafting {
namespace {

// True if there are only folders and placeholder files, which people add because Git keeps no empty folders.
bool holds_nothing(const model::Attachment& content) {
  return std::ranges::all_of(content, [](const model::AttachedFile& file) {
    const auto name = file.path.substr(file.path.rfind('/') + 1);
    return file.folder || name == ".gitkeep" || name == ".keep" || name == ".gitignore";
  });
}

}  // namespace

bool is_below(const std::string& path, const std::string& above) {
  return above == "/" || (path + "/").starts_with(above + "/");
}

std::string project_path(const Project& project, const Node& mount) {
  const auto& source = mount["source"];
  const bool ours =
      source.relative ||
      (project.directory != "/" && is_below(source.text, project.directory) && source.source != Source::file);
  if (mount["type"].text != "bind" || !ours) return "";
  auto path = source.text;
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return path;
}

Folders::Folders(const Draft& draft, bool legacy) : draft_(draft), legacy_(legacy) {
  const auto& one_off = draft.facts.one_off;
  const auto add = [&](const Node& services) {
    for (const auto& service : services.children)
      for (const auto& mount : service["volumes"].children) {
        const auto path = project_path(draft.project, mount);
        if (path.empty() || (one_off && one_off->own_paths.contains(path))) continue;
        uses_[path].written |= !mount["read_only"].is_true();
        uses_[path].backed_up |=
            !mount["x-backup"].is_null() || !mount["x-standby"].is_null() || !mount["x-snapshots"].is_null();
        if (!mount["x-data"].is_null())
          uses_[path].is_data = uses_[path].is_data.value_or(false) || mount["x-data"].text == "true";
      }
  };
  add(draft.project.root["services"]);
  if (!legacy) add(draft.project.inactive);
}

const Result<model::Attachment>* Folders::content_at(const std::string& path) const {
  const auto found = draft_.facts.paths.find(path);
  const bool absent = found == draft_.facts.paths.end() ||
                      (!found->second.ok() && found->second.error().code == Errc::not_found);
  return absent ? nullptr : &found->second;
}

bool Folders::is_empty(const std::string& path) const {
  const auto* content = content_at(path);
  return content == nullptr || (content->ok() && holds_nothing(**content));
}

bool Folders::has_entry(const std::string& folder, const std::string& path) const {
  const auto* content = content_at(folder);
  return content != nullptr && content->ok() &&
         std::ranges::count(**content, path.substr(folder.size() + 1), &model::AttachedFile::path) > 0;
}

std::string Folders::file_volume(const std::string& path) const {
  return folder_volume_name(draft_.project.name, draft_.short_path(path) + ".file");
}

// If the file is missing locally, as it may be in another checkout, an existing volume shows that the path is
// a file.
bool Folders::is_file(const std::string& path) const {
  const auto* content = content_at(path);
  return !legacy_ && (seeds(path) || content == nullptr) &&
         (content != nullptr && content->ok() ? !(*content)->front().folder
                                              : draft_.has_volume(file_volume(path)));
}

bool Folders::is_lone_database(const std::string& path) const {
  return is_written(path) && is_file(path) && model::is_named_like_database(path);
}

std::string Folders::volume_of(const std::string& root) const {
  return is_file(root) ? file_volume(root) : folder_volume_name(draft_.project.name, draft_.short_path(root));
}

std::string Folders::subpath_of(const std::string& path, const std::string& root) const {
  return path != root ? path.substr(root.size() + 1) : is_file(path) ? path.substr(path.rfind('/') + 1) : "";
}

// An existing volume takes precedence, so that an edit of the project never hides data.
std::string Folders::root_of(const std::string& path) const {
  const bool written = is_written(path);
  // Nothing would create the subpath of a read-only mount that has no files.
  const bool shares = written || (seeds(path) && !is_empty(path));
  std::string root = written || is_empty(path) ? path : "";
  bool own_backup = false;
  for (auto above = path; above.find('/') != std::string::npos; above.erase(above.rfind('/'))) {
    const auto use = uses_.find(above);
    const bool mounted = use != uses_.end();
    if (draft_.has_volume(volume_of(above)) &&
        (above == path || written || is_empty(path) || (shares && mounted)))
      return above;
    if (!mounted || own_backup) continue;
    if ((is_empty(path) && is_empty(above)) || (shares && use->second.written)) root = above;
    own_backup = root == above && use->second.backed_up;
  }
  return root;
}

std::vector<std::string> Folders::roots_below(const std::string& path) const {
  if (!seeds(path)) return {};
  std::set<std::string> out;
  for (const auto& [other, use] : uses_)
    if (use.written) out.insert(other);
  for (const auto& name : draft_.facts.volumes.value_or(std::set<std::string>()))
    if (const auto folder = folder_of_volume(draft_.project.name, name); !folder.empty())
      out.insert(joined_path(draft_.project.directory,
                             folder.ends_with(".file") ? folder.substr(0, folder.rfind('.')) : folder));
  std::erase_if(out, [&](const std::string& other) {
    return other == path || !is_below(other, path) || root_of(other) != other;
  });
  return {out.begin(), out.end()};
}

// A folder is sorted before what is in it, so the nearest declaration above the path is the last.
ProjectFolder Folders::describe(const std::string& path) const {
  ProjectFolder out{path, root_of(path)};
  for (const auto& [other, use] : uses_) {
    if (!use.is_data) continue;
    if (is_below(path, other))
      out.declared[""] = *use.is_data;
    else if (is_below(other, path))
      out.declared[other.substr(path.size() + 1)] = *use.is_data;
  }
  // No service sees this volume's copy of those files, so their changes must not count as source.
  for (const auto& inner : roots_below(path)) {
    out.covered.push_back(inner.substr(path.size() + 1));
    out.declared[out.covered.back()] = true;
  }
  return out;
}

std::map<std::string, ProjectFolder> draft_folders(Draft& draft) {
  const Folders folders(draft, false);
  for (const auto& service : draft.project.root["services"].children) {
    if (service["x-data"].is_true())
      draft.warn(service["x-data"], "has no effect here; put it into the long form of a mount");
    for (const auto& mount : service["volumes"].children) {
      const auto& declared = draft.take(mount["x-data"]);
      const auto path = project_path(draft.project, mount);
      if (declared.text != "true" && declared.text != "false")
        draft.refuse(declared, "must be true or false");
      else if (path.empty())
        draft.warn(declared, "has no effect: it is for the mount of a file or folder of the project");
      else if (folders.root_of(path).empty())
        draft.warn(declared, "has no effect: no service may write to " + draft.short_path(path));
    }
  }
  std::map<std::string, ProjectFolder> out;
  for (const auto& [name, path] : draft.attached_paths) out.emplace(name, folders.describe(path));
  return out;
}

}  // namespace core::compose::drafting
