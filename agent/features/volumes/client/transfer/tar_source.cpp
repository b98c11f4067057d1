// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/transfer/tar_source.h"

#include <archive.h>
#include <archive_entry.h>
#include <linux/limits.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "agent/client/posix.h"
#include "core/base/limits/volume_moves.h"
#include "core/base/text/ascii.h"
#include "net/http/zip.h"

namespace agent::client::transfer {
namespace {

using copy::kBlockBytes;

// Bounds the memory of a batch, and its size.
constexpr std::int64_t kTarBatchBudget = 32 << 20, kTarEntryCost = 4 << 10, kTarEntryByteCost = 8;

// "a//b/" is "./a/b".
core::Result<std::string> path_in_tree(const char* name) {
  const std::string_view text = name != nullptr ? name : "";
  if (text.empty() || text.size() + 2 >= PATH_MAX) return core::invalid("a name is empty or too long");
  std::string out = copy::kWholeTree;
  for (const auto part : core::ascii::split(text, '/')) {
    if (part == ".." || text.starts_with('/'))
      return core::invalid(core::quoted(text) + " is outside the volume");
    if (!part.empty() && part != ".") out.append("/").append(part);
  }
  return out;
}

bool is_listed_before(std::string one, std::string other) {
  for (auto* path : {&one, &other}) std::ranges::replace(*path, '/', '\0');
  return one < other;
}

copy::Entry plain_directory(std::string path) {
  copy::Entry out;
  out.path = std::move(path);
  out.mode = S_IFDIR | 0755;
  return out;
}

copy::FileTime time_in_tar(time_t seconds, long nanoseconds) {
  return {seconds, static_cast<std::uint32_t>(nanoseconds)};
}

// libarchive does not compare the checksum of gzip, and tar has none for the data.
core::Status check_gzip_sum(int file) {
  net::http::Gunzip gunzip;
  core::Bytes block(kBlockBytes, '\0');
  for (off_t at = 0;;) {
    const auto size = ::pread(file, block.data(), block.size(), at);
    if (size < 0) return posix::failure("read");
    if (size == 0) return gunzip.finish();
    TRY(gunzip.add({block.data(), static_cast<std::size_t>(size)},
                   [](core::ByteView) { return core::ok_status(); }));
    at += size;
  }
}

}  // namespace

core::Error TarSource::damaged() const {
  const char* why = archive_error_string(in_.get());
  return {core::Errc::corrupt,
          std::string("it is no tar archive, or is damaged: ") + (why != nullptr ? why : "")};
}

core::Status TarSource::start(int file) {
  in_.reset(archive_read_new(), archive_read_free);
  for (const auto support :
       {archive_read_support_filter_gzip, archive_read_support_filter_bzip2, archive_read_support_filter_xz,
        archive_read_support_filter_zstd, archive_read_support_format_tar})
    support(in_.get());
  // Otherwise a header that was zeroed, or the end of the first of two archives, hides all that follows.
  if (archive_read_set_options(in_.get(), "tar:read_concatenated_archives") != ARCHIVE_OK) return damaged();
  seen_.clear();
  lost_acls_ = 0;
  ended_ = false;
  if (archive_read_open_fd(in_.get(), file, kBlockBytes) != ARCHIVE_OK) return damaged();
  return core::ok_status();
}

core::Status TarSource::open(int file) {
  TRY(start(file));
  if (struct stat info{}; ::fstat(file, &info) != 0 || !S_ISREG(info.st_mode)) return core::ok_status();
  if (archive_filter_code(in_.get(), 0) == ARCHIVE_FILTER_GZIP)
    if (const auto whole = check_gzip_sum(file); !whole.ok())
      return core::within("it is damaged", whole.error());
  while (!ended_) {
    TRY(fill_queue());
    queue_.clear();
  }
  if (::lseek(file, 0, SEEK_SET) != 0) return posix::failure("seek");
  total_ = bytes_;
  return start(file);
}

core::Result<copy::Entry> TarSource::entry_of(archive_entry* header) {
  copy::Entry out;
  TRY(auto path, path_in_tree(archive_entry_pathname(header)));
  if (const char* link = archive_entry_hardlink(header)) {
    TRY(const auto other, path_in_tree(link));
    const auto first = seen_.find(other);
    if (first == seen_.end() || S_ISDIR(first->second.mode))
      return core::invalid(path + " is a hard link to no earlier file");
    out = first->second;
    if (out.same_as.empty()) out.same_as = out.path;
    out.path = std::move(path);
    in_order_ = in_order_ && is_listed_before(out.same_as, out.path);
    return out;
  }
  out.path = std::move(path);
  out.mode = archive_entry_mode(header);
  // The device 0:0 is the whiteout of an overlay file system.
  if (S_ISBLK(out.mode) || (S_ISCHR(out.mode) && archive_entry_rdev(header) != 0))
    return core::Error{core::Errc::unsupported, out.path + " is a device file, which is not copied"};
  const auto uid = archive_entry_uid(header), gid = archive_entry_gid(header);
  if (std::min(uid, gid) < 0 || std::max(uid, gid) >= UINT32_MAX)
    return core::invalid(out.path + " has no valid owner");
  out.uid = static_cast<std::uint32_t>(uid);
  out.gid = static_cast<std::uint32_t>(gid);
  if (S_ISREG(out.mode)) out.size = static_cast<std::uint64_t>(archive_entry_size(header));
  if (const char* target = archive_entry_symlink(header); S_ISLNK(out.mode)) {
    out.target = target != nullptr ? target : "";
    out.mode = S_IFLNK | 0777;
  }
  out.modified = time_in_tar(archive_entry_mtime(header), archive_entry_mtime_nsec(header));
  out.accessed = archive_entry_atime_is_set(header) != 0
                     ? time_in_tar(archive_entry_atime(header), archive_entry_atime_nsec(header))
                     : out.modified;
  archive_entry_xattr_reset(header);
  const char* name = nullptr;
  const void* value = nullptr;
  for (std::size_t size = 0; archive_entry_xattr_next(header, &name, &value, &size) == ARCHIVE_OK;)
    if (!copy::is_of_host(name)) out.attributes[name].assign(static_cast<const char*>(value), size);
  if (archive_entry_acl_types(header) != 0 && !out.attributes.contains("system.posix_acl_access") &&
      !out.attributes.contains("system.posix_acl_default"))
    ++lost_acls_;
  if (S_ISDIR(out.mode)) directories_[out.path] = out;
  archive_entry_sparse_reset(header);
  if (archive_entry_sparse_count(header) == 0) bytes_ += out.size;
  for (la_int64_t from = 0, length = 0; archive_entry_sparse_next(header, &from, &length) == ARCHIVE_OK;)
    bytes_ += static_cast<std::uint64_t>(length);
  return out;
}

// Directories that the archive lacks, or has only later, come first.
core::Status TarSource::enqueue(copy::Entry entry) {
  if (const auto earlier = seen_.find(entry.path); earlier != seen_.end()) {
    if (S_ISDIR(entry.mode) && S_ISDIR(earlier->second.mode)) return core::ok_status();
    return core::invalid(entry.path + " occurs twice, or is a file or link with files below it");
  }
  if (seen_.size() >= core::limits::kMovedEntriesMax)
    return core::Error{core::Errc::too_large, "it has too many files"};
  if (entry.path != copy::kWholeTree)
    TRY(enqueue(plain_directory(entry.path.substr(0, entry.path.rfind('/')))));
  else if (!S_ISDIR(entry.mode))
    return core::invalid("its top is no directory");
  if (const auto own = directories_.find(entry.path); own != directories_.end() && S_ISDIR(entry.mode))
    entry = own->second;
  queue_.push_back(entry);
  seen_[entry.path] = entry;
  return core::ok_status();
}

core::Status TarSource::fill_queue() {
  while (queue_.empty() && !ended_) {
    archive_entry* header = nullptr;
    const int next = archive_read_next_header(in_.get(), &header);
    if (next == ARCHIVE_EOF) {
      ended_ = true;
      if (archive_filter_bytes(in_.get(), 0) == archive_read_header_position(in_.get()))
        return core::Error{core::Errc::corrupt,
                           "it is cut off: the mark at the end of an archive is missing"};
      return enqueue(plain_directory(copy::kWholeTree));
    }
    // A name that the locale "C" cannot express is kept as its bytes, with a warning. That is what we want.
    if (next != ARCHIVE_OK && (next != ARCHIVE_WARN || archive_errno(in_.get()) != EILSEQ)) return damaged();
    TRY(auto entry, entry_of(header));
    piece_ = {};
    piece_offset_ = 0;
    TRY(enqueue(std::move(entry)));
  }
  return core::ok_status();
}

// Leaves `piece_` empty at the end of the file.
core::Status TarSource::fill_piece() {
  while (piece_.empty()) {
    const void* data = nullptr;
    std::size_t size = 0;
    la_int64_t offset = 0;
    const int read = archive_read_data_block(in_.get(), &data, &size, &offset);
    if (read == ARCHIVE_EOF) break;
    if (read != ARCHIVE_OK) return damaged();
    if (size == 0) continue;
    const auto from = static_cast<std::uint64_t>(offset);
    if (offset < 0 || from < piece_offset_ || from + size > queue_.front().size)
      return core::Error{core::Errc::corrupt,
                         "the data of " + queue_.front().path + " does not fit its size"};
    piece_ = {static_cast<const char*>(data), size};
    piece_offset_ = from;
  }
  return core::ok_status();
}

core::Status TarSource::read_blocks(copy::Part& part, std::int64_t& budget) {
  TRY(fill_piece());
  do {
    if (piece_.empty()) break;
    const auto number = piece_offset_ / kBlockBytes, begin = number * kBlockBytes;
    core::Bytes block(std::min(kBlockBytes, part.entry.size - begin), '\0');
    while (!piece_.empty() && piece_offset_ < begin + kBlockBytes) {
      const auto taken = piece_.copy(&block[piece_offset_ - begin], begin + kBlockBytes - piece_offset_);
      piece_.remove_prefix(taken);
      piece_offset_ += taken;
      TRY(fill_piece());
    }
    budget -= std::ssize(block);
    if (const auto sum = sums_.sum(block); sum != core::Digest{}) {
      part.sums[number] = sum;
      blocks_[{at_.entry, number}] = std::move(block);
    }
  } while (budget > 0);
  if (!piece_.empty()) part.range.to = piece_offset_ / kBlockBytes;
  return core::ok_status();
}

core::Result<core::Bytes> TarSource::scan() {
  blocks_.clear();
  copy::Batch batch{total_, {}, {}};
  TRY(fill_queue());
  for (auto budget = kTarBatchBudget; budget > 0 && !queue_.empty();) {
    const auto& entry = queue_.front();
    const auto blocks = entry.same_as.empty() ? copy::blocks_of(entry.size) : 0;
    auto& part = batch.parts.emplace_back(copy::Part{entry, {at_.entry, at_.block, blocks}});
    budget -= kTarEntryCost + kTarEntryByteCost * std::ssize(copy::encode(entry));
    if (blocks > 0) TRY(read_blocks(part, budget));
    at_ =
        part.range.to < blocks ? copy::Position{at_.entry, part.range.to} : copy::Position{at_.entry + 1, 0};
    if (at_.block == 0) queue_.pop_front();
    TRY(fill_queue());
  }
  if (!queue_.empty()) batch.next = at_;
  return copy::encode(batch);
}

core::Result<core::Bytes> TarSource::answer(const copy::Request& request) {
  if (request.kind == copy::Request::Kind::scan) return scan();
  core::Bytes out;
  for (const auto& range : request.ranges) {
    for (auto number = range.from; number < range.to; ++number)
      if (const auto block = blocks_.find({range.entry, number}); block != blocks_.end())
        copy::add_extent(out, {number * kBlockBytes, block->second});
    copy::add_extent(out, {});
  }
  return out;
}

}  // namespace agent::client::transfer
