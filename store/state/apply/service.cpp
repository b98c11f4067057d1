// SPDX-License-Identifier: MPL-2.0
// Services are removed with their allocation. A registration that arrives after the allocation ended is
// refused.
#include <algorithm>

#include "store/state/apply/apply.h"

namespace store::state {

Status apply(model::ServicesChanged event, Draft& draft, Applied&) {
  for (const auto& id : event.removed) {
    const auto all = draft.services_of(model::alloc_of_service(id));
    const auto stored =
        std::find_if(all.begin(), all.end(), [&](const auto& service) { return service->id == id; });
    if (stored != all.end()) draft.remove(*stored);
  }
  for (auto& service : event.services) {
    const auto alloc = draft.alloc(service.alloc_id);
    if (alloc && !alloc->client_terminal()) draft.put(std::move(service));
  }
  return core::ok_status();
}

}  // namespace store::state
