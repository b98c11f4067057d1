// SPDX-License-Identifier: MPL-2.0
#include "agent/client/attachments/mounted.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "agent/client/attachments/seeded_volume.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/container/options.h"
#include "core/model/job/derived/revisions.h"

namespace agent::client {
namespace {

using core::model::ListedFile;

constexpr const char* kMountStage = "new";

std::string revision_mark(const std::string& name) { return name + ".revision"; }

core::Status write_revision_mark(int directory, const std::string& name, const std::string& revision) {
  return paths::replace_file(directory, revision_mark(name), revision, {0600, {}, {}}, true);
}

// The targets of the task's mounts below `destination`, relative to it.
std::set<std::string> inner_mounts(const core::model::Task& task, const std::string& destination) {
  std::set<std::string> out;
  const auto above = destination.ends_with('/') ? destination : destination + "/";
  const auto add = [&](const std::string& target) {
    if (target.size() > above.size() && target.starts_with(above)) out.insert(target.substr(above.size()));
  };
  for (const auto& use : task.attachments) add(use.destination);
  for (const auto& mount : task.volume_mounts) add(mount.destination);
  if (const auto options = core::container::read_options(core::container::config_text(task), true);
      options.ok())
    for (const auto& mount : options->spec.mounts) add(mount.target);
  return out;
}

class MountUpdate {
 public:
  MountUpdate(int directory, std::string name, const core::model::Task& task, const core::model::Attach& use,
              AttachedSource& source)
      : directory_(directory),
        name_(std::move(name)),
        use_(use),
        source_(source),
        present_(directory),
        inner_(inner_mounts(task, use.destination)) {}

  core::Status run() {
    const auto& files = source_.files();
    if (is_folder(files.front()) != paths::find_directory(directory_, name_).ok())
      return core::invalid("a mount cannot change between a file and a folder; the task must be replaced");
    for (const auto& file : files) TRY(update(file));
    for (const auto& file : files)
      if (is_folder(file)) TRY(remove_others(file.path));
    return sync_file_system(directory_);
  }

 private:
  static bool is_folder(const ListedFile& file) { return file.kind == ListedFile::Kind::folder; }
  std::string path_of(const std::string& path) const { return path.empty() ? name_ : name_ + "/" + path; }
  paths::Owner owner_of(const ListedFile& file) const { return {file.mode, use_.uid, use_.gid}; }

  // The kernel detaches a container's mount if its mount point is removed or replaced from outside.
  bool holds_mount_point(const std::string& path) const {
    return std::ranges::any_of(
        inner_, [&](const std::string& inner) { return (inner + "/").starts_with(path + "/"); });
  }

  core::Status update(const ListedFile& file) {
    const auto path = path_of(file.path), present = present_.content(path);
    const auto wanted = is_folder(file)                       ? core::model::SeedEntry::kFolder
                        : file.kind == ListedFile::Kind::link ? core::model::link_content(file.content)
                                                              : file.content;
    if (present == wanted) return update_mode(file);
    if (!present.empty() && holds_mount_point(file.path)) return core::ok_status();
    TRY(paths::remove_tree(directory_, kMountStage));
    TRY(source_.write(file, directory_, kMountStage, owner_of(file)));
    if (file.path.empty()) return overwrite(file);
    const auto [above, last] = paths::split_last(path);
    TRY(const auto folder, paths::find_directory(directory_, above));
    if (is_folder(file) || present == core::model::SeedEntry::kFolder)
      TRY(paths::remove_tree(folder.number(), last));
    return ::renameat(directory_, kMountStage, folder.number(), last.c_str()) == 0
               ? core::ok_status()
               : posix::failure("write " + file.path);
  }

  core::Status overwrite(const ListedFile& file) {
    // Only root may write to a file whose mode forbids it.
    if (::geteuid() != 0) TRY(present_.set_mode(name_, file.mode | 0200U));
    if (const auto copied = present_.copy(kMountStage, name_); !copied.ok())
      return core::within("cannot overwrite " + use_.destination, copied.error());
    TRY(update_mode(file));
    return paths::remove_tree(directory_, kMountStage);
  }

  // A needless change would wake the programs that watch their files.
  core::Status update_mode(const ListedFile& file) const {
    TRY(const auto found, paths::find(directory_, path_of(file.path), paths::Links::last));
    struct stat info {};
    if (::fstat(found.number(), &info) != 0) return posix::failure("stat " + file.path);
    return S_ISLNK(info.st_mode) || (info.st_mode & 07777U) == file.mode
               ? core::ok_status()
               : paths::set_owner(found.number(), owner_of(file), file.path);
  }

  core::Status remove_others(const std::string& folder) const {
    TRY(const auto found, paths::find_directory(directory_, path_of(folder)));
    for (const auto& entry : paths::list(found.number())) {
      const auto path = folder.empty() ? entry : folder + "/" + entry;
      if (!std::ranges::binary_search(source_.files(), path, {}, &ListedFile::path) &&
          !holds_mount_point(path))
        TRY(paths::remove_tree(found.number(), entry));
    }
    return core::ok_status();
  }

  int directory_;
  std::string name_;
  const core::model::Attach& use_;
  AttachedSource& source_;
  SeededVolume present_;  // reads and copies the files of `directory_`
  std::set<std::string> inner_;
};

}  // namespace

bool has_revision(int directory, const std::string& name, const std::string& revision) {
  if (!paths::find(directory, name, paths::Links::last).ok()) return false;
  const auto mark = paths::open_file(directory, revision_mark(name), O_RDONLY);
  if (!mark.ok()) return !core::model::is_in_place_revision(revision);
  return read_part(mark->number(), 0, revision.size() + 1) == revision;
}

core::Status mark_new_mount(int directory, const std::string& name, const std::string& revision) {
  return core::model::is_in_place_revision(revision) ? write_revision_mark(directory, name, revision)
                                                     : paths::remove_tree(directory, revision_mark(name));
}

core::Status update_mount(int directory, const std::string& name, const core::model::Task& task,
                          const core::model::Attach& use, AttachedSource& source,
                          const std::string& revision) {
  TRY(write_revision_mark(directory, name, kUnknownRevision));
  TRY(MountUpdate(directory, name, task, use, source).run());
  return write_revision_mark(directory, name, revision);
}

std::set<std::string> mounted_subpaths(const core::model::Job& job, const std::string& volume) {
  std::set<std::string> out;
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& mount : task.volume_mounts)
        if (const auto request = group.volumes.find(mount.volume);
            request != group.volumes.end() && request->second.source == volume && !mount.subpath.empty())
          out.insert(core::model::seed_path(mount.subpath, ""));
  return out;
}

}  // namespace agent::client
