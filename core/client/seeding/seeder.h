// SPDX-License-Identifier: MPL-2.0
// Merges a seed into a volume (core/model/volume/seeding.h), so that a crash at any point leaves no file
// half written, and any later seeding goes on from there.
//
//   stage the new files ─> keep the old ones in the trash ─> sync ─> record the new ones as pending
//     ─> move them into place ─> sync ─> record the base
//
// A single file is overwritten instead, because running tasks have mounted that very file. Its old and its
// new bytes are both staged, so a torn file can be told from one that a task has written.
#pragma once

#include "core/model/volume/seeding.h"

namespace core::client {

// The folder of the staged files, as a path of the volume.
inline constexpr const char* kSeedStage = "./.nomad-seed.stage";

// A volume, with the files of one seed. Paths are those of model::SeedEntries. Tasks may write at any time.
class SeedTarget {
 public:
  virtual ~SeedTarget() = default;
  // True for a file in the seed's folder that a task has mounted by itself. It is overwritten too.
  virtual bool is_mounted(const std::string& /*path*/) const { return false; }
  // Empty if there is none.
  virtual model::SeedRecord record() const = 0;
  // As model::ReadSeeded.
  virtual std::string content(const std::string& path) const = 0;
  // The names in a folder, and whether each is a folder. Empty for what is no folder.
  virtual std::map<std::string, bool> list(const std::string& path) const = 0;
  // 0 for what is no file. Reading gives fewer bytes at the end.
  virtual std::uint64_t size(const std::string& path) const = 0;
  virtual Bytes read(const std::string& path, std::uint64_t offset, std::size_t length) const = 0;

  // Atomic, and durable on return. The other changes are durable only after sync().
  virtual Status store(const model::SeedRecord& record) = 0;
  virtual Status sync() = 0;
  virtual Status clear_stage() = 0;
  // Writes the seed's version of `path` as `staged`.
  virtual Status stage(const std::string& path, const std::string& staged) = 0;
  // Atomic.
  virtual Status rename(const std::string& from, const std::string& to) = 0;
  // Writes over `to`, or creates it, and then sets its size.
  virtual Status copy(const std::string& from, const std::string& to) = 0;
  // Makes one entry of the trash with these files, which stay in the volume. Durable on return. Unless they
  // will be `overwritten`, the entry may share them with the volume.
  virtual Status keep_in_trash(const std::vector<std::string>& paths, bool overwritten) = 0;
  // Leaves a folder that has files.
  virtual Status remove(const std::string& path) = 0;
  virtual Status set_mode(const std::string& path, std::uint32_t mode) = 0;
  // Gives a folder of the seed its time, and its owner if it is still as the agent has created it.
  virtual Status claim(const std::string& path) = 0;
};

// What seed_volume() would do.
model::SeedPlan preview_seed(const SeedTarget& volume, const model::Seed& seed);
// Completes a torn file, and brings the record up to date.
Status recover_seeding(SeedTarget& volume);
// Returns the conflicts. `cautious`: if the volume was never seeded there, one conflict keeps all files out,
// since they may be an outdated copy of its data.
Result<std::vector<std::string>> seed_volume(SeedTarget& volume, const model::Seed& seed, bool cautious);

}  // namespace core::client
