// SPDX-License-Identifier: MPL-2.0
// Reads the Compose project of a checkout whose author is untrusted.
#pragma once

#include "cli/call.h"
#include "core/features/compose/read/read.h"
#include "core/features/git/model/order.h"

namespace cli::git {

// Its variables are the values that the cluster stores, and those that name the commit. Also makes the
// namespace of the order that of `call`. `order` must outlive the result.
core::Result<core::compose::ReadOptions> checkout_options(Call& call, const core::git::Order& order);

// Refuses a project that reads or mounts a file outside the checkout, also through a link.
core::Result<core::compose::Project> read_within_checkout(const core::compose::ReadOptions& options);

}  // namespace cli::git
