// SPDX-License-Identifier: MPL-2.0
// Decides when a command that starts services stops waiting, and with what result.
#pragma once

#include "core/features/compose/job/progress.h"

namespace core::compose {

struct Verdict {
  enum class Kind : std::uint8_t {
    waiting,
    succeeded,
    deployment_failed,  // or was cancelled; the deployment says why
    service_failed,
    does_not_start,
    node_down  // an instance is neither running nor replaced until its node returns
  };
  Kind kind = Kind::waiting;
  // `service` is set for the last three kinds. `cause` says why it does not start, or names the node.
  std::string service = {}, cause = {};
};

// With `until_started`, the services only have to start, and need not become healthy.
Verdict judge_services(const Progress& now, const std::set<std::string>& services, bool until_started);

// Why the container of `compose run` was terminated from outside. Unset if it still runs, or has exited by
// itself.
std::optional<std::string> why_cut_short(const model::Allocation& alloc);

}  // namespace core::compose
