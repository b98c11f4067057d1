// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/pool/snapshot_store.h"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <map>

#include "agent/client/posix.h"
#include "agent/features/volumes/client/pool/btrfs.h"
#include "agent/features/volumes/client/pool/mount.h"
#include "core/base/text/integer.h"

namespace agent::client::pool {
namespace {

constexpr const char *kSnapshotsFolder = "snapshots", *kSeriesFile = "series.json";
constexpr std::size_t kSeriesBytes = 4 << 20;

struct SeriesFile {
  core::model::DynamicHostVolume volume = {};
  core::Index epoch = {};
  std::vector<core::model::VolumeSnapshot> marked = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &SeriesFile::volume);
    visit("Epoch", &SeriesFile::epoch);
    visit("Marked", &SeriesFile::marked);
  }
};

std::string folder_of_series(const std::string& volume_id) { return kSnapshotsFolder + ("/" + volume_id); }

core::Result<SeriesFile> read_series(int folder) {
  TRY(const auto file, paths::open_file(folder, kSeriesFile, O_RDONLY));
  TRY(const auto text, paths::read_all(file.number(), kSeriesBytes, kSeriesFile));
  return core::from_json<SeriesFile>(text);
}

// The names of the subvolumes, by their times.
std::map<core::WallTime, std::string> snapshots_in(int folder) {
  std::map<core::WallTime, std::string> out;
  for (const auto& name : paths::list(folder))
    if (const auto ns = core::parse_integer<std::int64_t>(name.substr(0, name.find('_'))))
      out[core::WallTime{*ns}] = name;
  return out;
}

// The paths of the volumes, the trash and the kept snapshots. The other subvolumes are soon replaced.
std::vector<std::string> lasting_subvolumes(int pool) {
  auto out = paths::list(pool);
  std::erase_if(out, [](const std::string& name) { return !name.starts_with(kLivePrefix); });
  const auto all = paths::find_directory(pool, kSnapshotsFolder);
  if (!all.ok()) return out;
  for (const auto& id : paths::list(all->number()))
    if (const auto folder = paths::find_directory(all->number(), id); folder.ok())
      for (const auto& [time, name] : snapshots_in(folder->number()))
        out.push_back(folder_of_series(id) + "/" + name);
  return out;
}

}  // namespace

// A folder without a readable record is left alone.
core::Result<std::vector<core::client::snapshots::Series>> SnapshotStore::all_series() {
  std::vector<core::client::snapshots::Series> out;
  if (!has_pool(pool_.volumes())) return out;
  TRY(const auto pool, open_pool(pool_.volumes(), false));
  const auto all = paths::find_directory(pool.number(), kSnapshotsFolder);
  if (!all.ok()) return out;
  for (const auto& id : paths::list(all->number())) {
    TRY(const auto folder, paths::find_directory(all->number(), id));
    auto file = read_series(folder.number());
    if (!file.ok()) continue;
    core::client::snapshots::Series series{std::move(file->volume), file->epoch};
    for (const auto& [time, name] : snapshots_in(folder.number())) {
      const auto mark = std::ranges::find(file->marked, time, [](const auto& one) { return one.time.at; });
      series.snapshots.push_back({{time}, mark == file->marked.end() ? std::nullopt : mark->before});
    }
    if (!series.snapshots.empty()) out.push_back(std::move(series));
  }
  return out;
}

