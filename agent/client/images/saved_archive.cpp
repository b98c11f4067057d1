// SPDX-License-Identifier: MPL-2.0
#include "agent/client/images/saved_archive.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include "agent/client/posix.h"
#include "core/oci/manifest.h"

namespace agent::client::images {
namespace {

constexpr std::size_t kSavedBlock = 512, kSavedPieceBytes = 256 << 10;

// In GNU's format, which has a binary size for files of 8 GiB and more.
core::Bytes saved_member_header(const std::string& name, std::uint64_t size) {
  core::Bytes out(kSavedBlock, '\0');
  const auto put = [&](std::size_t at, std::string_view text) { out.replace(at, text.size(), text); };
  put(0, name);
  put(100, "0000644");
  for (const std::size_t owner : {108U, 116U}) put(owner, "0000000");
  if (size < std::uint64_t{1} << 33) {
    put(124, fmt::format("{:011o}", size));
  } else {
    out[124] = '\x80';
    for (std::size_t i = 0; i < 8; ++i) out[135 - i] = static_cast<char>(size >> (8 * i));
  }
  put(136, "00000000000");
  put(148, "        0");
  put(257, "ustar  ");
  unsigned sum = 0;
  for (const char c : out) sum += static_cast<unsigned char>(c);
  put(148, fmt::format("{:06o}", sum) + '\0');
  return out;
}

core::Bytes saved_member_padding(std::uint64_t size) {
  core::Bytes out;
  out.resize((kSavedBlock - size % kSavedBlock) % kSavedBlock);
  return out;
}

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
    out->add_text(saved_member_header(member(blob), blob.size));
    if (blob.size > 0) out->parts_.push_back({.file = std::move(file), .left = blob.size});
    out->bytes_ += blob.size;
    out->add_text(saved_member_padding(blob.size));
  }
  core::oci::SavedImage saved{member(content.config), {name}, {}};
  for (const auto& layer : content.layers) saved.layers.push_back(member(layer));
  const auto manifest = core::to_json(std::vector{saved});
  out->add_text(saved_member_header("manifest.json", manifest.size()) + manifest +
                saved_member_padding(manifest.size()) + core::Bytes(2 * kSavedBlock, '\0'));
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
