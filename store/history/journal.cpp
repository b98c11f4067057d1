// SPDX-License-Identifier: MPL-2.0
#include "store/history/journal.h"

#include <algorithm>

#include "core/base/text/integer.h"
#include "store/replace_file.h"

namespace store::history {
namespace {

constexpr std::string_view kIndexFileSuffix = ".idx";
// One follows the server, and one fills a gap.
constexpr std::ptrdiff_t kGrowingMax = 2;
// Read one after the other, each index file that is not cached costs several waits for the disk.
constexpr std::size_t kIndexFilesAtOnce = 32;

std::optional<Journal::Range> range_of_name(std::string_view name) {
  const auto dash = name.find('-');
  if (!name.ends_with(kIndexFileSuffix) || dash == name.npos) return std::nullopt;
  name.remove_suffix(kIndexFileSuffix.size());
  const auto first = core::parse_integer<std::uint64_t>(name.substr(0, dash));
  const auto last = core::parse_integer<std::uint64_t>(name.substr(dash + 1));
  if (!first || !last || *first > *last) return std::nullopt;
  return Journal::Range{{*first}, {*last}};
}

}  // namespace

Result<Journal> Journal::open(Env& env, std::string directory, core::Index last,
                              std::size_t index_file_bytes) {
  Journal out(env, std::move(directory), index_file_bytes);
  TRY(const auto names, env.list(out.directory_));
  for (const auto& name : names) {
    if (name.find(kIndexFileSuffix) == name.npos) continue;
    const auto path = out.directory_ + "/" + name;
    const auto range = range_of_name(name);
    const auto gap = range ? out.gap_in(*range) : std::nullopt;
    if (!gap || gap->first != range->first || gap->last != range->last || range->last > last) {
      TRY(env.remove(path));  // also one that was not finished
      continue;
    }
    TRY(const auto file, env.open(path, Open::read));
    TRY(const auto bytes, file->size());
    out.index_files_[range->first] = {range->last, bytes, nullptr};
  }
  return out;
}

std::string Journal::path_of(const IndexFiles::value_type& index_file) const {
  return directory_ + "/" + to_string(index_file.first) + "-" + to_string(index_file.second.last) +
         std::string(kIndexFileSuffix);
}

std::optional<Journal::Range> Journal::gap_in(Range wanted) const {
  auto index_file = index_files_.upper_bound(wanted.first);
  if (index_file != index_files_.begin()) --index_file;
  for (; index_file != index_files_.end() && index_file->first <= wanted.first; ++index_file)
    wanted.first = std::max(wanted.first, index_file->second.last.next());
  if (wanted.first > wanted.last) return std::nullopt;
  if (index_file != index_files_.end()) wanted.last = std::min(wanted.last, index_file->first.prev());
  return wanted;
}

Status Journal::add(Range entries, std::vector<HistoryEntry> history_entries) {
  const auto grows = [](const auto& index_file) { return index_file.second.growing != nullptr; };
  auto index_file = index_files_.lower_bound(entries.first);
  if (index_file != index_files_.begin() && grows(*std::prev(index_file)) &&
      std::prev(index_file)->second.last.next() == entries.first) {
    --index_file;
  } else {
    if (std::count_if(index_files_.begin(), index_files_.end(), grows) >= kGrowingMax)
      TRY(write(std::find_if(index_files_.begin(), index_files_.end(), grows)));
    index_file =
        index_files_.emplace(entries.first, Known{entries.last, 0, std::make_unique<IndexFile>()}).first;
  }
  auto& known = index_file->second;
  known.last = entries.last;
  for (auto& history_entry : history_entries) known.growing->add(std::move(history_entry));
  return known.growing->bytes() >= index_file_bytes_ ? write(index_file) : core::ok_status();
}

// If the disk refuses it, the index file becomes a gap: it must not grow in memory without end.
Status Journal::write(IndexFiles::iterator index_file) {
  const auto bytes = std::exchange(index_file->second.growing, nullptr)->finish();
  index_file->second.bytes = bytes.size();
  auto written = replace_file(*env_, path_of(*index_file), bytes);
  if (written.ok()) return written;
  static_cast<void>(env_->remove(path_of(*index_file) + ".new"));
  index_files_.erase(index_file);
  return written;
}

Status Journal::flush() {
  for (auto index_file = index_files_.begin(); index_file != index_files_.end(); ++index_file)
    if (index_file->second.growing) TRY(write(index_file));
  return core::ok_status();
}

Result<bool> Journal::walk_file(IndexFiles::iterator index_file, std::string_view key, const Visitor& visit) {
  const auto file = env_->open(path_of(*index_file), Open::read);
  auto walked = file.ok() ? walk_index_file(**file, key, visit) : file.error();
  if (walked.ok() || (walked.error().code != Errc::corrupt && walked.error().code != Errc::not_found))
    return walked;
  static_cast<void>(env_->remove(path_of(*index_file)));
  index_files_.erase(index_file);
  return Error{Errc::corrupt, walked.error().detail};
}

// `newest` and the ones before it.
void Journal::read_ahead_from(IndexFiles::iterator newest, core::Index first, std::string_view key) const {
  std::vector<std::unique_ptr<File>> files;
  auto index_file = std::make_reverse_iterator(std::next(newest));
  for (auto left = kIndexFilesAtOnce; left > 0 && index_file != index_files_.rend(); --left, ++index_file) {
    if (index_file->second.last < first) break;
    if (index_file->second.growing) continue;
    if (auto file = env_->open(path_of(*index_file), Open::read); file.ok())
      files.push_back(std::move(*file));
  }
  read_ahead(files, key);
}

Status Journal::walk(std::string_view id, Range within, const Visitor& visit) {
  const auto key = core::history::key_of(id);
  const Visitor bounded = [&](const HistoryEntry& one) {
    return one.index > within.last || (one.index >= within.first && visit(one));
  };
  std::size_t walked = 0;
  for (auto index_file = index_files_.upper_bound(within.last); index_file != index_files_.begin();) {
    const auto& known = (--index_file)->second;
    if (known.last < within.first) break;
    // Many walks end in their first index file.
    if (walked++ % kIndexFilesAtOnce == 1) read_ahead_from(index_file, within.first, key);
    TRY(const bool more,
        known.growing ? known.growing->walk(key, bounded) : walk_file(index_file, key, bounded));
    if (!more) break;
  }
  return core::ok_status();
}

Status Journal::forget_through(core::Index last) {
  while (!index_files_.empty() && index_files_.begin()->second.last <= last) {
    const auto oldest = index_files_.begin();
    const auto removed = oldest->second.growing ? core::ok_status() : env_->remove(path_of(*oldest));
    if (!removed.ok() && removed.error().code != Errc::not_found) return removed;
    index_files_.erase(oldest);
  }
  return core::ok_status();
}

std::uint64_t Journal::bytes() const {
  std::uint64_t out = 0;
  for (const auto& [first, known] : index_files_) out += known.bytes;
  return out;
}

}  // namespace store::history