// The record comes first, so that no snapshot is without one.
core::Status SnapshotStore::take(const core::model::DynamicHostVolume& volume, core::Index epoch,
                                 const core::model::VolumeSnapshot& snapshot, const std::string& pairing) {
  const auto own = target_of(pool_.volumes(), volume.id);
  if (pairing.empty() && !own) return core::Error{core::Errc::busy, "the volume is not in the Btrfs pool"};
  TRY(const auto source, pairing.empty() ? *own : pool_.received_target(pairing, volume.id));
  TRY(make_room(pool_.volumes()));
  TRY(const auto pool, open_pool(pool_.volumes(), false));
  TRY(const auto folder, paths::make_directory(pool.number(), folder_of_series(volume.id), kRootOnly));
  const auto stored = read_series(folder.number());
  const auto before = stored.ok() ? *stored : SeriesFile{};
  SeriesFile next{volume, epoch, before.marked};
  const auto present = snapshots_in(folder.number());
  std::erase_if(next.marked, [&](const auto& one) { return !present.contains(one.time.at); });
  if (snapshot.before) next.marked.push_back(snapshot);
  if (const auto text = core::to_json(next); text != core::to_json(before))
    TRY(paths::replace_file(folder.number(), kSeriesFile, text, {}, true));
  TRY(const auto subvolume, paths::find_directory(pool.number(), source.subvolume));
  return make_snapshot(subvolume.number(), folder.number(),
                       std::to_string(snapshot.time.at.ns) + "_" + source.directory, true);
}

core::Status SnapshotStore::erase_snapshot(const std::string& volume_id, core::WallTime time) {
  TRY(const auto pool, open_pool(pool_.volumes(), false));
  TRY(const auto all, paths::find_directory(pool.number(), kSnapshotsFolder));
  TRY(const auto folder, paths::find_directory(all.number(), volume_id));
  const auto present = snapshots_in(folder.number());
  if (!present.contains(time)) return core::ok_status();
  return present.size() == 1 ? remove_snapshots(all.number(), volume_id)
                             : remove_snapshots(folder.number(), present.at(time));
}

core::Result<Target> SnapshotStore::target_of_snapshot(const std::string& volume_id,
                                                       core::WallTime time) const {
  TRY(const auto pool, open_pool(pool_.volumes(), false));
  TRY(const auto folder, paths::find_directory(pool.number(), folder_of_series(volume_id)));
  const auto present = snapshots_in(folder.number());
  if (!present.contains(time)) return core::Error{core::Errc::not_found, "that snapshot has been erased"};
  const auto& name = present.at(time);
  return Target{folder_of_series(volume_id) + "/" + name, name.substr(name.find('_') + 1)};
}

core::Result<core::client::snapshots::Space> SnapshotStore::space() {
  struct statvfs usage {};
  TRY(const auto folder, paths::open_root(pool_.volumes()));
  if (::fstatvfs(folder.number(), &usage) != 0) return posix::failure("statvfs");
  core::client::snapshots::Space out{std::uint64_t{usage.f_blocks} * usage.f_frsize,
                                     std::uint64_t{usage.f_bavail} * usage.f_frsize};
  if (!has_image_file(folder.number())) return out;
  TRY(const auto pool, open_pool(pool_.volumes(), false));
  if (::fstatvfs(pool.number(), &usage) != 0) return posix::failure("statvfs");
  out.image_free = std::uint64_t{usage.f_bavail} * usage.f_frsize;
  return out;
}

// An extent is freed with the last subvolume that refers to it. So this goes backwards from those that stay.
core::Result<std::vector<std::uint64_t>> SnapshotStore::freed_by(
    const std::vector<core::client::snapshots::SnapshotName>& snapshots) {
  if (snapshots == measured_) return freed_;
  TRY(const auto pool, open_pool(pool_.volumes(), false));
  std::vector<std::string> leaving;
  for (const auto& one : snapshots) {
    TRY(auto target, target_of_snapshot(one.volume_id, one.time));
    leaving.push_back(std::move(target.subvolume));
  }
  std::unordered_set<std::uint64_t> seen;
  const auto add = [&](const std::string& path) -> core::Result<std::uint64_t> {
    TRY(const auto subvolume, paths::find_directory(pool.number(), path));
    return add_extents(subvolume.number(), seen);
  };
  for (const auto& path : lasting_subvolumes(pool.number()))
    if (std::ranges::count(leaving, path) == 0) TRY(add(path));
  std::vector<std::uint64_t> freed(leaving.size());
  for (auto at = leaving.size(); at > 0; --at) {
    TRY(freed[at - 1], add(leaving[at - 1]));
  }
  measured_ = snapshots;
  freed_ = freed;
  return freed;
}

}  // namespace agent::client::pool
