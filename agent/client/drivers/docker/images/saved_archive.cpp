// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/images/saved_archive.h"

#include <fcntl.h>
#include <unistd.h>

#include "agent/client/posix.h"
#include "core/base/text/tar.h"
#include "core/oci/saved.h"

namespace agent::client::images {
namespace {

constexpr std::size_t kSavedPieceBytes = 256 << 10;

}  // namespace

void SavedArchive::add_text(core::Bytes text) {
  bytes_ += text.size();
  if (!text.empty()) parts_.push_back({.text = std::move(text)});
}

core::Result<std::shared_ptr<SavedArchive>> SavedArchive::open(const Supplied& image,
                                                               const std::string& name) {
  const auto& content = image.content;
  const auto member = [&](const core::model::ImageBlob& blob) {
    return core::oci::hex_of(blob.digest) + (blob == content.config ? ".json" : ".tar");
  };
  auto out = std::make_shared<SavedArchive>();
  for (const auto& blob : content.blobs()) {
    const auto path = image.directory + "/" + core::oci::hex_of(blob.digest);
    net::uv::Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (file.number() < 0) return posix::failure("open " + path);
    out->add_text(core::tar_header(member(blob), blob.size, 0644, {}));
    if (blob.size > 0) out->parts_.push_back({.file = std::move(file), .left = blob.size});
    out->bytes_ += blob.size;
    out->add_text(core::tar_padding(blob.size));
  }
  core::oci::SavedImage saved{member(content.config), {name}, {}};
  for (const auto& layer : content.layers) saved.layers.push_back(member(layer));
  out->add_text(core::tar_file("manifest.json", core::to_json(std::vector{saved}), 0644, {}) +
                core::tar_end());
  return out;
}

core::Bytes SavedArchive::next() {
  if (parts_.empty()) return {};
  auto& part = parts_.front();
  auto piece = std::move(part.text);
  if (part.file) {
    piece.assign(std::min<std::uint64_t>(part.left, kSavedPieceBytes), '\0');
    const auto n = ::read(part.file->number(), piece.data(), piece.size());
    piece.resize(static_cast<std::size_t>(std::max<ssize_t>(n, 0)));
    part.left -= piece.size();
  }
  if (part.left == 0) parts_.pop_front();
  return piece;
}

}  // namespace agent::client::images
