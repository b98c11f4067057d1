// SPDX-License-Identifier: MPL-2.0
// What the feature `alerts` adds to the store.
#include "core/features/alerts/model/event.h"
#include "store/feature.h"
#include "store/state/apply/apply.h"

namespace store::state {

Status apply(model::ReceiverChanged event, Draft& draft, Applied& applied) {
  TRY(apply(std::move(event.records), draft, applied));
  const auto key = core::health::destination_variable(event.name);
  if (event.destination)
    draft.put(key, std::move(*event.destination), std::nullopt);
  else if (const auto stored = draft.variable(key))
    draft.remove(stored);
  return core::ok_status();
}

namespace {

constexpr ApplyRow kAlertsEvents[] = {apply_row<model::ReceiverChanged>()};

}  // namespace

extern const Feature kAlertsFeature{.name = "alerts", .events = kAlertsEvents};

}  // namespace store::state
