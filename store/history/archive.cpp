// SPDX-License-Identifier: MPL-2.0
#include "store/history/archive.h"

#include <algorithm>
#include <span>

#include "core/base/limits.h"
#include "store/snapshot/format.h"

namespace store::history {
namespace {

constexpr std::string_view kCheckpointSuffix = ".db";

std::string checkpoint_name(const log::EntryId& last) {
  return snapshot::name_of(last) + std::string(kCheckpointSuffix);
}

std::optional<log::EntryId> checkpoint_of_name(std::string_view name) {
  if (!name.ends_with(kCheckpointSuffix)) return std::nullopt;
  return snapshot::parse_name(name.substr(0, name.size() - kCheckpointSuffix.size()));
}

Result<std::vector<std::string>> names_if_there(Env& env, const std::string& directory) {
  auto names = env.list(directory);
  if (!names.ok() && names.error().code == Errc::not_found) return std::vector<std::string>();
  return names;
}

}  // namespace

std::string history_directory(const std::string& directory) { return directory + "/history"; }

Result<std::unique_ptr<File>> Archive::open_either(const char* live, const std::string& name) const {
  auto file = env_.open(directory_ + live + name, Open::read);
  if (file.ok() || file.error().code != Errc::not_found) return file;
  return env_.open(history_directory(directory_) + "/" + name, Open::read);
}
Result<std::unique_ptr<File>> Archive::open(const ArchivedSegment& segment) const {
  return open_either("/log/", log::segment_name(segment.header.first));
}
Result<std::unique_ptr<File>> Archive::open(const Checkpoint& checkpoint) const {
  return open_either("/snapshots/", checkpoint_name(checkpoint.last));
}

Result<ArchivedSegment> Archive::describe(Index first, bool retired) {
  if (const auto known = retired_.find(first); retired && known != retired_.end()) return known->second;
  ArchivedSegment out;
  out.retired = retired;
  TRY(const auto file, open_either("/log/", log::segment_name(first)));
  TRY(out.bytes, file->size());
  TRY(const auto head,
      file->read_exactly(0, std::min<std::uint64_t>(out.bytes, log::kHeaderBytes + log::kRecordBytes)));
  if (head.size() < log::kHeaderBytes)
    return Error{Errc::corrupt, file->path() + ": the history file has no header"};
  TRY(out.header, log::decode_segment_header(ByteView(head).substr(0, log::kHeaderBytes)));
  if (const auto record =
          log::parse_record(ByteView(head).substr(log::kHeaderBytes), log::salt_of(out.header)))
    out.begun = record->entry.time;
  if (retired) retired_.emplace(first, out);
  return out;
}

// The history begins again where the log does: behind a snapshot from the leader, or a lost segment.
Status Archive::list_segments(const Names& live, const Names& retired, Index last) {
  std::map<Index, bool> firsts;  // whether it is retired
  for (const auto* names : {&live, &retired})
    for (const auto& name : *names)
      if (const auto first = log::first_of_name(name); first && *first <= last.next())
        firsts[*first] = names == &retired;
  segments_.clear();
  for (const auto& [first, is_retired] : firsts) {
    auto segment = describe(first, is_retired);
    const bool lost =
        !segment.ok() && (segment.error().code == Errc::corrupt || segment.error().code == Errc::not_found);
    if (!segment.ok() && !lost) return std::move(segment).error();
    if (lost || segment->header.reset) segments_.clear();
    if (!lost) segments_.push_back(*segment);
  }
  return core::ok_status();
}

Status Archive::list_checkpoints(const Names& live, const Names& retired, Index last) {
  std::map<Index, Checkpoint> found;
  const auto first = segments_.front().header.first;
  if (first == Index{1}) found[Index{}] = Checkpoint{.last = {}, .bytes = 0, .retired = true};
  for (const auto* names : {&live, &retired})
    for (const auto& name : *names)
      if (const auto id = checkpoint_of_name(name); id && id->index.next() >= first && id->index <= last)
        found[id->index] = Checkpoint{.last = *id, .bytes = 0, .retired = names == &retired};
  for (auto& [index, checkpoint] : found) {
    if (damaged_.contains(index)) continue;
    if (index > Index{}) {
      const auto file = open(checkpoint);
      if (!file.ok() && file.error().code == Errc::not_found) continue;  // Raft has just removed it
      if (!file.ok()) return file.error();
      TRY(checkpoint.bytes, (*file)->size());
    }
    checkpoints_.push_back(checkpoint);
  }
  return core::ok_status();
}

// The live directories are listed first, so that a file that moves meanwhile is not missed.
Status Archive::look(Index last) {
  TRY(const auto segments, env_.list(directory_ + "/log"));
  TRY(const auto checkpoints, names_if_there(env_, directory_ + "/snapshots"));
  TRY(const auto retired, names_if_there(env_, history_directory(directory_)));
  TRY(list_segments(segments, retired, last));
  checkpoints_.clear();
  if (!segments_.empty()) TRY(list_checkpoints(checkpoints, retired, last));
  if (checkpoints_.empty())
    return Error{Errc::not_found, "this server has no snapshot from which its log continues"};
  return core::ok_status();
}

const ArchivedSegment& Archive::holding(Index index) const {
  ASSERT(index > begin());
  return *std::prev(std::partition_point(segments_.begin(), segments_.end(), [&](const ArchivedSegment& one) {
    return one.header.first <= index;
  }));
}

const Checkpoint& Archive::checkpoint_at(Index index) const {
  ASSERT(index >= begin());
  return *std::prev(std::partition_point(checkpoints_.begin(), checkpoints_.end(),
                                         [&](const Checkpoint& one) { return one.last.index <= index; }));
}

std::uint64_t Archive::retired_bytes_from(Index begin) const {
  std::uint64_t bytes = 0;
  const auto needed = holding(begin.next()).header.first;
  for (const auto& segment : segments_)
    bytes += segment.retired && segment.header.first >= needed ? segment.bytes : 0;
  for (const auto& checkpoint : checkpoints_)
    bytes += checkpoint.retired && checkpoint.last.index >= begin ? checkpoint.bytes : 0;
  return bytes;
}

// Checkpoints go first, and segments from the oldest on: whenever this is interrupted, what is left is whole.
Status Archive::remove_before(Index begin) {
  const auto needed = holding(begin.next()).header.first;
  const auto directory = history_directory(directory_);
  TRY(const auto names, names_if_there(env_, directory));
  for (const auto& name : names)
    if (const auto checkpoint = checkpoint_of_name(name); checkpoint && checkpoint->index < begin)
      TRY(env_.remove(directory + "/" + name));
  for (const auto& name : names)
    if (const auto first = log::first_of_name(name); first && *first < needed)
      TRY(env_.remove(directory + "/" + name));
  std::erase_if(retired_, [&](const auto& known) { return known.first < needed; });
  std::erase_if(segments_,
                [&](const ArchivedSegment& one) { return one.retired && one.header.first < needed; });
  // The empty state stays as long as the first segment does.
  std::erase_if(checkpoints_, [&](const Checkpoint& one) {
    return one.last.index < begin && (one.bytes > 0 || segments_.front().header.first > Index{1});
  });
  return core::ok_status();
}

// So checkpoints never take more of the disk than the log does, and applying the log from the nearest
// checkpoint takes about as long as loading that.
Status Archive::thin_checkpoints() {
  std::vector<Checkpoint> kept{checkpoints_.front()};
  for (const auto& checkpoint : std::span(checkpoints_).subspan(1)) {
    std::uint64_t between = 0;
    for (const auto& segment : segments_)
      if (segment.header.first > kept.back().last.index && segment.header.first <= checkpoint.last.index)
        between += segment.bytes;
    if (checkpoint.retired && checkpoint.bytes > between)
      TRY(env_.remove(history_directory(directory_) + "/" + checkpoint_name(checkpoint.last)));
    else
      kept.push_back(checkpoint);
  }
  checkpoints_ = std::move(kept);
  return core::ok_status();
}

Status Archive::prune(const Retention& retention, core::WallTime now, std::uint64_t other_bytes) {
  TRY(thin_checkpoints());
  TRY(const auto free, env_.free_bytes(directory_));
  auto allowed = retention.bytes - std::min(retention.bytes, other_bytes);
  if (free < core::limits::kHistoryFreeBytesMin) {
    const auto taken = retired_bytes_from(begin());
    allowed = std::min(allowed, taken - std::min(taken, core::limits::kHistoryFreeBytesMin - free));
  }
  // All entries before a segment are older than its first.
  Index expired;
  for (const auto& segment : segments_)
    if (segment.begun.set() && now - segment.begun > retention.time) expired = segment.header.first.prev();
  auto checkpoint = checkpoints_.begin();
  for (; checkpoint->retired && std::next(checkpoint) != checkpoints_.end(); ++checkpoint) {
    const bool old = retention.time == core::Duration::zero() || std::next(checkpoint)->last.index <= expired;
    if (!old && retired_bytes_from(checkpoint->last.index) <= allowed) break;
  }
  return remove_before(checkpoint->last.index);
}

Status Archive::forget_after(Index last) {
  const auto directory = history_directory(directory_);
  TRY(const auto names, names_if_there(env_, directory));
  for (const auto& name : names) {
    const auto checkpoint = checkpoint_of_name(name);
    if (checkpoint ? checkpoint->index > last : log::first_of_name(name).value_or(Index{}) > last)
      TRY(env_.remove(directory + "/" + name));
  }
  return core::ok_status();
}

}  // namespace store::history
