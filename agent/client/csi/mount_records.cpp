// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/mount_records.h"

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>

#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"

namespace agent::client::csi {
namespace {

constexpr unsigned kOnlyAgent = 0700, kPassable = 0711;

std::string parent_of(const std::string& path) { return path.substr(0, path.rfind('/')); }

std::string folder_of(const Places& places, const MountRecord& record) {
  return places.records() + "/" + file_name(record.alloc.text);
}

// `or_file`: the target of a block device is a file.
bool remove_empty(const paths::Place& place, bool or_file) {
  const auto [above, name] = paths::split_last(place.path);
  const auto parent = paths::find_directory({place.root, above});
  return parent.ok() && (::unlinkat(parent->number(), name.c_str(), AT_REMOVEDIR) == 0 ||
                         (or_file && ::unlinkat(parent->number(), name.c_str(), 0) == 0));
}

}  // namespace

std::string target_of(const Places& places, const MountRecord& record) {
  return places.mounts_of(record.plugin_id) + "/" +
         target_path(record.alloc.text, record.volume_id, record.use);
}

// The plugin creates the target directory itself, but needs its parents. Tasks of all users must be able to
// pass through them.
core::Status put_record(const Places& places, const MountRecord& record) {
  if (record.claimed()) {
    const auto mounts = places.mounts_of(record.plugin_id);
    TRY(posix::make_directories(mounts, kPassable));
    TRY(const auto root, paths::open_root(mounts));  // the plugin's task can change what is below
    const paths::Owner passable{.mode = kPassable, .uid = {}, .gid = {}};
    TRY(paths::make_directory(
        root.number(), parent_of(target_path(record.alloc.text, record.volume_id, record.use)), passable));
    if (record.staged_first)
      TRY(paths::make_directory(root.number(), staging_path(record.ns, record.volume_id, record.use),
                                passable));
  }
  const auto folder = folder_of(places, record);
  TRY(posix::make_directories(folder, kOnlyAgent));
  return posix::replace_file(folder, file_name(record.name), core::to_compact_json(record), true);
}

// Removes only empty directories: if something is still mounted, its data must not be deleted.
core::Status remove_record(const Places& places, const MountRecord& record, bool last) {
  if (record.claimed()) {
    const auto mounts = places.mounts_of(record.plugin_id);
    auto path = target_path(record.alloc.text, record.volume_id, record.use);
    (void)remove_empty({mounts, path}, true);
    while ((path = paths::split_last(path).first) != "." && remove_empty({mounts, path}, false)) {
    }
    if (record.staged_first && last)
      (void)remove_empty({mounts, staging_path(record.ns, record.volume_id, record.use)}, false);
  }
  const auto folder = folder_of(places, record), file = folder + "/" + file_name(record.name);
  if (::unlink(file.c_str()) != 0 && posix::exists(file)) return posix::failure("remove " + file);
  (void)::rmdir(folder.c_str());
  return core::ok_status();
}

std::vector<MountRecord> read_records(const Places& places, core::Logger& log) {
  std::vector<MountRecord> out;
  for (const auto& alloc : posix::list(places.records()))
    for (const auto& name : posix::list(places.records() + "/" + alloc)) {
      const auto file = places.records() + "/" + alloc + "/" + name;
      const auto text = posix::read_file(file);
      auto record = text.ok() ? core::from_json<MountRecord>(*text) : core::Result<MountRecord>(text.error());
      if (record.ok() && file_name(record->name) == name)
        out.push_back(std::move(*record));
      else if (!name.ends_with(".new"))  // an agent ended while writing it
        LOG(log, warn, "cannot read the record of a mounted volume", {"file", file},
            {"error", record.ok() ? "the record belongs to another volume" : record.error().detail});
    }
  return out;
}

}  // namespace agent::client::csi
