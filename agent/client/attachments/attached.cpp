// SPDX-License-Identifier: MPL-2.0
#include "agent/client/attachments/attached.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "agent/client/alloc_dir/alloc_dir.h"
#include "agent/client/alloc_dir/host_mounts.h"
#include "agent/client/attachments/mounted.h"
#include "agent/client/paths/mounts.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/client/templates/place.h"
#include "core/base/limits/attachments.h"
#include "core/client/hooks/attachments.h"
#include "core/model/volume/seeding.h"

namespace agent::client {
namespace {

using core::model::Attach;
using core::model::AttachmentContents;

constexpr const char* kAttachedWritable = "attached-writable";
constexpr const char* kAttachedContents = "contents";
constexpr const char* kDeliveryRecord = "delivery";
// Each file takes a page, and a task may mount an attachment in several places.
constexpr const char* kAttachedOptions = "size=64m,mode=0700";

bool is_a_mount(const Attach& use) { return use.destination.starts_with('/'); }

const char* place_of_mount(const Attach& use) {
  return is_large_use(use) ? kAttachedLarge : use.writable ? kAttachedWritable : kAttached;
}

// Writes the file or folder as `name` in the directory. Folders get their mode last, because it may forbid
// writing.
core::Status write_attached(int directory, const std::string& name, const Attach& use,
                            const core::model::Attachment& files) {
  const auto path_of = [&](const auto& file) { return file.path.empty() ? name : name + "/" + file.path; };
  for (const auto& file : files) {
    if (file.folder) {
      TRY(paths::make_directory(directory, path_of(file), {.mode = 0700, .uid = {}, .gid = {}}));
      continue;
    }
    const auto [above, last] = paths::split_last(path_of(file));
    TRY(const auto folder, paths::find_directory(directory, above));
    TRY(paths::replace_file(folder.number(), last, file.data,
                            {attached_mode(use, file.folder, file.mode), use.uid, use.gid}));
  }
  for (auto file = files.rbegin(); file != files.rend(); ++file) {
    if (!file->folder) continue;
    TRY(const auto folder, paths::find_directory(directory, path_of(*file)));
    TRY(paths::set_owner(folder.number(), {attached_mode(use, true, file->mode), use.uid, use.gid},
                         path_of(*file)));
  }
  return core::ok_status();
}

// What has the name is complete, also after a crash.
core::Status write_attached_once(int directory, const std::string& name, const Attach& use,
                                 const core::model::Attachment& files) {
  if (paths::find(directory, name, paths::Links::last).ok()) return core::ok_status();
  TRY(paths::remove_tree(directory, "new"));
  TRY(write_attached(directory, "new", use, files));
  if (::renameat(directory, "new", directory, name.c_str()) != 0) return posix::failure("rename " + name);
  return core::ok_status();
}

core::Status write_into_task(const Attach& use, const core::model::Attachment& files, const TaskDirs& dirs) {
  TRY(const auto place, place_of(use.destination, dirs));
  TRY(const auto root, paths::open_root(place.root));
  const auto [above, name] = paths::split_last(place.path);
  TRY(const auto folder, paths::make_directory(root.number(), above, {.mode = 0755, .uid = {}, .gid = {}}));
  if (use.writable && paths::find(folder.number(), name, paths::Links::last).ok()) return core::ok_status();
  return write_attached(folder.number(), name, use, files);
}

core::Result<paths::Descriptor> open_attached(const TaskDirs& dirs) {
  TRY(posix::make_directories(dirs.control + "/" + kAttached, 0700));
  TRY(const auto control, paths::open_root(dirs.control));
  if (::geteuid() == 0 && !paths::is_mount_point(control.number(), kAttached)) {
    const auto mounted = mount_memory(control.number(), kAttached, MS_NOSUID | MS_NODEV, kAttachedOptions);
    if (!mounted.ok() && mounted.error().code != core::Errc::permission) return mounted.error();
  }
  return paths::find_directory(control.number(), kAttached);
}

core::Status place_read_only(const core::model::Task& task, std::size_t number,
                             const AttachmentContents& contents, int attached) {
  const auto& use = task.attachments[number];
  const auto name = std::to_string(number), revision = revision_in(contents, use);
  if (has_revision(attached, name, revision)) return core::ok_status();
  if (!paths::find(attached, name, paths::Links::last).ok()) {
    TRY(mark_new_mount(attached, name, revision));
    return write_attached_once(attached, name, use, contents.at(use.name));
  }
  TRY(auto source, AttachedSource::open(use, contents.at(use.name), nullptr, {}));
  return update_mount(attached, name, task, use, source, revision);
}

core::Status place_attachment(const core::model::Task& task, std::size_t number,
                              const AttachmentContents& contents, int attached, const TaskDirs& dirs) {
  const auto& use = task.attachments[number];
  const auto& files = contents.at(use.name);
  if (!is_a_mount(use)) return write_into_task(use, files, dirs);
  if (!use.writable) return place_read_only(task, number, contents, attached);
  TRY(posix::make_directories(dirs.control + "/" + kAttachedWritable, 0700));
  TRY(const auto copies, paths::open_root(dirs.control + "/" + kAttachedWritable));
  return write_attached_once(copies.number(), std::to_string(number), use, files);
}

bool has_revisions_of(const core::model::Task& task, const AttachmentContents& contents) {
  return std::ranges::all_of(task.attachments,
                             [&](const Attach& use) { return revision_in(contents, use) == use.revision; });
}

core::Result<std::map<std::string, std::string>> place_all(const core::model::Task& task,
                                                           const TaskDirs& dirs,
                                                           const std::optional<AttachmentContents>& fetched,
                                                           bool only_read_only) {
  TRY(const auto contents, fetched ? core::Result<AttachmentContents>(*fetched) : kept_attachments(dirs));
  if (!fetched && !has_revisions_of(task, contents))
    return core::Error{core::Errc::not_found, "other revisions are kept"};
  TRY(auto variables, core::client::hooks::attached_variables(task, contents));
  TRY(const auto attached, open_attached(dirs));
  if (fetched)
    TRY(paths::replace_file(attached.number(), kAttachedContents, core::to_json(contents),
                            {.mode = 0600, .uid = {}, .gid = {}}));
  for (std::size_t i = 0; i < task.attachments.size(); ++i) {
    const auto& use = task.attachments[i];
    if (use.destination.empty() || seeded_mount(task, use) != nullptr || is_large_use(use)) continue;
    if (only_read_only && !changes_in_place(task, use)) continue;
    const auto placed = place_attachment(task, i, contents, attached.number(), dirs);
    if (!placed.ok()) return core::within("attachment " + core::quoted(use.name), placed.error());
  }
  return variables;
}

}  // namespace

core::Result<AttachmentContents> kept_attachments(const TaskDirs& dirs) {
  TRY(const auto control, paths::open_root(dirs.control));
  const auto path = std::string(kAttached) + "/" + kAttachedContents;
  TRY(const auto file, paths::open_file(control.number(), path, O_RDONLY));
  TRY(const auto text, paths::read_all(file.number(), core::limits::kEventBytesMax, path));
  auto contents = core::from_json<AttachmentContents>(text, {.bytes = text.size()});
  if (!contents.ok()) return core::Error{core::Errc::not_found, path + " is damaged"};
  return contents;
}

unsigned attached_mode(const Attach& use, bool folder, unsigned mode) {
  if (folder) return mode | 0700;
  return use.perms.empty() ? mode : static_cast<unsigned>(std::stoul(use.perms, nullptr, 8));
}

core::Result<std::map<std::string, std::string>> place_attachments(
    const core::model::Task& task, const TaskDirs& dirs, const std::optional<AttachmentContents>& fetched) {
  return place_all(task, dirs, fetched, false);
}

core::Status update_attachments(const core::model::Task& task, const TaskDirs& dirs,
                                const std::optional<AttachmentContents>& fetched) {
  if (fetched && !has_revisions_of(task, *fetched))
    return core::Error{core::Errc::conflict, "the servers have another version of the job"};
  TRY(place_all(task, dirs, fetched, true));
  return core::ok_status();
}

core::Status record_delivery(const TaskDirs& dirs, const core::model::Delivery& delivery) {
  return posix::replace_file(dirs.control, kDeliveryRecord, core::to_json(delivery), false);
}

core::model::Delivery last_delivery(const TaskDirs& dirs) {
  const auto text = posix::read_file(dirs.control + "/" + kDeliveryRecord);
  auto delivery = core::from_json<core::model::Delivery>(text.ok() ? *text : "");
  return delivery.ok() ? std::move(*delivery) : core::model::Delivery();
}

core::Status mount_attachments(TaskSpec& spec) {
  const auto& uses = spec.task->attachments;
  if (std::ranges::none_of(uses, is_a_mount)) return core::ok_status();
  if (!spec.own_root)
    return core::Error{core::Errc::unsupported,
                       "the task has no root directory of its own, so attachments cannot be mounted in it"};
  for (std::size_t i = 0; i < uses.size(); ++i)
    if (is_a_mount(uses[i]) && seeded_mount(*spec.task, uses[i]) == nullptr)
      spec.volumes.push_back(
          {.from = spec.dirs.control + "/" + place_of_mount(uses[i]) + "/" + std::to_string(i),
           .to = uses[i].destination,
           .read_only = !uses[i].writable});
  // A mount inside another one must come after it.
  std::ranges::stable_sort(spec.volumes, {},
                           [](const TaskVolume& volume) { return std::ranges::count(volume.to, '/'); });
  return core::ok_status();
}

std::map<std::string, std::string> kept_attached_variables(const core::model::Task& task,
                                                           const TaskDirs& dirs) {
  if (task.attachments.empty()) return {};
  const auto contents = kept_attachments(dirs);
  if (!contents.ok()) return {};
  auto variables = core::client::hooks::attached_variables(task, *contents);
  return variables.ok() ? std::move(*variables) : std::map<std::string, std::string>();
}

}  // namespace agent::client
