// SPDX-License-Identifier: MPL-2.0
// Finds the volume that an `attach` block seeds. core/model/volume/seeding.h says how it is merged.
#pragma once

#include <algorithm>

#include "core/model/job/job.h"

namespace core::model {

// Null if the attachment seeds no volume.
inline const VolumeMount* seeded_mount(const Task& task, const Attach& use) {
  if (!use.writable || !use.destination.starts_with('/')) return nullptr;
  const auto found = std::ranges::find(task.volume_mounts, use.destination, &VolumeMount::destination);
  return found == task.volume_mounts.end() ? nullptr : &*found;
}

}  // namespace core::model
