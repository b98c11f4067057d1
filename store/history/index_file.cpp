// SPDX-License-Identifier: MPL-2.0
#include "store/history/index_file.h"

#include <algorithm>

#include "core/base/binary.h"
#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "store/history/block.h"

namespace store::history {
namespace {

constexpr std::size_t kBlockHistoryEntries = 256;
constexpr std::size_t kPagePostings = 511;  // with their checksum 4 KiB
constexpr std::size_t kWordBytes = sizeof(std::uint64_t);
constexpr std::size_t kPageBytes = (kPagePostings + 1) * kWordBytes;
constexpr std::string_view kIndexFileMagic = "NMHIST02";
constexpr std::size_t kIndexFileFootBytes = 2 * kWordBytes + kIndexFileMagic.size();
constexpr std::size_t kLengthBytes = sizeof(std::uint32_t);
constexpr std::size_t kBlockBytesUsual = 16 * core::limits::kKiB;
constexpr std::size_t kBlockBytesMax = 16 * core::limits::kMiB;

std::uint32_t hash_of(std::string_view key) { return static_cast<std::uint32_t>(core::checksum(key)); }
std::uint32_t hash_in(std::uint64_t posting) { return static_cast<std::uint32_t>(posting >> 32); }
std::uint32_t block_in(std::uint64_t posting) { return static_cast<std::uint32_t>(posting); }

void append_checked(Bytes& out, ByteView bytes) {
  core::Writer sum;
  sum.u64(core::checksum(bytes));
  out.append(bytes).append(sum.bytes());
}

// The bytes that append_checked() was given.
Result<Bytes> read_checked(File& file, std::uint64_t offset, std::size_t size) {
  TRY(auto bytes, file.read_exactly(offset, size + kWordBytes));
  TRY(const auto sum, core::Reader(ByteView(bytes).substr(size)).u64());
  bytes.resize(size);
  if (sum != core::checksum(bytes))
    return Error{Errc::corrupt,
                 file.path() + ": offset " + std::to_string(offset) + ": does not match its checksum"};
  return bytes;
}

struct Table {
  File& file;
  std::uint64_t offset, postings;

