// SPDX-License-Identifier: MPL-2.0
// The blobs of pushed images on disk; docs/internals/formats/images.md. A file gets its name when it has
// matched its digest and is synced. Each namespace has a directory, so knowing a digest gives no other
// namespace the blob. Blocking; all but read() must be called on one thread. Digests must be checked by the
// caller.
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
  // Returns the bytes that the store has of the blob now, from which the writer goes on. Errc::corrupt if the
  // blob is whole and does not match its digest; it is gone then.
  core::Result<std::uint64_t> write(const std::string& ns, const core::model::ImageBlob& blob,
                                    std::uint64_t offset, core::ByteView part) const;
  // Fewer bytes at the end. Errc::not_found unless the blob is whole.
  core::Result<core::Bytes> read(const std::string& ns, const std::string& digest, std::uint64_t offset,
                                 std::size_t length) const;
  core::Result<core::client::depot::Swept> sweep(const std::set<core::client::depot::BlobKey>& kept) const;

 private:
  std::string directory_;
};

}  // namespace agent::client::images
