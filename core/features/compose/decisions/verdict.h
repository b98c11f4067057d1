// SPDX-License-Identifier: MPL-2.0
// When a command that starts services has waited long enough, and with what result.
#pragma once

#include "core/features/compose/job/progress.h"

namespace core::compose {

struct Verdict {
  enum class Kind : std::uint8_t {
    waiting,
    succeeded,
    deployment_failed,  // or was cancelled; the deployment says why
    service_failed,
    does_not_start
  };
  Kind kind = Kind::waiting;
  std::string service = {}, cause = {};  // for the last two; only the last has a cause
};

// `until_started`: and not until healthy.
Verdict judge_services(const Progress& now, const std::set<std::string>& services, bool until_started);

// Why the container of `compose run` has ended, unless it has not, or has done so by itself.
std::optional<std::string> why_cut_short(const model::Allocation& alloc);

}  // namespace core::compose
