// SPDX-License-Identifier: MPL-2.0
// The files of one `attach` block, from memory or from the layers of a large attachment. Blocking.
#pragma once

#include <functional>
#include <memory>

#include "agent/client/drivers/images/supply.h"
#include "core/model/job/large_attachment.h"
#include "net/secure/keys.h"

namespace agent::client {

class AttachedSource {
 public:
  // `blobs`: those of a large attachment, otherwise null. Writing fails once `wanted` has expired.
  static core::Result<AttachedSource> open(const core::model::Attach& use, core::model::Attachment content,
                                           const images::Supplied* blobs, std::weak_ptr<void> wanted);

  // With the modes that the block gives them.
  const core::model::FileList& files() const { return files_; }
  // Creates the file, folder or link as `name`, which must not exist. Errc::no_space before the disk is full.
  core::Status write(const core::model::ListedFile& file, int directory, const std::string& name,
                     const paths::Owner& owner);
  core::Result<core::Bytes> read(const core::model::ListedFile& file);

 private:
  core::Status read_list();
  core::Result<core::ByteView> piece(std::size_t layer, std::uint64_t number);
  core::Status copy(const core::model::ListedFile& file,
                    const std::function<core::Status(core::ByteView)>& take);

  core::model::Attachment small_;
  core::model::FileList files_;
  images::Supplied blobs_;
  std::optional<net::secure::Key> key_;
  std::optional<std::pair<std::size_t, std::uint64_t>> held_;  // the layer and number of `piece_`
  core::Bytes piece_;
  std::weak_ptr<void> wanted_;
};

// Fewer bytes at the end of the file, and after an error.
core::Bytes read_part(int file, std::uint64_t offset, std::size_t length);
core::Status sync_file_system(int directory);

}  // namespace agent::client
