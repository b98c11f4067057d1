// SPDX-License-Identifier: MPL-2.0
// The `snapshots` block of a host volume, in a volume file or where a job creates its volume.
#pragma once

#include "core/base/fields.h"
#include "core/base/time.h"

namespace core::model {

struct SnapshotPolicy {
  Duration keep = 24h;
  Duration every = 10s;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Keep", &SnapshotPolicy::keep);
    visit("Every", &SnapshotPolicy::every);
  }
  friend bool operator==(const SnapshotPolicy&, const SnapshotPolicy&) = default;
};

}  // namespace core::model
