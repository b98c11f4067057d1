// SPDX-License-Identifier: MPL-2.0
#include "store/history/journal.h"

#include <algorithm>

#include "core/base/text/integer.h"
#include "store/replace_file.h"

namespace store::history {
namespace {

constexpr std::string_view kChapterSuffix = ".idx";
// One follows the server, and one fills a gap.
constexpr std::ptrdiff_t kGrowingMax = 2;
// Read one after the other, each chapter that is not cached costs several waits for the disk.
constexpr std::size_t kChaptersAtOnce = 32;

std::optional<Journal::Range> range_of_name(std::string_view name) {
  const auto dash = name.find('-');
  if (!name.ends_with(kChapterSuffix) || dash == name.npos) return std::nullopt;
  name.remove_suffix(kChapterSuffix.size());
  const auto first = core::parse_integer<std::uint64_t>(name.substr(0, dash));
  const auto last = core::parse_integer<std::uint64_t>(name.substr(dash + 1));
  if (!first || !last || *first > *last) return std::nullopt;
  return Journal::Range{{*first}, {*last}};
}

}  // namespace

Result<Journal> Journal::open(Env& env, std::string directory, core::Index last, std::size_t chapter_bytes) {
  Journal out(env, std::move(directory), chapter_bytes);
  TRY(const auto names, env.list(out.directory_));
  for (const auto& name : names) {
    if (name.find(kChapterSuffix) == name.npos) continue;
    const auto path = out.directory_ + "/" + name;
    const auto range = range_of_name(name);
    const auto gap = range ? out.gap_in(*range) : std::nullopt;
    if (!gap || gap->first != range->first || gap->last != range->last || range->last > last) {
      TRY(env.remove(path));  // also one that was not finished
      continue;
    }
    TRY(const auto file, env.open(path, Open::read));
    TRY(const auto bytes, file->size());
    out.chapters_[range->first] = {range->last, bytes, nullptr};
  }
  return out;
}

std::string Journal::path_of(const Chapters::value_type& chapter) const {
  return directory_ + "/" + to_string(chapter.first) + "-" + to_string(chapter.second.last) +
         std::string(kChapterSuffix);
}

std::optional<Journal::Range> Journal::gap_in(Range wanted) const {
  auto chapter = chapters_.upper_bound(wanted.first);
  if (chapter != chapters_.begin()) --chapter;
  for (; chapter != chapters_.end() && chapter->first <= wanted.first; ++chapter)
    wanted.first = std::max(wanted.first, chapter->second.last.next());
  if (wanted.first > wanted.last) return std::nullopt;
  if (chapter != chapters_.end()) wanted.last = std::min(wanted.last, chapter->first.prev());
  return wanted;
}

Status Journal::add(Range entries, std::vector<Happening> happenings) {
  const auto grows = [](const auto& chapter) { return chapter.second.growing != nullptr; };
  auto chapter = chapters_.lower_bound(entries.first);
  if (chapter != chapters_.begin() && grows(*std::prev(chapter)) &&
      std::prev(chapter)->second.last.next() == entries.first) {
    --chapter;
  } else {
    if (std::count_if(chapters_.begin(), chapters_.end(), grows) >= kGrowingMax)
      TRY(write(std::find_if(chapters_.begin(), chapters_.end(), grows)));
    chapter = chapters_.emplace(entries.first, Known{entries.last, 0, std::make_unique<Chapter>()}).first;
  }
  auto& known = chapter->second;
  known.last = entries.last;
  for (auto& happening : happenings) known.growing->add(std::move(happening));
  return known.growing->bytes() >= chapter_bytes_ ? write(chapter) : core::ok_status();
}

// If the disk refuses it, the chapter becomes a gap: it must not grow in memory without end.
Status Journal::write(Chapters::iterator chapter) {
  const auto bytes = std::exchange(chapter->second.growing, nullptr)->finish();
  chapter->second.bytes = bytes.size();
  auto written = replace_file(*env_, path_of(*chapter), bytes);
  if (written.ok()) return written;
  static_cast<void>(env_->remove(path_of(*chapter) + ".new"));
  chapters_.erase(chapter);
  return written;
}

Status Journal::flush() {
  for (auto chapter = chapters_.begin(); chapter != chapters_.end(); ++chapter)
    if (chapter->second.growing) TRY(write(chapter));
  return core::ok_status();
}

Result<bool> Journal::walk_file(Chapters::iterator chapter, std::string_view key, const Visitor& visit) {
  const auto file = env_->open(path_of(*chapter), Open::read);
  auto walked = file.ok() ? walk_chapter(**file, key, visit) : file.error();
  if (walked.ok() || (walked.error().code != Errc::corrupt && walked.error().code != Errc::not_found))
    return walked;
  static_cast<void>(env_->remove(path_of(*chapter)));
  chapters_.erase(chapter);
  return Error{Errc::corrupt, walked.error().detail};
}

// `newest` and the ones before it.
void Journal::read_ahead_from(Chapters::iterator newest, core::Index first, std::string_view key) const {
  std::vector<std::unique_ptr<File>> files;
  auto chapter = std::make_reverse_iterator(std::next(newest));
  for (auto left = kChaptersAtOnce; left > 0 && chapter != chapters_.rend(); --left, ++chapter) {
    if (chapter->second.last < first) break;
    if (chapter->second.growing) continue;
    if (auto file = env_->open(path_of(*chapter), Open::read); file.ok()) files.push_back(std::move(*file));
  }
  read_ahead(files, key);
}

Status Journal::walk(std::string_view id, Range within, const Visitor& visit) {
  const auto key = core::history::key_of(id);
  const Visitor bounded = [&](const Happening& one) {
    return one.index > within.last || (one.index >= within.first && visit(one));
  };
  std::size_t walked = 0;
  for (auto chapter = chapters_.upper_bound(within.last); chapter != chapters_.begin();) {
    const auto& known = (--chapter)->second;
    if (known.last < within.first) break;
    // Many walks end in their first chapter.
    if (walked++ % kChaptersAtOnce == 1) read_ahead_from(chapter, within.first, key);
    TRY(const bool more,
        known.growing ? known.growing->walk(key, bounded) : walk_file(chapter, key, bounded));
    if (!more) break;
  }
  return core::ok_status();
}

Status Journal::forget_through(core::Index last) {
  while (!chapters_.empty() && chapters_.begin()->second.last <= last) {
    const auto oldest = chapters_.begin();
    const auto removed = oldest->second.growing ? core::ok_status() : env_->remove(path_of(*oldest));
    if (!removed.ok() && removed.error().code != Errc::not_found) return removed;
    chapters_.erase(oldest);
  }
  return core::ok_status();
}

std::uint64_t Journal::bytes() const {
  std::uint64_t out = 0;
  for (const auto& [first, known] : chapters_) out += known.bytes;
  return out;
}

}  // namespace store::history
