// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/transfer/tar_target.h"

#include <archive.h>
#include <archive_entry.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "agent/client/posix.h"

namespace agent::client::transfer {

using copy::kBlockBytes;

core::Status TarTarget::check(std::int64_t code) const {
  if (code >= ARCHIVE_OK) return core::ok_status();
  const char* why = archive_error_string(out_.get());
  return core::Error{core::Errc::io, std::string("write the archive: ") + (why != nullptr ? why : "")};
}

core::Status TarTarget::begin() {
  // libarchive frees an archive completely only when it is closed, which writes its end. The deleter disables
  // writing first, so that an abandoned export does not overwrite data that the next attempt can reuse.
  out_.reset(archive_write_new(), [this](archive* out) {
    file_ = -1;
    archive_write_close(out);
    archive_write_free(out);
  });
  TRY(check(archive_write_set_format_pax(out_.get())));
  TRY(check(archive_write_set_options(out_.get(), "hdrcharset=BINARY,xattrheader=SCHILY")));
  TRY(check(archive_write_set_bytes_per_block(out_.get(), 0)));  // so `offset_` is that of the next byte
  const auto write = [](archive* out, void* self, const void* data, std::size_t size) noexcept -> la_ssize_t {
    auto& target = *static_cast<TarTarget*>(self);
    const auto n = ::pwrite(target.file_, data, size, static_cast<off_t>(target.offset_));
    n < 0 ? archive_set_error(out, errno, "%s", std::strerror(errno))
          : void(target.offset_ += static_cast<std::uint64_t>(n));
    return n;
  };
  return check(archive_write_open(out_.get(), this, nullptr, write, nullptr));
}

core::Status TarTarget::write_header(const copy::Part& file) {
  const auto& entry = file.entry;
  const std::unique_ptr<archive_entry, void (*)(archive_entry*)> owned(archive_entry_new(),
                                                                       archive_entry_free);
  auto* header = owned.get();
  const auto name = [&](const std::string& path) { return top_ + path.substr(path.empty() ? 0 : 1); };
  archive_entry_set_pathname(header, name(entry.path).c_str());
  archive_entry_set_mode(header, entry.mode);
  archive_entry_set_uid(header, entry.uid);
  archive_entry_set_gid(header, entry.gid);
  archive_entry_set_mtime(header, entry.modified.seconds, entry.modified.nanoseconds);
  archive_entry_set_atime(header, entry.accessed.seconds, entry.accessed.nanoseconds);
  for (const auto& [key, value] : entry.attributes)
    archive_entry_xattr_add_entry(header, key.c_str(), value.data(), value.size());
  const auto size = entry.same_as.empty() ? entry.size : 0;
  archive_entry_set_size(header, static_cast<la_int64_t>(size));
  if (!entry.same_as.empty())
    archive_entry_set_hardlink(header, name(entry.same_as).c_str());
  else if (S_ISLNK(entry.mode))
    archive_entry_set_symlink(header, entry.target.c_str());
  if (file.sums.size() < copy::blocks_of(size)) {
    for (const auto& [block, sum] : file.sums)
      archive_entry_sparse_add_entry(
          header, static_cast<la_int64_t>(block * kBlockBytes),
          static_cast<la_int64_t>(std::min(kBlockBytes, size - block * kBlockBytes)));
    if (file.sums.empty()) archive_entry_sparse_add_entry(header, static_cast<la_int64_t>(size), 0);
  }
  return check(archive_write_header(out_.get(), header));
}

core::Status TarTarget::fetch() {
  fetched_.clear();
  std::vector<copy::Range> ranges;
  for (std::size_t i = 0; i < std::min<std::size_t>(needed_.size(), copy::kBlocksPerRead); ++i)
    ranges.push_back({needed_[i].entry, needed_[i].block, needed_[i].block + 1});
  TRY(const auto answer, read_(ranges));
  TRY(const auto extents, copy::decode_extents(answer));
  const core::Error other{core::Errc::corrupt, "the node has sent other data than was asked for"};
  if (extents.size() != ranges.size()) return other;
  for (std::size_t i = 0; i < ranges.size(); ++i) {
    auto& block = fetched_[needed_[i]];
    for (const auto& extent : extents[i]) {
      const auto inside = extent.offset - ranges[i].from * kBlockBytes;
      if (inside >= kBlockBytes) return other;
      block.resize(inside);
      block += extent.data;
    }
  }
  return core::ok_status();
}

core::Result<core::Bytes> TarTarget::next_block(std::size_t size, const core::Digest& sum) {
  core::Bytes block(size, '\0');
  if (::pread(file_, block.data(), size, static_cast<off_t>(offset_)) != std::ssize(block) ||
      sums_.sum(block) != sum) {
    if (!fetched_.contains(needed_.front())) TRY(fetch());
    block = std::move(fetched_.at(needed_.front()));
    block.resize(size);
    if (!live_ && sums_.sum(block) != sum)
      return core::Error{core::Errc::conflict, "the volume has changed while it was read"};
  }
  needed_.pop_front();
  return block;
}

// libarchive takes the zeros of a hole, and leaves them out.
core::Status TarTarget::write_data(const copy::Part& file) {
  static const core::Bytes kZeros(kBlockBytes, '\0');
  for (std::uint64_t number = 0; number < copy::blocks_of(file.entry.size); ++number) {
    const auto size = std::min(kBlockBytes, file.entry.size - number * kBlockBytes);
    const auto sum = file.sums.find(number);
    TRY(const auto block, sum == file.sums.end() ? core::Bytes() : next_block(size, sum->second));
    TRY(check(archive_write_data(out_.get(), (block.empty() ? kZeros : block).data(), size)));
  }
  return core::ok_status();
}

// The header of a file names its holes, so it waits for the file's last part.
core::Status TarTarget::take(copy::Batch batch) {
  for (auto& part : batch.parts) {
    const auto blocks = part.entry.same_as.empty() ? copy::blocks_of(part.entry.size) : 0;
    if (part.range.to > blocks ||
        (part.range.from > 0 && (files_.empty() || files_.back().entry.size != part.entry.size)))
      return core::Error{core::Errc::corrupt, "the node has sent its files out of order"};
    std::erase_if(part.sums, [](const auto& one) { return one.second == core::Digest{}; });
    for (const auto& [block, sum] : part.sums) needed_.push_back({part.range.entry, block});
    part.range.from > 0 ? files_.back().sums.merge(part.sums) : files_.push_back(std::move(part));
  }
  for (const std::size_t open = batch.next && batch.next->block > 0 ? 1 : 0; files_.size() > open;
       files_.pop_front()) {
    TRY(write_header(files_.front()));
    if (files_.front().entry.same_as.empty()) TRY(write_data(files_.front()));
  }
  return core::ok_status();
}

core::Status TarTarget::finish() {
  TRY(check(archive_write_close(out_.get())));
  if (::ftruncate(file_, static_cast<off_t>(offset_)) != 0 || ::fsync(file_) != 0)
    return posix::failure("write the archive");
  return core::ok_status();
}

}  // namespace agent::client::transfer
