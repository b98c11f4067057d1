// SPDX-License-Identifier: MPL-2.0
// The refusal of agents that are older than the last release.
#pragma once

#include <string_view>

#include "core/base/feature_level.h"
#include "core/base/result.h"

namespace core {

// Errc::rejected, with the way to upgrade, if `level` is below kOldestLevel. `agent` is like "server s1".
Status check_not_too_old(std::string_view agent, FeatureLevel level);

}  // namespace core
