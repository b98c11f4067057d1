// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/unwritten.h"

#include "core/model/volume/instance_volumes.h"

namespace core::client::volumes {

Contents inspect(Disk& disk, const model::DynamicHostVolume& volume, const std::optional<Filling>& filling) {
  if (!model::may_be_unwritten(volume)) return Contents::written;
  const auto baseline = disk.baseline(volume.id);
  if (!baseline.ok() || *baseline == kWritten || (baseline->empty() && !filling)) return Contents::written;
  const auto tree = disk.scan(volume);
  if (tree.ok() && tree->digest == *baseline) return Contents::unwritten;
  if (tree.ok() && filling && (baseline->empty() || *baseline == ScannedTree::kEmpty)) {
    const bool empty = tree->digest == ScannedTree::kEmpty;
    if (!empty && !filling->over) return Contents::being_filled;
    if ((empty || (filling->started && tree->changed < *filling->started)) &&
        disk.put_baseline(volume.id, tree->digest).ok())
      return Contents::unwritten;
  }
  // If this fails, the next agent finds the difference again.
  (void)disk.put_baseline(volume.id, kWritten);
  return Contents::written;
}

}  // namespace core::client::volumes
