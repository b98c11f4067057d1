// SPDX-License-Identifier: MPL-2.0
#include "agent/client/attachments/source.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "agent/client/attachments/attached.h"
#include "agent/client/paths/entries.h"
#include "agent/client/posix.h"
#include "core/base/digests/digest.h"
#include "core/base/limits/attachments.h"
#include "core/base/limits/images.h"
#include "net/secure/at_rest.h"
#include "net/secure/pieces.h"

namespace agent::client {
namespace {

using core::model::kLargePieceBytes;
using core::model::ListedFile;

constexpr std::size_t kSealedPieceBytes = kLargePieceBytes + net::secure::kPieceOverheadBytes;

core::Status check_room_for_file(int directory, std::uint64_t bytes) {
  struct statvfs disk {};
  if (::fstatvfs(directory, &disk) != 0) return posix::failure("find the free disk space");
  const auto reserve =
      std::min<std::uint64_t>(core::limits::kImageDiskReserveBytes, disk.f_blocks * disk.f_frsize / 10);
  if (bytes + reserve <= disk.f_bavail * disk.f_frsize) return core::ok_status();
  return core::Error{core::Errc::no_space, "its files would leave less than " +
                                               std::to_string(reserve >> 20U) + " MiB of the disk free"};
}

}  // namespace

core::Bytes read_part(int file, std::uint64_t offset, std::size_t length) {
  core::Bytes out(length, '\0');
  std::size_t got = 0;
  while (got < length) {
    const auto n = ::pread(file, out.data() + got, length - got, static_cast<off_t>(offset + got));
    if (n == 0 || (n < 0 && errno != EINTR)) break;
    if (n > 0) got += static_cast<std::size_t>(n);
  }
  out.resize(got);
  return out;
}

core::Status sync_file_system(int directory) {
  TRY(const auto opened, paths::open_found_directory(directory, "the attachment's folder"));
  return ::syncfs(opened.number()) == 0 ? core::ok_status() : posix::failure("sync the attachment's files");
}

core::Result<AttachedSource> AttachedSource::open(const core::model::Attach& use,
                                                  core::model::Attachment content,
                                                  const images::Supplied* blobs, std::weak_ptr<void> wanted) {
  AttachedSource out;
  out.wanted_ = std::move(wanted);
  if (blobs == nullptr) {
    TRY(core::model::check_attached_files(content));
    out.files_ = core::model::list_of(content);
    std::ranges::sort(out.files_, {}, &ListedFile::path);
    out.small_ = std::move(content);
  } else {
    TRY(const auto reference, core::model::large_reference(content));
    TRY(out.key_, net::secure::key_of(reference.key));
    out.blobs_ = *blobs;
    TRY(out.read_list());
  }
  for (auto& file : out.files_)
    file.mode = attached_mode(use, file.kind == ListedFile::Kind::folder, file.mode);
  return out;
}

core::Status AttachedSource::read_list() {
  const auto& image = blobs_.content;
  if (image.config.digest != "sha256:" + core::hex(core::sha256(core::model::kLargeFormat)) ||
      image.layers.empty() || image.layers[0].size > core::limits::kFileListBytesMax)
    return core::Error{core::Errc::unsupported, "its image has an unknown format"};
  core::Bytes packed;
  for (std::uint64_t number = 0; number * kSealedPieceBytes < image.layers[0].size; ++number) {
    TRY(const auto plain, piece(0, number));
    packed += plain;
  }
  TRY(files_, core::model::unpack_file_list(packed));
  return core::ok_status();
}

core::Result<core::ByteView> AttachedSource::piece(std::size_t layer, std::uint64_t number) {
  if (held_ == std::pair(layer, number)) return core::ByteView(piece_);
  if (wanted_.expired()) return core::Error{core::Errc::rejected, "the task no longer starts"};
  if (layer >= blobs_.content.layers.size()) return core::Error{core::Errc::corrupt, "a layer is missing"};
  const auto& digest = blobs_.content.layers[layer].digest;
  TRY(const auto store, paths::open_root(blobs_.directory));
  TRY(const auto blob, paths::open_file(store.number(), digest.substr(digest.find(':') + 1), O_RDONLY));
  TRY(piece_, net::secure::open_piece(
                  *key_, number, read_part(blob.number(), number * kSealedPieceBytes, kSealedPieceBytes)));
  held_ = {layer, number};
  return core::ByteView(piece_);
}

core::Status AttachedSource::copy(const ListedFile& file,
                                  const std::function<core::Status(core::ByteView)>& take) {
  if (!key_) return take(small_.at(file.offset).data);
  for (auto at = file.offset; at < file.offset + file.size;) {
    TRY(const auto plain, piece(file.layer, at / kLargePieceBytes));
    if (at % kLargePieceBytes >= plain.size())
      return core::Error{core::Errc::corrupt, "a layer is too short"};
    const auto part = plain.substr(at % kLargePieceBytes, file.offset + file.size - at);
    TRY(take(part));
    at += part.size();
  }
  return core::ok_status();
}

core::Result<core::Bytes> AttachedSource::read(const ListedFile& file) {
  if (file.size > core::limits::kFileListBytesMax)
    return core::Error{core::Errc::too_large, "its file " + core::quoted(file.path) + " is too large"};
  core::Bytes out;
  TRY(copy(file, [&](core::ByteView part) {
    out += part;
    return core::ok_status();
  }));
  return out;
}

core::Status AttachedSource::write(const ListedFile& file, int directory, const std::string& name,
                                   const paths::Owner& owner) {
  if (key_) TRY(check_room_for_file(directory, file.size));
  if (file.kind == ListedFile::Kind::file) {
    TRY(const auto out, paths::create_file(directory, name, 0600));
    TRY(copy(file, [&](core::ByteView part) { return posix::write_all(out.number(), part, file.path); }));
    return paths::set_owner(out.number(), owner, file.path);
  }
  if (file.kind == ListedFile::Kind::folder ? ::mkdirat(directory, name.c_str(), 0700) != 0
                                            : ::symlinkat(file.content.c_str(), directory, name.c_str()) != 0)
    return posix::failure("create " + file.path);
  TRY(const auto made, paths::find(directory, name, paths::Links::last));
  return paths::set_owner(made.number(), owner, file.path);
}

}  // namespace agent::client
