// SPDX-License-Identifier: MPL-2.0
// Turns a registry image that a driver has into blobs, which the cluster keeps as it keeps a pushed image.
#pragma once

#include "agent/client/drivers/images/supply.h"
#include "core/oci/manifest.h"

namespace agent::client::images {

struct ExportRequest {
  std::string ns, image;
  core::AllocId alloc;  // for the login of the namespace
  Supply* supply = nullptr;
  std::string known;      // an image with this digest in its registry needs no blobs
  std::string directory;  // exists, and gets the blobs as in Supplied
  std::string stock;      // the directory with the blobs that the namespace has already
  std::uint64_t bytes_max = 0;
};
struct Exported {
  std::string digest;                                     // in the registry
  std::optional<core::model::ImageContent> content = {};  // unset: the digest is the known one
};

// The container drivers implement this besides Driver.
class Exporter {
 public:
  virtual ~Exporter() = default;
  // Never pulls the image. Fails unless its registry gives, or has given, the image to the namespace.
  // Errc::unsupported if it is not from a registry. Destroying the result cancels the work; `done` runs in a
  // loop turn of its own.
  virtual std::unique_ptr<SetupStep> export_image(ExportRequest request, net::uv::Done<Exported> done) = 0;
};

// The functions below block.

// Also removes its siblings: one export runs at a time, so they are left from earlier ones.
core::Status make_export_directory(const std::string& path);

enum class DiskReserve { pushed, kept, before_giving_way };
// The bytes that the file system of `path` lacks for `bytes` more and the reserve.
core::Result<std::uint64_t> disk_shortage(const std::string& path, std::uint64_t bytes, DiskReserve reserve);
// Errc::too_large if an image of `total` bytes exceeds the budget, and Errc::no_space if `more` do not fit.
core::Status check_export_size(const std::string& directory, std::uint64_t total, std::uint64_t more,
                               std::uint64_t bytes_max);

// The blobs of this machine's platform below the manifest or index with that digest. Each document is
// verified; the layers are not read.
core::Result<core::model::ImageContent> content_below(const std::string& digest,
                                                      const std::string& architecture,
                                                      const core::oci::GetDocument& get);

}  // namespace agent::client::images
