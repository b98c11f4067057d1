// SPDX-License-Identifier: MPL-2.0
#include "agent/features/images/client/blob_store.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/client/artifacts/checksum.h"
#include "agent/client/drivers/images/export.h"
#include "agent/client/posix.h"
#include "core/oci/manifest.h"

namespace agent::client::images {
namespace {

constexpr const char* kPartialBlob = ".part";

std::optional<std::uint64_t> size_of_blob(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return std::nullopt;
  return static_cast<std::uint64_t>(info.st_size);
}

core::Status check_room_for_blob(const std::string& directory, std::uint64_t bytes, bool spare) {
  TRY(const auto shortage, disk_shortage(directory, bytes, spare ? DiskReserve::kept : DiskReserve::pushed));
  if (shortage == 0) return core::ok_status();
  return core::Error{core::Errc::no_space, "the layer needs " + std::to_string((bytes >> 20) + 1) +
                                               " MiB more, and the client's state_dir lacks " +
                                               std::to_string((shortage >> 20) + 1) +
                                               " MiB for that and for the space that must stay free"};
}

}  // namespace

std::string BlobStore::directory_of(const std::string& ns) const {
  return directory_ + "/" + core::hex(core::sha256(ns)).substr(0, 32);
}

std::string BlobStore::path(const std::string& ns, const std::string& digest) const {
  return directory_of(ns) + "/" + core::oci::hex_of(digest);
}

bool BlobStore::stocked() const { return !posix::list(directory_).empty(); }

core::Result<core::client::depot::Missing> BlobStore::missing(const std::string& ns,
                                                              const core::client::depot::Blobs& blobs,
                                                              bool verify) const {
  core::client::depot::Missing out;
  for (const auto& blob : blobs) {
    const auto whole = path(ns, blob.digest);
    const auto size = size_of_blob(whole);
    if (size == blob.size && !verify) continue;
    if (size && verify) {
      const posix::Descriptor file(::open(whole.c_str(), O_RDONLY | O_CLOEXEC));
      if (file.number() < 0) return posix::failure("open " + whole);
      const bool matches = compare_checksum(file.number(), "sha256", core::oci::hex_of(blob.digest)).ok();
      if (matches && size == blob.size) continue;
      if (!matches) ::unlink(whole.c_str());
    }
    const auto partial = size_of_blob(whole + kPartialBlob).value_or(0);
    out.blobs.push_back({blob, partial < blob.size ? partial : 0});
  }
  std::uint64_t bytes = 0;
  for (const auto& one : out.blobs) bytes += one.blob.size - one.offset;
  if (const auto shortage = disk_shortage(parent(), bytes, DiskReserve::pushed); shortage.ok() && bytes > 0)
    out.shortage = *shortage;
  return out;
}

core::Result<std::uint64_t> BlobStore::write(const std::string& ns, const core::model::ImageBlob& blob,
                                             std::uint64_t offset, core::ByteView part, bool spare) const {
  if (offset > blob.size || part.size() > blob.size - offset)
    return core::invalid("the part goes beyond the end of the layer");
  const auto whole = path(ns, blob.digest), partial = whole + kPartialBlob;
  if (size_of_blob(whole) == blob.size) return blob.size;
  TRY(posix::make_directories(directory_of(ns), 0700));
  const posix::Descriptor file(::open(partial.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (file.number() < 0) return posix::failure("open " + partial);
  auto size = size_of_blob(partial).value_or(0);
  if (offset > size) return size;
  TRY(check_room_for_blob(directory_, blob.size - offset, spare));
  if (::lseek(file.number(), static_cast<off_t>(offset), SEEK_SET) < 0)
    return posix::failure("store a layer");
  TRY(posix::write_all(file.number(), part, "a layer"));
  size = std::max(size, offset + part.size());
  if (size < blob.size) return size;
  if (::ftruncate(file.number(), static_cast<off_t>(blob.size)) != 0) return posix::failure("store a layer");
  if (!compare_checksum(file.number(), "sha256", core::oci::hex_of(blob.digest)).ok()) {
    ::unlink(partial.c_str());
    return core::Error{core::Errc::corrupt,
                       "layer " + blob.digest.substr(0, 19) + " does not match its digest"};
  }
  if (::fsync(file.number()) != 0 || ::rename(partial.c_str(), whole.c_str()) != 0)
    return posix::failure("store a layer");
  sync_directories(ns);
  return blob.size;
}

void BlobStore::sync_directories(const std::string& ns) const {
  for (const auto& name : {directory_of(ns), directory_})
    if (const auto directory = posix::open_directory(name); directory.ok())
      (void)::fsync(directory->number());
}

core::Status BlobStore::adopt(const std::string& ns, const core::client::depot::Blobs& blobs,
                              const std::string& from) const {
  TRY(posix::make_directories(directory_of(ns), 0700));
  for (const auto& blob : blobs) {
    const auto exported = from + "/" + core::oci::hex_of(blob.digest),
               shown = "layer " + blob.digest.substr(0, 19);
    const posix::Descriptor file(::open(exported.c_str(), O_RDONLY | O_CLOEXEC));
    if (file.number() < 0) return posix::failure("open the exported " + shown);
    if (size_of_blob(exported) != blob.size ||
        !compare_checksum(file.number(), "sha256", core::oci::hex_of(blob.digest)).ok())
      return core::Error{core::Errc::corrupt, shown + " does not match its digest"};
    if (::fsync(file.number()) != 0 || ::rename(exported.c_str(), path(ns, blob.digest).c_str()) != 0)
      return posix::failure("store a layer");
  }
  sync_directories(ns);
  return core::ok_status();
}

core::Result<core::client::depot::Shortage> BlobStore::shortage_for_spare() const {
  TRY(const auto bytes, disk_shortage(parent(), 0, DiskReserve::before_giving_way));
  return core::client::depot::Shortage{bytes};
}

core::Result<core::Bytes> BlobStore::read(const std::string& ns, const std::string& digest,
                                          std::uint64_t offset, std::size_t length) const {
  const posix::Descriptor file(::open(path(ns, digest).c_str(), O_RDONLY | O_CLOEXEC));
  if (file.number() < 0 && errno == ENOENT)
    return core::Error{core::Errc::not_found, "the node does not have layer " + digest.substr(0, 19)};
  core::Bytes out(length, '\0');
  const auto n = ::pread(file.number(), out.data(), out.size(), static_cast<off_t>(offset));
  if (n < 0) return posix::failure("read a layer");
  out.resize(static_cast<std::size_t>(n));
  return out;
}

core::Result<core::client::depot::Swept> BlobStore::sweep(
    const std::set<core::client::depot::BlobKey>& kept) const {
  std::set<std::string> paths;
  for (const auto& [ns, digest] : kept) paths.insert(path(ns, digest));
  for (const auto& name : posix::list(directory_)) {
    const auto directory = directory_ + "/" + name;
    for (const auto& file : posix::list(directory)) {
      const auto whole = directory + "/" + file.substr(0, file.find('.'));
      if (!paths.contains(whole) && ::unlink((directory + "/" + file).c_str()) != 0)
        return posix::failure("remove " + whole);
    }
    ::rmdir(directory.c_str());  // only if it is empty
  }
  return core::client::depot::Swept{!stocked()};
}

}  // namespace agent::client::images
