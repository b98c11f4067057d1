// SPDX-License-Identifier: MPL-2.0
// Applies the event of a feature by its row.
#include "store/feature.h"

namespace store::state {

Status apply(model::FeatureEvent event, Draft& draft, Applied& applied) {
  for (const auto* feature : features())
    for (const auto& row : feature->events)
      if (row.type == event.row().type) return row.apply(event.value(), draft, applied);
  UNREACHABLE();
}

}  // namespace store::state
