// SPDX-License-Identifier: MPL-2.0
#include "core/base/too_old.h"

#include <format>

namespace core {

Status check_not_too_old(std::string_view agent, FeatureLevel level) {
  if (level >= kOldestLevel) return ok_status();
  return Error{
      Errc::rejected,
      std::format("{0} runs a release before {1}, which cannot work with {2}: upgrade through {1}, or "
                  "stop all agents and start the new program",
                  agent, release_of(kOldestLevel), release_of(kNewestLevel))};
}

}  // namespace core
