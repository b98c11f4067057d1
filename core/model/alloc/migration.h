// SPDX-License-Identifier: MPL-2.0
// The health of allocations that replace others outside a deployment, as after a drain. Their client judges
// it by the group's `migrate` block, and further allocations of the group move only after its verdict.
#pragma once

#include "core/model/alloc/alloc.h"

namespace core::model {

// The `migrate` block of the allocation's group, with defaults for what it leaves out.
MigrateStrategy migrate_of(const Allocation& alloc);
// Whether it is of a service job and has taken the place of another allocation.
bool is_replacement(const Allocation& alloc);
// Whether it is a replacement of which its client has said neither that it is healthy nor that it is not.
bool awaits_verdict(const Allocation& alloc);

}  // namespace core::model