  std::uint64_t pages() const { return (postings + kPagePostings - 1) / kPagePostings; }
  // Hashes are spread evenly, so the one sought is on this page or near it.
  std::uint64_t likely_page(std::uint32_t hash) const { return (postings * hash >> 32) / kPagePostings; }
  Result<std::vector<std::uint64_t>> page(std::uint64_t number) const {
    std::vector<std::uint64_t> out(std::min<std::uint64_t>(kPagePostings, postings - number * kPagePostings));
    TRY(const auto bytes, read_checked(file, offset + number * kPageBytes, out.size() * kWordBytes));
    core::Reader in(bytes);
    for (auto& posting : out) posting = in.u64().value();
    return out;
  }
};

Result<Table> table_of(File& file) {
  TRY(const auto size, file.size());
  if (size < kIndexFileFootBytes + kWordBytes) return Error{Errc::corrupt, file.path() + ": is truncated"};
  TRY(const auto foot, read_checked(file, size - kIndexFileFootBytes - kWordBytes, kIndexFileFootBytes));
  if (!foot.ends_with(kIndexFileMagic))
    return Error{Errc::corrupt, file.path() + ": has an unsupported format"};
  core::Reader in(foot);
  const auto offset = in.u64().value();
  return Table{file, offset, in.u64().value()};
}

Result<std::vector<std::uint32_t>> blocks_with(const Table& table, std::uint32_t hash) {
  auto number = table.likely_page(hash);
  for (; number > 0; --number) {
    TRY(const auto page, table.page(number));
    if (hash_in(page.front()) < hash) break;
  }
  std::vector<std::uint32_t> out;
  for (; number < table.pages(); ++number) {
    TRY(const auto page, table.page(number));
    for (const auto posting : page)
      if (hash_in(posting) == hash) out.push_back(block_in(posting));
    if (hash_in(page.back()) > hash) break;
  }
  return out;
}

Result<bool> walk_block(ByteView block, std::string_view key, const Visitor& visit) {
  TRY(const auto found, decode_block(block, key));
  return std::all_of(found.rbegin(), found.rend(), visit);
}

}  // namespace

void IndexFile::add(HistoryEntry history_entry) {
  newest_.push_back(std::move(history_entry));
  if (newest_.size() == kBlockHistoryEntries) end_block();
}

void IndexFile::end_block() {
  const auto first = static_cast<std::ptrdiff_t>(postings_.size());
  for (const auto& history_entry : newest_)
    for (const auto key : keys_of(history_entry))
      if (!key.empty()) postings_.push_back(std::uint64_t{hash_of(key)} << 32 | blocks_.size());
  std::sort(postings_.begin() + first, postings_.end());
  postings_.erase(std::unique(postings_.begin() + first, postings_.end()), postings_.end());
  core::Writer block;
  block.string(encode_block(newest_));
  append_checked(blocks_, block.bytes());
  newest_.clear();
}

Result<bool> IndexFile::walk(std::string_view key, const Visitor& visit) const {
  for (auto one = newest_.rbegin(); one != newest_.rend(); ++one) {
    const auto keys = keys_of(*one);
    if (std::find(keys.begin(), keys.end(), key) != keys.end() && !visit(*one)) return false;
  }
  const auto hash = hash_of(key);
  for (auto posting = postings_.rbegin(); posting != postings_.rend(); ++posting) {
    if (hash_in(*posting) != hash) continue;
    TRY(const auto block, core::Reader(ByteView(blocks_).substr(block_in(*posting))).string(kBlockBytesMax));
    TRY(const bool more, walk_block(block, key, visit));
    if (!more) return false;
  }
  return true;
}

Bytes IndexFile::finish() {
  if (!newest_.empty()) end_block();
  std::sort(postings_.begin(), postings_.end());
  core::Writer foot;
  foot.u64(blocks_.size());
  foot.u64(postings_.size());
  foot.raw(kIndexFileMagic);
  auto out = std::move(blocks_);
  for (std::size_t at = 0; at < postings_.size(); at += kPagePostings) {
    core::Writer page;
    for (const auto posting :
         std::span(postings_).subspan(at, std::min(kPagePostings, postings_.size() - at)))
      page.u64(posting);
    append_checked(out, page.bytes());
  }
  append_checked(out, foot.bytes());
  return out;
}

// Where a read begins depends on the one before: foot, table, blocks. So all files take each step together.
void read_ahead(std::span<const std::unique_ptr<File>> index_files, std::string_view key) {
  const auto hash = hash_of(key);
  for (const auto& file : index_files)
    if (const auto size = file->size(); size.ok())
      file->read_ahead(*size - std::min<std::uint64_t>(*size, kPageBytes), kPageBytes);
  std::vector<Table> tables;
  for (const auto& file : index_files) {
    const auto table = table_of(*file);
    if (!table.ok()) continue;
    const auto before = std::max<std::uint64_t>(table->likely_page(hash), 1) - 1;
    file->read_ahead(table->offset + before * kPageBytes, 3 * kPageBytes);
    tables.push_back(*table);
  }
  for (const auto& table : tables)
    if (const auto offsets = blocks_with(table, hash); offsets.ok())
      for (const auto offset : *offsets) table.file.read_ahead(offset, kBlockBytesUsual);
}

Result<bool> walk_index_file(File& file, std::string_view key, const Visitor& visit) {
  TRY(const auto table, table_of(file));
  TRY(const auto offsets, blocks_with(table, hash_of(key)));
  for (auto offset = offsets.rbegin(); offset != offsets.rend(); ++offset) {
    TRY(const auto head, file.read_exactly(*offset, kLengthBytes));
    const auto size = std::min<std::size_t>(core::Reader(head).u32().value(), kBlockBytesMax);
    TRY(const auto block, read_checked(file, *offset, kLengthBytes + size));
    TRY(const bool more, walk_block(ByteView(block).substr(kLengthBytes), key, visit));
    if (!more) return false;
  }
  return true;
}

}  // namespace store::history
