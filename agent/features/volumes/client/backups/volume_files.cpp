// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/backups/volume_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>

#include "agent/client/copy/attributes.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/pool/links.h"
#include "core/features/volumes/client/backups/restic.h"

namespace agent::client {
namespace {

using core::client::backups::kWorkplacesInVolume;
using core::client::backups::Workplace;

constexpr const char* kWorkplaces = ".restores";
constexpr int kTouchedDepth = 256;  // each level takes a descriptor
const paths::Owner kAgentOnly{.mode = 0700, .uid = {}, .gid = {}};

bool has_entry(int directory, const std::string& name) {
  return paths::find(directory, name, paths::Links::last).ok();
}

// Reopens the directory for reading, for system calls that refuse an O_PATH descriptor.
core::Result<paths::Descriptor> readable_directory(int directory) {
  return posix::open_directory(paths::through(directory) + "/.");
}

core::Status sync_files_of(int directory) {
  TRY(const auto open, readable_directory(directory));
  return ::syncfs(open.number()) == 0 ? core::ok_status() : posix::failure("sync the volume's file system");
}

// Renames without replacing an existing entry. Some file systems refuse RENAME_NOREPLACE, so it is passed
// only if the entry exists, to get the error.
core::Status rename_entry(int from, const std::string& name, int to, const std::string& new_name) {
  if (::renameat2(from, name.c_str(), to, new_name.c_str(), has_entry(to, new_name) ? RENAME_NOREPLACE : 0) ==
      0)
    return core::ok_status();
  return posix::failure("move " + name);
}

core::Status move_entries(int from, int to) {
  TRY(readable_directory(from));  // list() would find nothing
  for (const auto& name : paths::list(from))
    if (name != kWorkplacesInVolume) TRY(rename_entry(from, name, to, name));
  return core::ok_status();
}

core::Status touch_below(int directory, core::WallTime since, int depth) {
  for (const auto& name : paths::list(directory)) {
    struct stat info {};
    if (::fstatat(directory, name.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0) continue;
    if (S_ISDIR(info.st_mode) && depth < kTouchedDepth) {
      if (const auto below = paths::find_directory(directory, name); below.ok())
        TRY(touch_below(below->number(), since, depth + 1));
    } else if (S_ISREG(info.st_mode) && info.st_ctim.tv_sec >= since.ns / 1'000'000'000) {
      const timespec times[] = {info.st_atim, {0, UTIME_OMIT}};
      (void)::utimensat(directory, name.c_str(), times,
                        AT_SYMLINK_NOFOLLOW);  // an immutable file does not change
    }
  }
  return core::ok_status();
}

// If a file cannot be moved, all are moved back.
core::Status set_aside(int volume, int work) {
  TRY(const auto leaving, paths::make_directory(work, "leaving", kAgentOnly));
  if (const auto moved = move_entries(volume, leaving.number()); !moved.ok()) {
    TRY(move_entries(leaving.number(), volume));
    TRY(paths::remove_tree(work, "leaving"));
    return core::Error{core::Errc::rejected, moved.error().detail};
  }
  TRY(sync_files_of(work));
  return rename_entry(work, "leaving", work, "old");
}

// A snapshot has one directory, which was the volume.
core::Result<paths::Descriptor> restored_directory(int work, const std::string& folder) {
  TRY(const auto fetched, paths::find_directory(work, folder));
  const auto names = paths::list(fetched.number());
  if (names.size() != 1) return core::Error{core::Errc::corrupt, "the backup does not have one directory"};
  return paths::find_directory(fetched.number(), names.front());
}

core::Status check_restored(int work, const core::model::BackupRun& run) {
  const auto restored = restored_directory(work, "fetching");
  if (run.extracts && !run.extracts->path.empty() &&
      (!restored.ok() || !has_entry(restored->number(), run.extracts->path)))
    return core::Error{core::Errc::not_found, "the backup has no " + core::quoted(run.extracts->path)};
  return restored.ok() ? core::ok_status() : restored.error();
}

core::Status bring_in(int volume, int work) {
  TRY(const auto restored, restored_directory(work, "fetched"));
  struct stat info {};
  TRY(const auto wanted, copy::read_entry(restored.number(), ".", "the restored directory", info));
  TRY(move_entries(restored.number(), volume));
  TRY(const auto present, copy::read_entry(volume, ".", "the volume", info));
  TRY(copy::set_attributes(volume, ".", present, wanted, false));
  TRY(sync_files_of(work));
  return rename_entry(work, "fetched", work, "done");
}

}  // namespace

core::Status sync_volume(const paths::Place& volume) {
  TRY(const auto directory, paths::find(volume, paths::Links::follow));
  return sync_files_of(directory.number());
}

core::Status touch_recent_files(const paths::Place& volume, core::WallTime since) {
  TRY(const auto directory, paths::find(volume, paths::Links::follow));
  return touch_below(directory.number(), since, 0);
}

bool RestoreFiles::is_in_volume() const {
  if (is_dump() || order_->run.elsewhere() || pool::target_of(volumes_, order_->volume.id)) return false;
  const auto volumes = paths::open_root(volumes_), volume = paths::find(volume_, paths::Links::follow);
  return !volumes.ok() || (volume.ok() && !paths::on_same_mount(volumes->number(), volume->number()));
}

core::Result<paths::Descriptor> RestoreFiles::workplace(bool create) const {
  if (create && !volumes_.empty()) TRY(posix::make_directories(volumes_, 0711));
  const bool inside = is_in_volume();
  TRY(const auto root, inside ? paths::find(volume_, paths::Links::follow) : paths::open_root(volumes_));
  const auto path = std::string(inside ? kWorkplacesInVolume : kWorkplaces) + "/" + order_->run.id;
  TRY(auto work, create ? paths::make_directory(root.number(), path, kAgentOnly)
                        : paths::find_directory(root.number(), path));
  return work;
}

core::Result<Workplace> RestoreFiles::look() const {
  if (!volumes_.empty()) TRY(posix::make_directories(volumes_, 0711));
  if (!order_->run.elsewhere() && !order_->volume.is_mkdir()) TRY(paths::find(volume_, paths::Links::follow));
  Workplace out{.in_volume = is_in_volume()};
  const auto work = workplace(false);
  if (!work.ok() && work.error().code != core::Errc::not_found) return work.error();
  const auto has = [&](const char* name) { return work.ok() && has_entry(work->number(), name); };
  if (has("fetched") || has("dump")) out.state = Workplace::State::fetched;
  if (is_dump() ? has("fed") : has("leaving") || has("old")) out.state = Workplace::State::used;
  return out;
}

core::Result<std::string> RestoreFiles::begin_files() const {
  TRY(const auto work, workplace(true));
  TRY(paths::remove_tree(work.number(), "fetching"));
  TRY(const auto target, paths::make_directory(work.number(), "fetching", kAgentOnly));
  return paths::real_path(target.number());
}

core::Result<paths::Descriptor> RestoreFiles::begin_dump() const {
  TRY(const auto work, workplace(true));
  TRY(paths::remove_tree(work.number(), "fetching"));
  return paths::create_file(work.number(), "fetching", 0600);
}

core::Result<std::string> RestoreFiles::begin_present() const {
  TRY(const auto work, workplace(false));
  TRY(paths::remove_tree(work.number(), "present"));
  TRY(const auto target, paths::make_directory(work.number(), "present", kAgentOnly));
  return paths::real_path(target.number());
}

core::Status RestoreFiles::seal() const {
  TRY(const auto work, workplace(false));
  struct stat info {};
  if (::fstatat(work.number(), "fetching", &info, AT_SYMLINK_NOFOLLOW) != 0)
    return posix::failure("stat what was fetched");
  if (is_dump() && static_cast<std::uint64_t>(info.st_size) != order_->run.backup.bytes)
    return core::Error{core::Errc::corrupt, "the fetched dump does not have the size that was saved"};
  if (!is_dump()) TRY(check_restored(work.number(), order_->run));
  TRY(sync_files_of(work.number()));
  TRY(rename_entry(work.number(), "fetching", work.number(), is_dump() ? "dump" : "fetched"));
  return sync_files_of(work.number());
}

core::Status RestoreFiles::discard() const {
  TRY(const auto work, workplace(false));
  TRY(paths::remove_tree(work.number(), "fetching"));
  return paths::remove_tree(work.number(), "fetched");
}

// An agent of release 0.4 may have begun to exchange the entries.
bool RestoreFiles::replaces_directory() const {
  const auto work = workplace(false);
  const bool begun = work.ok() && (has_entry(work->number(), "leaving") || has_entry(work->number(), "old"));
  const bool is_link = paths::find(volume_, paths::Links::follow).ok() &&
                       !paths::find_directory({volumes_, order_->volume.id}).ok() &&
                       !pool::target_of(volumes_, order_->volume.id);
  return is_dump() ||
         (!begun && (order_->run.elsewhere() || (order_->volume.is_mkdir() && !is_link && !is_in_volume())));
}

core::Result<std::string> RestoreFiles::extracted() const {
  TRY(const auto work, workplace(false));
  const auto& path = order_->run.extracts->path;
  if (is_dump() && !path.empty() && path != "dump")
    return core::Error{core::Errc::not_found, "the backup is a dump, whose only file is named \"dump\""};
  TRY(const auto top, is_dump() ? workplace(false) : restored_directory(work.number(), "fetched"));
  if (!is_dump() && path.empty()) return paths::real_path(top.number());
  const auto [above, name] = paths::split_last(is_dump() ? "dump" : path);
  TRY(const auto parent, paths::find_directory(top.number(), above));
  TRY(const auto part, paths::make_directory(work.number(), "part", {.mode = 0755, .uid = {}, .gid = {}}));
  if (!has_entry(part.number(), name)) TRY(rename_entry(parent.number(), name, part.number(), name));
  return paths::real_path(part.number());
}

core::Status RestoreFiles::rename_to(const std::string& path) const {
  TRY(const auto work, workplace(false));
  TRY(restored_directory(work.number(), "fetched"));
  TRY(const auto fetched, paths::find_directory(work.number(), "fetched"));
  const auto [above, name] = paths::split_last(path);
  TRY(const auto volumes, paths::open_root(above));
  for (const auto& only : paths::list(fetched.number()))
    TRY(rename_entry(fetched.number(), only, volumes.number(), name));
  return sync_files_of(work.number());
}

core::Result<core::client::backups::Switched> RestoreFiles::exchange() const {
  TRY(const auto volume,
      paths::find(order_->run.elsewhere() ? paths::Place{volumes_, order_->volume.id} : volume_,
                  paths::Links::follow));
  TRY(const auto work, workplace(false));
  if (!has_entry(work.number(), "old")) TRY(set_aside(volume.number(), work.number()));
  if (!has_entry(work.number(), "done")) TRY(bring_in(volume.number(), work.number()));
  TRY(sync_files_of(work.number()));
  TRY(const auto old, paths::find_directory(work.number(), "old"));
  core::client::backups::Switched out;
  TRY(out.host_path, paths::real_path(volume.number()));
  if (!paths::list(old.number()).empty()) {
    TRY(out.replaced, paths::real_path(old.number()));
  }
  return out;
}

core::Result<paths::Descriptor> RestoreFiles::take_dump() const {
  TRY(const auto work, workplace(false));
  TRY(rename_entry(work.number(), "dump", work.number(), "fed"));
  TRY(sync_files_of(work.number()));
  return paths::open_file(work.number(), "fed", O_RDONLY);
}

core::Status sweep_workplaces(const std::string& volumes, const std::set<std::string>& runs) {
  const auto all = paths::find_directory({volumes, kWorkplaces});
  if (!all.ok()) return core::ok_status();
  for (const auto& run : paths::list(all->number())) {
    const auto work = paths::find_directory(all->number(), run);
    if (runs.contains(run) || !work.ok()) continue;
    for (const char* name : {"fetching", "fetched", "done", "dump", "fed", "present"})
      TRY(paths::remove_tree(work->number(), name));
    // These calls fail unless the directory is empty.
    (void)::unlinkat(work->number(), "old", AT_REMOVEDIR);
    (void)::unlinkat(all->number(), run.c_str(), AT_REMOVEDIR);
  }
  return core::ok_status();
}

}  // namespace agent::client
