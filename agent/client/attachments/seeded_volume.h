// SPDX-License-Identifier: MPL-2.0
// The directory of a host volume, for core/client/seeding/seeder.h. Tasks can change all of it at
// any time, so no link is followed. Blocking.
#pragma once

#include "agent/client/attachments/source.h"
#include "core/base/limits/attachments.h"
#include "core/client/seeding/seeder.h"
#include "core/model/volume/seed_manifest.h"

namespace agent::client {

class SeededVolume final : public core::client::SeedTarget {
 public:
  // Makes an entry of the trash of what its argument writes into an open directory.
  using AddToTrash = std::function<core::Status(const std::function<core::Status(int)>&)>;
  // What stage(), claim() and keep_in_trash() need. The pointers must outlive the object.
  struct Files {
    AttachedSource* source;
    const core::model::Attach* use;
    std::string subpath;
    AddToTrash add_to_trash;
    const core::model::SeedManifest* manifest;  // null if the attachment has none
  };
  explicit SeededVolume(int root, Files files = {}) : root_(root), files_(std::move(files)) {}
  // These files of the seed are overwritten, and not replaced, because running tasks have mounted them.
  void keep_inodes(const std::set<std::string>& paths);

  // Moves a record that is in a file into the attribute, if it fits there. Release 0.6 has stored only files.
  core::Status hide_record();

  bool is_mounted(const std::string& path) const override { return mounted_.contains(path); }
  core::model::SeedRecord record() const override;
  std::string content(const std::string& path) const override;
  std::map<std::string, bool> list(const std::string& path) const override;
  std::uint64_t size(const std::string& path) const override;
  core::Bytes read(const std::string& path, std::uint64_t offset, std::size_t length) const override;

  core::Status store(const core::model::SeedRecord& record) override;
  core::Status sync() override { return sync_file_system(root_); }
  core::Status clear_stage() override;
  core::Status stage(const std::string& path, const std::string& staged) override;
  core::Status rename(const std::string& from, const std::string& to) override;
  core::Status copy(const std::string& from, const std::string& to) override;
  core::Status keep_in_trash(const std::vector<std::string>& paths, bool overwritten) override;
  core::Status remove(const std::string& path) override;
  core::Status set_mode(const std::string& path, std::uint32_t mode) override;
  core::Status claim(const std::string& path) override;

 private:
  const core::model::ListedFile& listed(const std::string& path) const;
  const core::model::ManifestFile* described(const std::string& path) const;
  paths::Owner first_owner(const std::string& path) const;
  core::Status set_time(int folder, const std::string& name, const std::string& path) const;
  core::Status keep_file(const std::string& path, int entry, bool may_link) const;
  bool store_in_attribute(const std::string& text) const;
  core::Status remove_record_file() const;
  std::optional<paths::Owner> owner_of(const std::string& path) const;

  int root_;
  Files files_;
  std::set<std::string> mounted_;
  // A task can list any number of large files in the record. Those beyond this count as changed.
  mutable std::uint64_t unread_ = 8 * core::limits::kLargeBytesMax;
};

}  // namespace agent::client
