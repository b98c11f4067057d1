// SPDX-License-Identifier: MPL-2.0
#include "core/health/spare_copy.h"

namespace core::health {

std::string SpareCopy::text(WallTime now) const {
  const auto remark = doubt.empty() ? "" : " (" + doubt + ")";
  if (!time.at.set()) return name + remark;
  using std::chrono::floor, std::chrono::seconds;
  const auto when = now.set()
                        ? ", " + format_duration(floor<seconds>(std::max(now - time.at, Duration{}))) + " old"
                        : " of " + format_rfc3339(WallTime{} + floor<seconds>(time.at - WallTime{}));
  return name + when + remark;
}

}  // namespace core::health
