// SPDX-License-Identifier: MPL-2.0
#include "store/history/shelf.h"

#include <algorithm>

#include "store/snapshot/format.h"

namespace store::history {
namespace {

// With less than this free, the history makes room for the log and the state.
constexpr std::uint64_t kFreeBytesLeast = 512 * core::limits::kMiB;
constexpr std::string_view kMarkSuffix = ".db";

std::string mark_name(const log::EntryId& last) { return snapshot::name_of(last) + std::string(kMarkSuffix); }

std::optional<log::EntryId> mark_of_name(std::string_view name) {
  if (!name.ends_with(kMarkSuffix)) return std::nullopt;
  return snapshot::parse_name(name.substr(0, name.size() - kMarkSuffix.size()));
}

Result<std::vector<std::string>> names_if_there(Env& env, const std::string& directory) {
  auto names = env.list(directory);
  if (!names.ok() && names.error().code == Errc::not_found) return std::vector<std::string>();
  return names;
}

}  // namespace

std::string history_directory(const std::string& directory) { return directory + "/history"; }

Result<std::unique_ptr<File>> Shelf::open_either(const char* live, const std::string& name) const {
  auto file = env_.open(directory_ + live + name, Open::read);
  if (file.ok() || file.error().code != Errc::not_found) return file;
  return env_.open(history_directory(directory_) + "/" + name, Open::read);
}
Result<std::unique_ptr<File>> Shelf::open(const ShelvedSegment& segment) const {
  return open_either("/log/", log::segment_name(segment.header.first));
}
Result<std::unique_ptr<File>> Shelf::open(const Mark& mark) const {
  return open_either("/snapshots/", mark_name(mark.last));
}

Result<ShelvedSegment> Shelf::describe(Index first, bool retired) {
  if (const auto known = retired_.find(first); retired && known != retired_.end()) return known->second;
  ShelvedSegment out;
  out.retired = retired;
  TRY(const auto file, open_either("/log/", log::segment_name(first)));
  TRY(out.bytes, file->size());
  TRY(const auto head,
      file->read_exactly(0, std::min<std::uint64_t>(out.bytes, log::kHeaderBytes + log::kRecordBytes)));
  if (head.size() < log::kHeaderBytes) return Error{Errc::corrupt, file->path() + ": has no header"};
  TRY(out.header, log::decode_segment_header(ByteView(head).substr(0, log::kHeaderBytes)));
  if (const auto record =
          log::parse_record(ByteView(head).substr(log::kHeaderBytes), log::salt_of(out.header)))
    out.begun = record->entry.time;
  if (retired) retired_.emplace(first, out);
  return out;
}

// The history begins again where the log does: behind a snapshot from the leader, or a lost segment.
Status Shelf::list_segments(const Names& live, const Names& retired, Index last) {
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

Status Shelf::list_marks(const Names& live, const Names& retired, Index last) {
  std::map<Index, Mark> found;
  const auto first = segments_.front().header.first;
  if (first == Index{1}) found[Index{}] = Mark{.last = {}, .bytes = 0, .retired = true};
  for (const auto* names : {&live, &retired})
    for (const auto& name : *names)
      if (const auto id = mark_of_name(name); id && id->index.next() >= first && id->index <= last)
        found[id->index] = Mark{.last = *id, .bytes = 0, .retired = names == &retired};
  for (auto& [index, mark] : found) {
    if (damaged_.contains(index)) continue;
    if (index > Index{}) {
      const auto file = open(mark);
      if (!file.ok() && file.error().code == Errc::not_found) continue;  // Raft has just removed it
      if (!file.ok()) return file.error();
      TRY(mark.bytes, (*file)->size());
    }
    marks_.push_back(mark);
  }
  return core::ok_status();
}

// The live directories are listed first, so that a file that moves meanwhile is not missed.
Status Shelf::look(Index last) {
  TRY(const auto segments, env_.list(directory_ + "/log"));
  TRY(const auto marks, names_if_there(env_, directory_ + "/snapshots"));
  TRY(const auto retired, names_if_there(env_, history_directory(directory_)));
  TRY(list_segments(segments, retired, last));
  marks_.clear();
  if (!segments_.empty()) TRY(list_marks(marks, retired, last));
  if (marks_.empty())
    return Error{Errc::not_found, "this server has no snapshot from which its log continues"};
  return core::ok_status();
}

const ShelvedSegment& Shelf::holding(Index index) const {
  ASSERT(index > begin());
  return *std::prev(std::partition_point(segments_.begin(), segments_.end(), [&](const ShelvedSegment& one) {
    return one.header.first <= index;
  }));
}

const Mark& Shelf::mark_at(Index index) const {
  ASSERT(index >= begin());
  return *std::prev(std::partition_point(marks_.begin(), marks_.end(),
                                         [&](const Mark& one) { return one.last.index <= index; }));
}

std::uint64_t Shelf::retired_bytes_from(Index begin) const {
  std::uint64_t bytes = 0;
  const auto needed = holding(begin.next()).header.first;
  for (const auto& segment : segments_)
    bytes += segment.retired && segment.header.first >= needed ? segment.bytes : 0;
  for (const auto& mark : marks_) bytes += mark.retired && mark.last.index >= begin ? mark.bytes : 0;
  return bytes;
}

// Marks go first, and segments from the oldest on: whenever this is interrupted, what is left is whole.
Status Shelf::remove_before(Index begin) {
  const auto needed = holding(begin.next()).header.first;
  const auto directory = history_directory(directory_);
  TRY(const auto names, names_if_there(env_, directory));
  for (const auto& name : names)
    if (const auto mark = mark_of_name(name); mark && mark->index < begin)
      TRY(env_.remove(directory + "/" + name));
  for (const auto& name : names)
    if (const auto first = log::first_of_name(name); first && *first < needed)
      TRY(env_.remove(directory + "/" + name));
  std::erase_if(retired_, [&](const auto& known) { return known.first < needed; });
  std::erase_if(segments_,
                [&](const ShelvedSegment& one) { return one.retired && one.header.first < needed; });
  // The empty state stays as long as the first segment does.
  std::erase_if(marks_, [&](const Mark& one) {
    return one.last.index < begin && (one.bytes > 0 || segments_.front().header.first > Index{1});
  });
  return core::ok_status();
}

// So marks never take more of the disk than the log does, and applying the log from the nearest mark takes
// about as long as loading that.
Status Shelf::thin_marks() {
  std::vector<Mark> kept{marks_.front()};
  for (const auto& mark : std::span(marks_).subspan(1)) {
    std::uint64_t between = 0;
    for (const auto& segment : segments_)
      if (segment.header.first > kept.back().last.index && segment.header.first <= mark.last.index)
        between += segment.bytes;
    if (mark.retired && mark.bytes > between)
      TRY(env_.remove(history_directory(directory_) + "/" + mark_name(mark.last)));
    else
      kept.push_back(mark);
  }
  marks_ = std::move(kept);
  return core::ok_status();
}

Status Shelf::prune(const Retention& retention, core::WallTime now, std::uint64_t other_bytes) {
  TRY(thin_marks());
  TRY(const auto free, env_.free_bytes(directory_));
  auto allowed = retention.bytes - std::min(retention.bytes, other_bytes);
  if (free < kFreeBytesLeast) {
    const auto taken = retired_bytes_from(begin());
    allowed = std::min(allowed, taken - std::min(taken, kFreeBytesLeast - free));
  }
  // All entries before a segment are older than its first.
  Index expired;
  for (const auto& segment : segments_)
    if (segment.begun.set() && now - segment.begun > retention.time) expired = segment.header.first.prev();
  auto mark = marks_.begin();
  for (; mark->retired && std::next(mark) != marks_.end(); ++mark) {
    const bool old = retention.time == core::Duration::zero() || std::next(mark)->last.index <= expired;
    if (!old && retired_bytes_from(mark->last.index) <= allowed) break;
  }
  return remove_before(mark->last.index);
}

Status Shelf::forget_after(Index last) {
  const auto directory = history_directory(directory_);
  TRY(const auto names, names_if_there(env_, directory));
  for (const auto& name : names) {
    const auto mark = mark_of_name(name);
    if (mark ? mark->index > last : log::first_of_name(name).value_or(Index{}) > last)
      TRY(env_.remove(directory + "/" + name));
  }
  return core::ok_status();
}

}  // namespace store::history
