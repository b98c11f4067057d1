// SPDX-License-Identifier: MPL-2.0
// The trash of VolumeDisk: "<entry>.json" beside the directory "<entry>". The file is written first, and
// removed last. A directory that is being erased has the ending ".erased", so that nobody takes back a part
// of it.
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <filesystem>

#include <fcntl.h>
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/pool/mount.h"
#include "agent/features/volumes/client/volume_disk.h"

namespace agent::client {

namespace {

std::uint64_t bytes_below(const std::string& path) {
  std::uint64_t bytes = 0;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at(path, error); !error && at != end(at);
       at.increment(error))
    if (struct stat info{}; ::lstat(at->path().c_str(), &info) == 0)
      bytes += static_cast<std::uint64_t>(info.st_blocks) * 512;
  return bytes;
}

core::Status rename_directory(const std::string& from, const std::string& to) {
  return ::rename(from.c_str(), to.c_str()) == 0 ? core::ok_status() : posix::failure("move " + from);
}

}  // namespace

core::Status VolumeDisk::erase_data(const std::string& folder, const std::string& name) const {
  if (const auto target = pool::target_of(folder, name); target && pool::has_pool(volumes_)) {
    TRY(const auto pool, pool::open_pool(volumes_, false));
    TRY(paths::remove_tree(volumes_ + "/" + target->link_text()));
    (void)::unlinkat(pool.number(), target->subvolume.c_str(), AT_REMOVEDIR);  // fails unless it is empty
    TRY(pool::commit(pool.number()));
  }
  return paths::remove_tree(folder + "/" + name);
}

core::Result<std::vector<core::model::TrashEntry>> VolumeDisk::trash() {
  std::vector<core::model::TrashEntry> out;
  TRY(const auto ids, records_in("/trash"));
  for (const auto& id : ids) {
    const auto path = hidden_ + "/trash/" + id;
    struct stat info {};
    // The agent has ended before the link got its target.
    if (const auto target = pool::target_of(hidden_ + "/trash", id);
        target && pool::open_pool(volumes_, false).ok() &&
        ::stat((volumes_ + "/" + target->link_text()).c_str(), &info) != 0 && errno == ENOENT)
      ::unlink(path.c_str());
    const bool whole = ::lstat(path.c_str(), &info) == 0 || errno != ENOENT;
    const auto erased = whole ? core::ok_status() : erase_data(hidden_ + "/trash", id + ".erased");
    if (!whole && erased.ok()) {
      ::unlink((path + ".json").c_str());
      continue;
    }
    TRY(const auto text, posix::read_file(path + ".json"));
    auto entry = core::from_json<core::model::TrashEntry>(text);
    if (!entry.ok() || entry->id != id) continue;  // its data stays
    entry->path = whole ? path : path + ".erased";
    if (!whole) entry->error = erased.error().detail;
    out.push_back(std::move(*entry));
  }
  return out;
}

core::Result<std::string> VolumeDisk::list_in_trash(core::model::TrashEntry entry,
                                                    const std::string& like) const {
  const auto folder = hidden_ + "/trash";
  entry.path = folder + "/" + entry.id;
  entry.bytes = bytes_below(like);
  TRY(make_folder("/trash"));
  TRY(posix::replace_file(folder, entry.id + ".json", core::to_json(entry), true));
  return folder;
}

core::Status VolumeDisk::move_to_trash(core::model::TrashEntry entry) {
  const auto from = volumes_ + "/" + entry.volume.id;
  TRY(const auto folder, list_in_trash(entry, from));
  entry.path = folder + "/" + entry.id;
  TRY(rename_directory(from, entry.path));
  LOG(log_, info, "host volume moved to the trash", {"volume", entry.volume.name}, {"id", entry.volume.id},
      {"path", entry.path});
  TRY(sync_directory(folder));
  return sync_directory(volumes_);
}

core::Status VolumeDisk::add_to_trash(core::model::TrashEntry entry,
                                      const std::function<core::Status(int)>& fill) const {
  TRY(make_folder("/trash"));
  const auto partial = hidden_ + "/superseded";
  TRY(paths::remove_tree(partial));
  TRY(posix::make_directories(partial, 0755));
  TRY(const auto directory, posix::open_directory(partial));
  if (auto filled = fill(directory.number()); !filled.ok()) {
    (void)paths::remove_tree(partial);
    return filled;
  }
  return shelve(std::move(entry), partial);
}

core::Status VolumeDisk::measure_again(const core::model::TrashEntry& entry) const {
  TRY(list_in_trash(entry, hidden_ + "/trash/" + entry.id));
  return core::ok_status();
}

// Unlike elsewhere, the directory is put in place before its JSON file, since trash() removes a file that has
// no directory.
core::Status VolumeDisk::shelve(core::model::TrashEntry entry, const std::string& directory) const {
  TRY(make_folder("/trash"));
  const auto path = hidden_ + "/trash/" + entry.id;
  TRY(const auto opened, posix::open_directory(directory));
  if (::syncfs(opened.number()) != 0) return posix::failure("sync " + directory);
  TRY(rename_directory(directory, path));
  entry.volume.host_path = volumes_ + "/" + entry.volume.id;
  TRY(list_in_trash(entry, path));
  LOG(log_, info, "files moved to the trash", {"volume", entry.volume.name}, {"path", path});
  return core::ok_status();
}

core::Status VolumeDisk::take_from_trash(const std::string& entry, const DynamicHostVolume& volume) {
  TRY(rename_directory(hidden_ + "/trash/" + entry, volumes_ + "/" + volume.id));
  TRY(sync_directory(volumes_));
  return sync_directory(hidden_ + "/trash");
}

core::Status VolumeDisk::erase_entry(const std::string& entry) {
  const auto path = hidden_ + "/trash/" + entry;
  LOG(log_, info, "erasing an entry of the trash", {"path", path});
  TRY(rename_directory(path, path + ".erased"));
  TRY(sync_directory(hidden_ + "/trash"));
  return erase_data(hidden_ + "/trash", entry + ".erased");
}

core::Status VolumeDisk::erase_volume(const DynamicHostVolume& volume) {
  TRY(volume.is_mkdir() ? erase_data(volumes_, volume.id) : plugins_.ask_to_delete(volume));
  LOG(log_, info, "host volume deleted", {"volume", volume.name}, {"id", volume.id});
  return core::ok_status();
}

std::uint64_t VolumeDisk::missing_bytes() {
  struct statvfs disk {};
  if (::statvfs(volumes_.c_str(), &disk) != 0) return 0;
  const auto wanted = std::uint64_t{disk.f_blocks} * core::limits::kTrashFreePercentMin / 100;
  return wanted > disk.f_bavail ? (wanted - disk.f_bavail) * disk.f_frsize : 0;
}

// An image file never shrinks, and in a subvolume the snapshots share the entry's data.
std::uint64_t VolumeDisk::freed_by(const core::model::TrashEntry& entry) {
  return pool::target_of(hidden_ + "/trash", entry.id) ? 0 : entry.bytes;
}

}  // namespace agent::client
