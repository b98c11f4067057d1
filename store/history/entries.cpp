// SPDX-License-Identifier: MPL-2.0
#include "store/history/entries.h"

#include <algorithm>

namespace store::history {
namespace {

constexpr std::size_t kBytesAtOnce = 2 * core::limits::kMiB;

}  // namespace

Result<std::vector<log::Entry>> Entries::read(const Archive& archive, Index from, Index last) {
  const auto& segment = archive.holding(from);
  const auto& header = segment.header;
  if (&segment != &archive.segments().back()) last = std::min(last, (&segment + 1)->header.first.prev());
  if (segment_ != header.first || at_.index > from) at_ = {log::kHeaderBytes, header.first, header.previous};
  segment_ = header.first;
  TRY(const auto file, archive.open(segment));
  log::RecordReader reader(*file, log::salt_of(header), at_, segment.bytes);
  std::vector<log::Entry> entries;
  for (std::size_t bytes = 0; at_.index <= last && bytes < kBytesAtOnce;) {
    TRY(auto entry, reader.next());
    const auto size = log::record_size(entry.payload->size());
    at_ = {at_.offset + size, entry.id.index.next(), entry.digest};
    if (entry.id.index < from) continue;
    bytes += size;
    entries.push_back(std::move(entry));
  }
  return entries;
}

Result<Index> index_at(const Archive& archive, core::WallTime time, Index last) {
  auto found = archive.begin();
  for (const auto& segment : archive.segments())
    if (segment.begun.set() && segment.begun <= time) found = std::max(found, segment.header.first.prev());
  for (Entries entries; found < last;) {
    TRY(const auto some, entries.read(archive, found.next(), last));
    const auto later =
        std::find_if(some.begin(), some.end(), [&](const log::Entry& entry) { return entry.time > time; });
    if (later == some.begin() && found == archive.begin() && found > Index{})
      return Error{Errc::not_found,
                   "the history of this server begins at " + core::format_rfc3339(later->time)};
    if (later != some.end()) return later->id.index.prev();
    found = some.back().id.index;
  }
  return found;
}

}  // namespace store::history
