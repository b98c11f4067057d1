// SPDX-License-Identifier: MPL-2.0
// Checks the promise of core/server/queries/open_work.h on the states of a history: a job that has settled
// stays as it is until there is a new cause.
#pragma once

#include <map>
#include <string>

#include "core/model/view.h"

namespace sim {

// What must not change once the job has settled.
std::string moving_parts(const core::model::StateView& state, const core::model::JobKey& job);

class SettlingWatch {
 public:
  // Ignores a state that is not newer than the last one. Returns a violation, or an empty string.
  std::string see(const core::model::StateView& state);

 private:
  struct Settled {
    std::string causes, parts;
  };
  core::Index seen_;
  std::map<core::model::JobKey, Settled> settled_;
};

}  // namespace sim
