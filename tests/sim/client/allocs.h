// SPDX-License-Identifier: MPL-2.0
// The allocations of a history: batch work with a time limit, and services in a deployment.
#pragma once

#include "core/base/rng.h"
#include "core/model/alloc/alloc.h"

namespace sim::client {

// Every group has this task, and some have a prestart task, a sidecar or a poststop task beside it.
inline constexpr const char* kMain = "main";
inline constexpr std::chrono::milliseconds kKillTimeout{500};

core::model::Allocation draw_alloc(std::size_t number, core::WallTime now, core::Rng& rng);
inline const core::model::TaskGroup& group_of(const core::model::Allocation& alloc) {
  return alloc.job->groups.front();
}
inline std::int64_t port_of(const core::model::Allocation& alloc) {
  return alloc.shared->networks.front().reserved_ports.front().value;
}

// Whether the task's process ends only by a fault or a signal.
bool runs_for_ever(const core::model::Allocation& alloc, const std::string& task);

}  // namespace sim::client
