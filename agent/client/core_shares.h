// SPDX-License-Identifier: MPL-2.0
// Decides on which processor cores each task may run. Cores reserved for one task are not available to
// others.
#pragma once

#include <map>
#include <string>

#include "core/model/alloc/alloc.h"

namespace agent::client {

class CoreShares {
 public:
  // `all`: the cores that tasks may use; empty if control groups cannot restrict tasks to cores.
  explicit CoreShares(core::model::CoreSet all) : all_(std::move(all)) {}

  // Call when an allocation changed; null if it has ended or is gone. Returns true if the cores available to
  // tasks without reserved cores changed.
  bool look_at(const core::AllocId& id, const core::model::Allocation* alloc);
  // The cores for this task in the format of its control group; empty: no restriction.
  std::string of(const core::model::Allocation& alloc, const std::string& task) const;
  // No task has reserved cores.
  bool idle() const { return held_.empty(); }

 private:
  core::model::CoreSet rest() const;

  core::model::CoreSet all_;
  std::map<core::AllocId, core::model::CoreSet> held_;
};

}  // namespace agent::client
