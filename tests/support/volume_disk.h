// SPDX-License-Identifier: MPL-2.0
// A node's disk of host volumes in memory. The data of a directory is a set of numbers.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "core/features/volumes/client/disk.h"

namespace test {

class MemoryVolumeDisk : public core::client::volumes::Disk {
 public:
  using Data = std::set<std::uint64_t>;
  using Volume = core::model::DynamicHostVolume;
  using Mark = core::model::VolumeMark;
  using Known = core::client::volumes::KnownVolume;
  struct Trashed {
    core::model::TrashEntry entry;
    Data data;
    bool pooled = false;
  };

  std::map<std::string, Data> directories;  // all five by id
  std::map<std::string, Mark> marked;
  std::map<std::string, Known> remembered;
  std::map<std::string, Trashed> trashed;
  std::map<std::string, std::string> baselines;
  std::set<std::string> pooled;  // the ids of the directories in the Btrfs pool
  std::uint64_t missing = 0;     // each entry of the trash takes 1 GiB
  // Asked before each change. A change that fails leaves the disk as a crash at that point does.
  std::function<bool()> fails = [] { return false; };
  std::function<void(const Data&)> on_erased = [](const Data&) {};

  bool has(std::uint64_t write) const {
    return std::ranges::any_of(directories, [&](const auto& one) { return one.second.contains(write); }) ||
           std::ranges::any_of(trashed, [&](const auto& one) { return one.second.data.contains(write); });
  }

  core::Result<std::optional<Mark>> mark(const std::string& id) override {
    return marked.contains(id) ? std::optional(marked.at(id)) : std::nullopt;
  }
  core::Result<std::vector<Mark>> marks() override { return values_of(marked); }
  core::Status put_mark(const Mark& mark) override {
    return change([&] { marked[mark.volume.id] = mark; });
  }
  void remove_mark(const std::string& id) override { marked.erase(id), baselines.erase(id); }
  std::vector<Known> known() override { return values_of(remembered); }
  core::Status remember(const Known& volume) override {
    return change([&] { remembered[volume.id] = volume; });
  }
  void forget(const Volume& volume) override { remembered.erase(volume.id); }
  core::Result<core::client::volumes::Directory> look(const Volume& volume) override {
    const bool exists = directories.contains(volume.id);
    return core::client::volumes::Directory{"/volumes/" + volume.id, exists,
                                            !exists || directories.at(volume.id).empty()};
  }
  core::Result<core::client::volumes::Made> make(const Volume& volume) override {
    if (!volume.host_path.empty() && !directories.contains(volume.id))
      return core::Error{core::Errc::not_found, "the directory is gone"};
    directories.try_emplace(volume.id);
    return core::client::volumes::Made{"/volumes/" + volume.id};
  }
  core::Result<std::vector<core::model::TrashEntry>> trash() override {
    std::vector<core::model::TrashEntry> out;
    for (const auto& [id, one] : trashed) out.push_back(one.entry);
    return out;
  }
  core::Status take_from_trash(const std::string& entry, const Volume& volume) override {
    ASSERT(!directories.contains(volume.id));
    return change([&] {
      if (trashed.at(entry).pooled) pooled.insert(volume.id);
      directories[volume.id] = trashed.extract(entry).mapped().data;
    });
  }
  std::uint64_t missing_bytes() override { return missing; }
  std::uint64_t freed_by(const core::model::TrashEntry& entry) override {
    return trashed.at(entry.id).pooled ? 0 : core::limits::kGiB;
  }
  // A number is also the time of its write.
  core::Result<core::client::volumes::ScannedTree> scan(const Volume& volume) override {
    if (!directories.contains(volume.id)) return core::Error{core::Errc::not_found, "the directory is gone"};
    const auto& data = directories.at(volume.id);
    if (data.empty()) return core::client::volumes::ScannedTree{};
    std::string digest;
    for (const auto write : data) digest += std::to_string(write) + " ";
    return core::client::volumes::ScannedTree{digest, {static_cast<std::int64_t>(*data.rbegin())}};
  }
  core::Result<std::string> baseline(const std::string& id) override {
    return baselines.contains(id) ? baselines.at(id) : "";
  }
  core::Status put_baseline(const std::string& id, const std::string& text) override {
    return change([&] { baselines[id] = text; });
  }

 private:
  template <class T>
  static std::vector<T> values_of(const std::map<std::string, T>& all) {
    std::vector<T> out;
    for (const auto& [id, one] : all) out.push_back(one);
    return out;
  }
  core::Status change(const std::function<void()>& how) {
    if (fails()) return core::Error{core::Errc::io, "the disk fails"};
    return how(), core::ok_status();
  }
  core::Status move_to_trash(core::model::TrashEntry entry) override {
    if (trashed.contains(entry.id)) return core::Error{core::Errc::io, "the entry exists"};
    entry.path = "/trash/" + entry.id;
    return change([&] {
      trashed[entry.id] = {entry, directories.extract(entry.volume.id).mapped(),
                           pooled.erase(entry.volume.id) > 0};
    });
  }
  core::Status erase_entry(const std::string& entry) override {
    return change([&] { on_erased(trashed.extract(entry).mapped().data); });
  }
  core::Status erase_volume(const Volume& volume) override {
    return change([&] {
      pooled.erase(volume.id);
      if (const auto gone = directories.extract(volume.id)) on_erased(gone.mapped());
    });
  }
};

}  // namespace test
