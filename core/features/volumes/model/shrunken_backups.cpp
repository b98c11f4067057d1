// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/shrunken_backups.h"

#include <algorithm>
#include <format>

#include "core/base/text/size.h"

namespace core::model {

std::string Shrink::text() const {
  const auto time = WallTime{} + std::chrono::floor<std::chrono::seconds>(larger.time.at - WallTime{});
  return std::format("backup {} has only {}, but backup {} of {} has {}", smaller.id.substr(0, 8),
                     format_size(smaller.bytes), larger.id.substr(0, 8), format_rfc3339(time),
                     format_size(larger.bytes));
}

// A good dump is often a small part of its database's files, so a change of the kind is never drastic.
std::optional<Shrink> shrink_before(const VolumeBackups& all, const VolumeBackup& backup) {
  std::optional<Shrink> out;
  auto largest = backup.bytes;
  for (auto one = std::ranges::find(all.backups, backup.id, &VolumeBackup::id); one != all.backups.end();
       ++one) {
    if ((one->volume == all.volume) != (backup.volume == all.volume)) continue;
    if (one->kind == backup.kind && one->bytes > kDrasticShrinkFactor * largest)
      return Shrink{backup, *one, true};
    if (!out && one->bytes > kShrinkFactor * largest) out = {backup, *one};
    largest = std::max(largest, one->bytes);
  }
  return out;
}

}  // namespace core::model
