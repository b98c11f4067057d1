// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/images/export.h"

#include <sys/statvfs.h>

#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/limits/images.h"

namespace agent::client::images {

core::Status make_export_directory(const std::string& path) {
  TRY(paths::remove_tree(path.substr(0, path.rfind('/'))));
  return posix::make_directories(path, 0700);
}

// A kept image gives way at less free space than it needs to arrive, so that it does not come and go.
core::Result<std::uint64_t> disk_shortage(const std::string& path, std::uint64_t bytes, DiskReserve reserve) {
  struct statvfs disk {};
  if (::statvfs(path.c_str(), &disk) != 0) return posix::failure("measure the disk of " + path);
  const std::uint64_t size = disk.f_blocks * disk.f_frsize, free = disk.f_bavail * disk.f_frsize;
  const auto for_kept = std::min(core::limits::kKeptImageDiskReserveBytes, size / 5);
  const auto needed = bytes + (reserve == DiskReserve::pushed
                                   ? std::min<std::uint64_t>(core::limits::kImageDiskReserveBytes, size / 10)
                               : reserve == DiskReserve::kept ? for_kept
                                                              : for_kept / 4 * 3);
  return needed - std::min(needed, free);
}

core::Status check_export_size(const std::string& directory, std::uint64_t total, std::uint64_t more,
                               std::uint64_t bytes_max) {
  if (total > std::min(bytes_max, core::limits::kPushedImageBytesMax))
    return core::Error{core::Errc::too_large, total > bytes_max ? "the image is larger than the whole budget"
                                                                : "the image is larger than 32 GiB"};
  TRY(const auto shortage, disk_shortage(directory, more, DiskReserve::kept));
  if (shortage == 0) return core::ok_status();
  return core::Error{core::Errc::no_space, "the client's state_dir needs at least " +
                                               std::to_string((shortage >> 20) + 1) + " MiB more free space"};
}

core::Result<core::model::ImageContent> content_below(const std::string& digest,
                                                      const std::string& architecture,
                                                      const core::oci::GetDocument& get) {
  core::model::ImageContent out;
  const auto note_config = [&](bool is_blob, const std::string& reference) {
    auto text = get(is_blob, reference);
    if (is_blob && text.ok()) out.config = {reference, text->size()};
    return text;
  };
  TRY(const auto image, core::oci::resolve_image(digest, architecture, note_config));
  for (const auto& layer : image.layers) {
    if (layer.size > core::limits::kPushedImageBytesMax)
      return core::Error{core::Errc::too_large, "a layer is larger than 32 GiB"};
    out.layers.push_back({layer.digest, layer.size});
  }
  return out;
}

}  // namespace agent::client::images
