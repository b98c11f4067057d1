// SPDX-License-Identifier: MPL-2.0
#include "core/model/settings/epochs.h"

#include <algorithm>

#include "core/model/stored_record.h"
#include "core/model/view.h"

namespace core::model {
namespace {

// Earlier epochs are forgotten. No server keeps a history that long.
constexpr std::size_t kEpochsKept = 256;

}  // namespace

// Until the year 2255 the result is below 2^53, so programs that read JSON numbers as doubles read it
// exactly.
Index first_index_of_epoch(Index known, WallTime time) {
  const auto microseconds = static_cast<std::uint64_t>(std::max<std::int64_t>(time.ns, 0) / 1000);
  return {std::max(microseconds, known.value + kEpochGap)};
}

Epochs Epochs::of(const StateView& view) {
  const auto record = view.record(kEpochsRecord);
  if (!record) return {};
  // Only servers write the record, and its row has a digest.
  auto stored = decode_record<Epochs>(*record);
  return stored.ok() ? std::move(stored).value() : Epochs{};
}

void Epochs::begin(Epoch epoch) {
  if (list.size() == kEpochsKept) list.erase(list.begin());
  list.push_back(std::move(epoch));
}

Record Epochs::record() const {
  return {.kind = kEpochsRecord.kind,
          .name = kEpochsRecord.name,
          .doc = {to_json(*this)},
          .create_index = current(),
          .modify_index = current()};
}

Index Epochs::index_of(Index entry) const {
  const auto epoch =
      std::find_if(list.rbegin(), list.rend(), [&](const Epoch& one) { return one.entry <= entry; });
  return epoch == list.rend() ? entry : Index{epoch->index.value + (entry.value - epoch->entry.value)};
}

Index Epochs::entry_at(Index index) const {
  const auto next =
      std::find_if(list.begin(), list.end(), [&](const Epoch& one) { return one.index > index; });
  auto entry = index;
  if (next != list.begin())
    entry = {std::prev(next)->entry.value + (index.value - std::prev(next)->index.value)};
  return next == list.end() ? entry : std::min(entry, next->entry.prev());
}

}  // namespace core::model
