// SPDX-License-Identifier: MPL-2.0
// Empty lists, in place of each LAYER/features/list.cpp.
#include "agent/feature.h"
#include "cli/feature.h"
#include "core/base/feature.h"
#include "store/feature.h"

std::span<const core::Feature* const> core::features() { return {}; }
std::span<const store::state::Feature* const> store::state::features() { return {}; }
std::span<const agent::Feature* const> agent::features() { return {}; }
std::span<const cli::Feature* const> cli::features() { return {}; }
