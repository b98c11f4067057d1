// SPDX-License-Identifier: MPL-2.0
// Allocations with stop_on_client_after whose node is gone. Their tasks may run until their leases have
// ended, so they are not lost before, whether they were told to stop or not.
#pragma once

#include "core/sched/reconcile/reconcile.h"

namespace core::sched {

bool lease_lasts(const model::Allocation& alloc, const Setting& setting);
// Has the job evaluated again when the leases of these allocations end.
void await_leases(const std::vector<model::AllocPtr>& allocs, const Setting& setting, Reconciled& out);

}  // namespace core::sched
