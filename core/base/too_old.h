// SPDX-License-Identifier: MPL-2.0
// The refusal of agents that are older than the last release.
#pragma once

#include <format>
#include <string_view>

#include "core/base/feature_level.h"
#include "core/base/result.h"

namespace core {

// Errc::rejected, with the way to upgrade, if `level` is below kOldestLevel. `agent` is like "server s1".
inline Status check_not_too_old(std::string_view agent, FeatureLevel level) {
  if (level >= kOldestLevel) return ok_status();
  return Error{
      Errc::rejected,
      std::format("{0} runs a release before {1}, which cannot work with {2}: upgrade through {1}, or "
                  "stop all agents and start the new program",
                  agent, release_of(kOldestLevel), release_of(kNewestLevel))};
}

}  // namespace core
