// SPDX-License-Identifier: MPL-2.0
// The records and the keys of the ingress.
#include "store/features/ingress/apply.h"

namespace store::state {

Status apply(model::IngressChanged event, Draft& draft, Applied& applied) {
  TRY(apply(std::move(event.records), draft, applied));
  for (auto& variable : event.variables)
    draft.put(variable.variable, std::move(variable.items), std::nullopt);
  for (const auto& key : event.removed_variables)
    if (const auto stored = draft.variable(key)) draft.remove(stored);
  return core::ok_status();
}

}  // namespace store::state
