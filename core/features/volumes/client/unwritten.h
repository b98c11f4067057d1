// SPDX-License-Identifier: MPL-2.0
// Whether a copy holds only what an image has filled it with. Its *baseline* is the digest of that tree, and
// becomes kWritten for good at the first difference or doubt.
#pragma once

#include <optional>

#include "core/features/volumes/client/disk.h"

namespace core::client::volumes {

inline constexpr const char* kWritten = "written";

// A task has begun to start on the empty volume, so its engine may fill that from the image.
struct Filling {
  bool over = false;
  // The start time of the container's first process, which starts after the filling. Unset if it is unknown.
  std::optional<WallTime> started = {};
  friend bool operator==(const Filling&, const Filling&) = default;
};

enum class Contents { unwritten, being_filled, written };

// Also stores the baseline. A volume that has none, and no `filling`, is not scanned.
Contents inspect(Disk& disk, const model::DynamicHostVolume& volume, const std::optional<Filling>& filling);

}  // namespace core::client::volumes
