// SPDX-License-Identifier: MPL-2.0
// The `standby` block of a host volume, in a volume file or where a job creates its volume.
#pragma once

#include "core/base/fields.h"
#include "core/base/time.h"

namespace core::model {

struct StandbyPolicy {
  Duration every = 10s;
  bool failover = false;    // the servers promote the standby when the volume's node is down
  Duration max_age = 5min;  // but not if its copy is older
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Every", &StandbyPolicy::every);
    visit("Failover", &StandbyPolicy::failover);
    visit("MaxAge", &StandbyPolicy::max_age);
  }
  friend bool operator==(const StandbyPolicy&, const StandbyPolicy&) = default;
};

}  // namespace core::model
