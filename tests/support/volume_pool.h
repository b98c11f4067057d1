// SPDX-License-Identifier: MPL-2.0
// A node's Btrfs pool in memory, beside its MemoryVolumeDisk.
#pragma once

#include <algorithm>
#include "core/features/volumes/client/snapshots/round.h"
#include "core/features/volumes/client/standby/pool.h"
#include "tests/support/volume_disk.h"

namespace test {

class MemoryPool : public core::client::standby::Pool {
 public:
  using Members = core::client::standby::Members;
  struct Snapshot {
    core::client::standby::Copy copy;
    std::map<std::string, MemoryVolumeDisk::Data> data = {};  // by the volume's id
  };
  std::map<std::string, Snapshot> received;  // by pairing

  explicit MemoryPool(MemoryVolumeDisk& disk) : disk_(disk) {}

  Snapshot snapshot(const Members& members, core::WallTime now) const {
    Snapshot out{{members, {now}}};
    for (const auto& member : members) out.data[member.id] = disk_.directories.at(member.id);
    return out;
  }

  core::Result<std::vector<std::string>> outside(const Members& members) override {
    std::vector<std::string> out;
    for (const auto& member : members)
      if (!disk_.pooled.contains(member.id)) out.push_back(member.id);
    return out;
  }
  // A pass has two parts, and gets what the volume had at the first.
  core::Result<bool> copy_in(const core::client::standby::CopyIn& part) override {
    TRY(works(disk_.directories.contains(part.volume)));
    if (part.begins) arriving_[part.volume] = disk_.directories.at(part.volume);
    return !part.begins;
  }
  core::Status switch_in(core::model::TrashEntry old) override {
    TRY(works(true));
    const auto& id = old.volume.id;
    disk_.trashed[old.id] = {old, std::exchange(disk_.directories.at(id), arriving_.at(id))};
    disk_.pooled.insert(id);
    return core::ok_status();
  }

  core::Result<core::client::standby::Copy> copy_of(const std::string& pairing) override {
    if (!received.contains(pairing)) return core::Error{core::Errc::not_found, "there is no copy"};
    return received.at(pairing).copy;
  }
  core::Status clone_to_trash(const std::string& pairing,
                              std::vector<core::model::TrashEntry> entries) override {
    TRY(works(true));
    for (const auto& entry : entries)
      disk_.trashed[entry.id] = {entry, received.at(pairing).data.at(entry.volume.id), true};
    return core::ok_status();
  }
  core::Status erase_copy(const std::string& pairing) override {
    TRY(works(true));
    return received.erase(pairing), core::ok_status();
  }

 private:
  core::Status works(bool possible) const {
    return possible && !disk_.fails() ? core::ok_status() : core::Error{core::Errc::io, "the pool fails"};
  }

  MemoryVolumeDisk& disk_;
  std::map<std::string, MemoryVolumeDisk::Data> arriving_;
};

class MemorySnapshots : public core::client::snapshots::Store {
 public:
  std::map<std::string, core::client::snapshots::Series> series;  // by the volume's id
  std::map<std::pair<std::string, core::WallTime>, MemoryVolumeDisk::Data> data;
  core::client::snapshots::Space room{100 * core::limits::kGiB, 50 * core::limits::kGiB};
  std::map<std::string, std::uint64_t> bytes;  // that each snapshot of a volume has to itself

  MemorySnapshots(MemoryVolumeDisk& disk, MemoryPool& pool) : disk_(disk), pool_(pool) {}

  core::Result<std::vector<core::client::snapshots::Series>> all_series() override {
    std::vector<core::client::snapshots::Series> out;
    for (const auto& [id, one] : series) out.push_back(one);
    return out;
  }
  core::Status take(const core::model::DynamicHostVolume& volume, core::Index epoch,
                    const core::model::VolumeSnapshot& snapshot, const std::string& pairing) override {
    if (disk_.fails()) return core::Error{core::Errc::io, "the pool fails"};
    auto& own = series[volume.id];
    own.volume = volume;
    own.epoch = epoch;
    own.snapshots.push_back(snapshot);
    std::ranges::sort(own.snapshots, {}, [](const auto& one) { return one.time.at; });
    data[{volume.id, snapshot.time.at}] =
        pairing.empty() ? disk_.directories.at(volume.id) : pool_.received.at(pairing).data.at(volume.id);
    return core::ok_status();
  }
  core::Status erase_snapshot(const std::string& id, core::WallTime time) override {
    data.erase({id, time});
    std::erase_if(series.at(id).snapshots, [&](const auto& one) { return one.time.at == time; });
    if (series.at(id).snapshots.empty()) series.erase(id);
    return core::ok_status();
  }
  core::Result<core::client::snapshots::Space> space() override { return room; }
  core::Result<std::vector<std::uint64_t>> freed_by(
      const std::vector<core::client::snapshots::SnapshotName>& snapshots) override {
    std::vector<std::uint64_t> out(snapshots.size());
    std::ranges::transform(snapshots, out.begin(), [&](const auto& one) { return bytes[one.volume_id]; });
    return out;
  }

 private:
  MemoryVolumeDisk& disk_;
  MemoryPool& pool_;
};

}  // namespace test
