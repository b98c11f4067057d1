// SPDX-License-Identifier: MPL-2.0
// Backups that are much smaller than an earlier one. They may be dumps of the wrong database, or of an
// emptied volume, and have succeeded all the same.
#pragma once

#include <optional>
#include <string>

#include "core/features/volumes/model/backups.h"

namespace core::model {

// A backup outlasts `keep` while it is more than so many times as large as each later one.
inline constexpr std::uint64_t kShrinkFactor = 2;
// Ordinary backups do not shrink so much from one to the next.
inline constexpr std::uint64_t kDrasticShrinkFactor = 10;

struct Shrink {
  VolumeBackup smaller = {}, larger = {};
  bool drastic = false;  // a restore must name its backup
  // "backup 1a2b3c4d has only 52 B, but backup 5e6f7a8b of TIME has 246 KiB"
  std::string text() const;
};

// The last drastic shrink before this backup, or else the last shrink. The volume's own backups are compared
// with each other, and so are those of earlier volumes of its name.
std::optional<Shrink> shrink_before(const VolumeBackups& all, const VolumeBackup& backup);

}  // namespace core::model
