// SPDX-License-Identifier: MPL-2.0
// One open segment file of the log: appends batches, reads verified entries.
//
// For every kCheckpointEvery-th entry the offset and the digest before it are kept in memory. So a million
// entries need a few hundred kilobytes, and every read is verified against a digest from memory.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "store/log/format.h"

namespace store::log {

inline constexpr std::uint64_t kCheckpointEvery = 64;

class Segment {
 public:
  // A new segment, or an existing one whose entries are then added with note(). `env` must outlive it.
  Segment(Env& env, std::unique_ptr<File> file, const SegmentHeader& header, std::uint64_t capacity);

  const SegmentHeader& header() const { return header_; }
  const std::string& path() const { return path_; }
  Index first() const { return header_.first; }
  // The last entry, or the one before first() if the segment is empty.
  EntryId last() const { return last_; }
  const Digest& last_digest() const { return last_digest_; }
  bool empty() const { return last_.index < header_.first; }
  // The offset after the last record.
  std::uint64_t end() const { return end_; }
  std::uint64_t capacity() const { return capacity_; }

  // Bytes needed for `entries` and a seal.
  static std::uint64_t size_of(std::span<const Entry> entries);
  bool fits(std::span<const Entry> entries) const { return end_ + size_of(entries) <= capacity_; }

  // Writes the header and a first batch (which may be empty), and syncs once.
  // REQUIRES: the file is all zeros; the entries fit and continue the digest chain.
  Status begin(std::span<const Entry> entries, Bytes& scratch);
  // Writes one batch and syncs once. After a failure nothing more may be appended.
  // REQUIRES: the header is written; the entries fit and continue the digest chain.
  Status append(std::span<const Entry> entries, Bytes& scratch);
  // Adds an entry that was read from the file at offset end(). REQUIRES: verified.
  void note(const Entry& entry);

  // Reads from `from` to `last`, or until about `bytes_max` were read, but at least one entry; each is
  // verified.
  // REQUIRES: first() <= from <= last <= this->last().index.
  Result<std::vector<Entry>> read(Index from, Index last, std::size_t bytes_max);
  // Drops the entries after `last` from this object. They stay in the file but no longer belong to the log.
  // REQUIRES: first() - 1 <= last.index <= this->last().index; a newer segment starts after `last`.
  void end_at(EntryId last, const Digest& digest);
  // The index from which the rest of the segment takes at most `bytes`; rounded, but never more than `bytes`.
  Index tail_of(std::uint64_t bytes) const;

  // Makes durable what an earlier process wrote, and overwrites [end(), dirty_end) with zeros. If a sync of
  // that process failed, the kernel may have dropped pages and marked them clean, so another sync would not
  // write them. Therefore the last batch, which begins at `last_batch`, is written again.
  Status settle(std::uint64_t last_batch, std::uint64_t dirty_end);
  // Closes the file until it is read again, so that a log with many segments does not keep a descriptor for
  // each.
  void rest() { file_.reset(); }

 private:
  struct Checkpoint {
    std::uint64_t offset;
    Digest previous;
  };
  void encode(std::span<const Entry> entries, Bytes& out) const;
  Result<File*> open_file();
  Status write_and_sync(std::uint64_t offset, ByteView bytes, std::span<const Entry> entries);

  Env* env_;
  std::unique_ptr<File> file_;  // null after rest()
  std::string path_;
  SegmentHeader header_;
  Digest salt_;
  std::uint64_t capacity_;
  std::uint64_t end_ = kHeaderBytes;
  EntryId last_;
  Digest last_digest_;
  std::vector<Checkpoint> checkpoints_;
};

// Creates a segment of at least `bytes_min` in the log's directory: durably, and under its final name only
// once it is whole. Returns its size.
Result<std::uint64_t> create_segment(Env& env, const std::string& directory, const SegmentHeader& header,
                                     std::span<const Entry> entries, std::uint64_t bytes_min);

}  // namespace store::log
