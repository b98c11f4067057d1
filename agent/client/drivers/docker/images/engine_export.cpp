// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/images/engine_export.h"

#include <fcntl.h>
#include <unistd.h>

#include "agent/client/drivers/docker/images/image_name.h"
#include "agent/client/posix.h"
#include "core/base/digests/digest_stream.h"
#include "core/base/limits.h"
#include "core/oci/saved.h"
#include "core/oci/tar.h"

namespace agent::client::docker {
namespace {

using core::model::ImageBlob;
using core::model::ImageContent;

constexpr const char* kSavedFile = "/archive.tar";

// The files of the archive, each stored under its digest.
class SavedMembers {
 public:
  explicit SavedMembers(std::string directory) : directory_(std::move(directory)) {}

  // Frees what it has read, so that the image is not on the disk twice.
  core::Status unpack() {
    const posix::Descriptor file(::open((directory_ + kSavedFile).c_str(), O_RDWR | O_CLOEXEC));
    if (file.number() < 0) return posix::failure("open the saved image");
    std::vector<char> buffer(core::limits::kMiB);
    off_t offset = 0;
    core::oci::TarReader reader([&]() -> core::Result<std::string_view> {
      const auto n = ::read(file.number(), buffer.data(), buffer.size());
      if (n < 0) return posix::failure("read the saved image");
      (void)::fallocate(file.number(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                        std::exchange(offset, offset + n), n);
      return std::string_view(buffer.data(), static_cast<std::size_t>(n));
    });
    for (;;) {
      using Type = core::oci::TarEntry::Type;
      TRY(const auto entry, reader.next());
      if (!entry) return core::ok_status();
      if (entry->type == Type::file) TRY(store(reader, *entry));
      if (entry->type == Type::symbolic_link || entry->type == Type::hard_link)
        links_.add(entry->name, entry->link, entry->type == Type::symbolic_link);
    }
  }

  core::Result<ImageBlob> blob(const std::string& path) const {
    const auto found = blobs_.find(links_.follow(path));
    if (found != blobs_.end()) return found->second;
    return core::Error{core::Errc::not_found, "the engine's archive of the image lacks " + path};
  }

  core::Result<std::string> document(const std::string& path) const {
    TRY(const auto found, blob(path));
    if (found.size > core::limits::kManifestBytesMax)
      return core::Error{core::Errc::too_large, path + " is too large"};
    return posix::read_file(directory_ + "/" + core::oci::hex_of(found.digest));
  }

 private:
  core::Status store(core::oci::TarReader& reader, const core::oci::TarEntry& entry) {
    const auto path = directory_ + "/member";
    const posix::Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    if (file.number() < 0) return posix::failure("open " + path);
    core::Sha256 sum;
    for (auto left = entry.size; left > 0;) {
      TRY(const auto piece, reader.content(left));
      TRY(posix::write_all(file.number(), piece, "a layer"));
      sum.add(piece);
      left -= piece.size();
    }
    const auto hex = core::hex(sum.take());
    if (::rename(path.c_str(), (directory_ + "/" + hex).c_str()) != 0) return posix::failure("store a layer");
    blobs_[core::oci::MemberLinks::normal(entry.name)] = {"sha256:" + hex, entry.size};
    return core::ok_status();
  }

  std::string directory_;
  std::map<std::string, ImageBlob> blobs_;  // by path
  core::oci::MemberLinks links_;
};

}  // namespace

core::Status append_saved(const SavedByEngine& image, core::ByteView piece, std::uint64_t total) {
  TRY(images::check_export_size(image.directory, total, piece.size(), image.bytes_max));
  const posix::Descriptor file(
      ::open((image.directory + kSavedFile).c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (file.number() < 0) return posix::failure("open the saved image");
  return posix::write_all(file.number(), piece, "the saved image");
}

// The containerd store saves the registry's own documents. The other stores have dropped them after they
// verified the pull. There the id is the digest of the configuration, which lists the layers; but Podman
// rewrites the configuration when it saves an image.
core::Result<ImageContent> unpack_saved(const SavedByEngine& image) {
  SavedMembers members(image.directory);
  TRY(members.unpack());
  if (image.id == image.digest)
    return images::content_below(image.digest, architecture(), [&](bool, const std::string& digest) {
      return members.document("blobs/sha256/" + core::oci::hex_of(digest));
    });
  TRY(const auto saved,
      core::oci::saved_images(std::bind_front(&SavedMembers::document, &members), architecture()));
  ImageContent out;
  TRY(out.config, members.blob(saved.front().config));
  if (!image.podman && core::oci::hex_of(out.config.digest) != core::oci::hex_of(image.id))
    return core::Error{core::Errc::corrupt, "the engine has saved another image than " + image.id};
  for (const auto& path : saved.front().layers) {
    TRY(out.layers.emplace_back(), members.blob(path));
  }
  return out;
}

}  // namespace agent::client::docker
