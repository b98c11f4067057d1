// SPDX-License-Identifier: MPL-2.0
#include "core/server/storing.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/base/limits/load.h"
#include "core/model/log/event.h"

namespace core::server {
namespace {

// How long, and by how many entries, the database may lag behind what is applied. After a crash these entries
// are applied again, which takes little time compared to starting a process.
constexpr Duration kWriteAfter = std::chrono::milliseconds(100);
constexpr std::uint64_t kUnstoredMax = 4096;
// A transaction costs much the same for twice the changes: it rewrites the same index pages, and a row that
// changed twice only once. So under load the next write waits this many times as long as the last one took.
constexpr int kRestFactor = 5;
constexpr Duration kWriteAfterUnderLoad = std::chrono::milliseconds(500);
// After a write of this many bytes of entries it may wait longer still. In a wave of placements most
// allocations are then reported as running before they have a row, which is written once and not twice.
constexpr std::size_t kBulkBytes = 4 * limits::kMiB;
constexpr Duration kWriteAfterBulk = std::chrono::seconds(2);
// The rows of this many bytes of entries are written in a few milliseconds.
constexpr std::size_t kSoonWrittenBytes = 64 * limits::kKiB;
// At this lag the database cannot keep up, and applying waits for it.
constexpr std::uint64_t kUnstoredLimit = 4 * kUnstoredMax;
// The same in bytes of the entries that wait for the next write: one plan may hold thousands of allocations.
// This bounds the memory for unwritten rows, and what a start after a crash has to apply and write again.
constexpr std::size_t kUngatheredBytesLimit = 48 * limits::kMiB;
// This much is applied in about 20 us. Waking a thread and being woken by it takes more than twice that.
constexpr std::size_t kSmallBytes = 4 * 1024;
constexpr std::size_t kSmallEntries = 4;
// How long to wait before looking whether a full disk has space again, or another program is done.
constexpr Duration kFullAgain = std::chrono::milliseconds(500);
constexpr Duration kLockedAgain = std::chrono::milliseconds(100);
// Most programs lock the database only briefly: up to this time readers wait too, and nothing is reported.
constexpr Duration kLockedGrace = std::chrono::seconds(5);
constexpr Duration kTellAgain = std::chrono::minutes(1);
// While the write-ahead log cannot restart because a reader uses it, every transaction appends the same index
// pages to it again: write less often.
constexpr Duration kWriteAfterWithLargeLog = std::chrono::seconds(5);

bool restores(const raft::Entry& entry) { return entry.type == model::SnapshotRestored::kType; }

std::size_t bytes_of(const std::vector<raft::Entry>& entries) {
  std::size_t bytes = 0;
  for (const auto& entry : entries) bytes += entry.payload->size();
  return bytes;
}

// The loop reacts to a whole batch in one step.
std::vector<raft::Entry> take_entries(std::vector<raft::Entry>& queued) {
  auto end = queued.begin();
  for (std::size_t bytes = 0; end != queued.end() && bytes < limits::kApplyBatchBytesMax; ++end)
    bytes += end->payload->size();
  if (end == queued.end()) return std::exchange(queued, {});
  std::vector<raft::Entry> batch(std::make_move_iterator(queued.begin()), std::make_move_iterator(end));
  queued.erase(queued.begin(), end);
  return batch;
}

// An entry that restores a snapshot is small but takes long.
bool is_small(const std::vector<raft::Entry>& entries) {
  return entries.size() <= kSmallEntries && std::none_of(entries.begin(), entries.end(), restores) &&
         bytes_of(entries) <= kSmallBytes;
}

}  // namespace

void Storing::add(std::vector<raft::Entry> entries) {
  std::move(entries.begin(), entries.end(), std::back_inserter(queued_));
}

void Storing::install() {
  queued_.clear();
  install_ = true;
}

std::optional<Status> Storing::has(Index index) {
  ASSERT(index <= applied_);
  if (index <= stored_) return ok_status();
  if (refusal_) return Status(*refusal_);
  wanted_ = std::max(wanted_, index);
  return std::nullopt;
}

bool Storing::far_behind() const {
  const auto unwritten = ungathered_bytes_ + (database_ == Database::rests ? 0 : gathered_bytes_);
  return stored_ < applied_ && (trouble_ || unwritten > kSoonWrittenBytes);
}

Storing::Step Storing::next(Instant now, bool behind) {
  if (busy_) return Rest{};
  if (load_) {
    if (write_at_ && now < *write_at_) return Rest{};
    busy_ = true;
    return Load{};
  }
  if (database_ == Database::written) return behind ? Step(Rest{}) : Step(Finish{});
  if (install_) {
    if (database_ == Database::writing || (trouble_ && write_at_ && now < *write_at_)) return Rest{};
    install_ = false;
    busy_ = true;
    return Install{};
  }
  if (database_ == Database::rests && stored_ < applied_ && write_wanted(now)) {
    write_at_.reset();
    write_begun_ = now;
    busy_ = true;
    return Gather{};
  }
  if (queued_.empty() || must_wait()) return Rest{};
  const bool small = is_small(queued_);
  if (small && behind) return Rest{};
  busy_ = true;
  auto batch = take_entries(queued_);
  ungathered_bytes_ += bytes_of(batch);
  return Apply{std::move(batch), small};
}

// After a failed write, only the time starts the next one.
bool Storing::write_wanted(Instant now) const {
  return (write_at_ && now >= *write_at_) ||
         (!trouble_ && (wanted_ > stored_ || applied_.value - stored_.value >= kUnstoredMax ||
                        ungathered_bytes_ >= kUngatheredBytesLimit));
}

// If the database itself waits for disk space or for another program, applying does not wait for it, unless
// the next entries replace the state.
bool Storing::must_wait() const {
  const bool writing = database_ == Database::writing;
  if (std::any_of(queued_.begin(), queued_.end(), restores)) return writing || trouble_;
  return writing && !trouble_ &&
         (applied_.value - stored_.value >= kUnstoredLimit || ungathered_bytes_ >= kUngatheredBytesLimit);
}

std::optional<Instant> Storing::next_wake() const {
  const bool waits = !busy_ && database_ == Database::rests && (load_ || install_ || stored_ < applied_);
  return waits ? write_at_ : std::nullopt;
}

Duration Storing::write_after() const {
  if (large_log_) return kWriteAfterWithLargeLog;
  return std::clamp(write_took_ * kRestFactor, kWriteAfter,
                    gathered_bytes_ >= kBulkBytes ? kWriteAfterBulk : kWriteAfterUnderLoad);
}

void Storing::loaded() {
  load_ = false;
  installed(stored_);
}

void Storing::applied(Index index, Instant now) {
  busy_ = false;
  applied_ = index;
  if (!write_at_ && stored_ < applied_) write_at_ = now + write_after();
}

void Storing::installed(Index index) {
  busy_ = false;
  applied_ = stored_ = index;
  ungathered_bytes_ = 0;
  write_at_.reset();
  end_trouble();
}

void Storing::gathered(Index up_to) {
  busy_ = false;
  database_ = Database::writing;
  writing_up_to_ = up_to;
  gathered_bytes_ = std::exchange(ungathered_bytes_, 0);
}

void Storing::written(bool large_log, Instant now) {
  database_ = Database::written;
  write_took_ = now - write_begun_;
  large_log_ = large_log;
  if (!large_log || (log_told_ && now - *log_told_ < kTellAgain)) return;
  log_told_ = now;
  notices_.push_back({Notice::What::large_log});
}

void Storing::finished(Instant now) {
  database_ = Database::rests;
  stored_ = writing_up_to_;
  if (stored_ < applied_ && !write_at_) write_at_ = now + write_after();
  end_trouble();
}

bool Storing::failed(const Error& error, Instant now) {
  if (error.code != Errc::no_space && error.code != Errc::busy) {
    busy_ = true;  // for good: next() has nothing more to do
    return false;
  }
  if (database_ == Database::written) {
    database_ = Database::rests;
  } else {
    busy_ = false;
    install_ = install_ || !load_;
  }
  if (!trouble_) trouble_ = Trouble{};
  if (error.code == Errc::busy) {
    write_at_ = now + kLockedAgain;
    tell_locked(error, now);
    return true;
  }
  write_at_ = now + kFullAgain;
  refuse({error.code,
          "the disk is full, the newest changes cannot be read until it has space: " + error.detail});
  if (!std::exchange(trouble_->full, true)) notices_.push_back({Notice::What::full, error});
  return true;
}

void Storing::tell_locked(const Error& error, Instant now) {
  auto& [full, since, told] = *trouble_;
  if (!since) since = now;
  if (now - *since < kLockedGrace) return;
  refuse(
      {Errc::unavailable,
       "another program has the state database locked, the newest changes cannot be read until it is done: " +
           error.detail});
  if (told && now - *told < kTellAgain) return;
  told = now;
  notices_.push_back({Notice::What::locked, error});
}

void Storing::refuse(Error reason) {
  refusal_ = std::move(reason);
  wanted_ = {};
}

void Storing::end_trouble() {
  refusal_.reset();
  const auto was = std::exchange(trouble_, std::nullopt);
  if (was && was->locked_told) notices_.push_back({Notice::What::free});
  if (was && was->full) notices_.push_back({Notice::What::has_space});
}

}  // namespace core::server
