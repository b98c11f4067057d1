// SPDX-License-Identifier: MPL-2.0
// `compose scale` of the services that a project has. It changes the registered job, so that no file or value
// of the user's machine reaches them.
#pragma once

#include <map>

#include "core/features/compose/job/progress.h"

namespace core::compose {

// The services, with all that they depend on.
std::set<std::string> with_dependencies(const model::Job& job, std::set<std::string> services);

struct Scaled {
  model::Job job;
  std::set<std::string> services;  // those that it scales or starts
};
// A service that does not run is started, with its dependencies unless `alone`. Errc::invalid for a service
// that has no count of its own.
Result<Scaled> scale_groups(const Progress& now, const std::map<std::string, std::int64_t>& counts,
                            bool alone);

}  // namespace core::compose
