// SPDX-License-Identifier: MPL-2.0
// The blobs of pushed images on disk; docs/internals/formats/images.md. A file gets its final name only after
// it has matched its digest and is synced. Each namespace has its own directory, so knowing a digest does not
// give another namespace access to the blob. All functions block, and all but read() must be called on one
// thread. The caller must validate digests.
#pragma once

#include "core/features/images/client/depot_io.h"

namespace agent::client::images {

class BlobStore {
 public:
  explicit BlobStore(std::string directory) : directory_(std::move(directory)) {}

  std::string directory_of(const std::string& ns) const;
  std::string path(const std::string& ns, const std::string& digest) const;
  bool stocked() const;

  // `verify`: reads the blobs, and removes those that do not match their digests.
  core::Result<core::client::depot::Missing> missing(const std::string& ns,
                                                     const core::client::depot::Blobs& blobs,
                                                     bool verify) const;
  // Returns how many bytes of the blob the store has now, which is the offset for the next write.
  // Errc::corrupt if the blob is complete and does not match its digest; it is then deleted.
  // `spare`: the blob is of a kept image, and must leave more of the disk free.
  core::Result<std::uint64_t> write(const std::string& ns, const core::model::ImageBlob& blob,
                                    std::uint64_t offset, core::ByteView part, bool spare = false) const;
  // Verifies the blobs of an export, which are in `from`, and moves them here.
  core::Status adopt(const std::string& ns, const core::client::depot::Blobs& blobs,
                     const std::string& from) const;
  core::Result<core::client::depot::Shortage> shortage_for_spare() const;
  // Returns fewer than `length` bytes at the end of the blob. Errc::not_found unless the blob is complete.
  core::Result<core::Bytes> read(const std::string& ns, const std::string& digest, std::uint64_t offset,
                                 std::size_t length) const;
  core::Result<core::client::depot::Swept> sweep(const std::set<core::client::depot::BlobKey>& kept) const;

 private:
  void sync_directories(const std::string& ns) const;
  // It exists even while the store's directory does not.
  std::string parent() const { return directory_.substr(0, directory_.rfind('/')); }

  std::string directory_;
};

}  // namespace agent::client::images
