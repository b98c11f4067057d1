// SPDX-License-Identifier: MPL-2.0
// The invariants of a client, one function for each. Each returns a description of the first violation, or an
// empty string. `alloc` is as the servers have it, with what the client has reported. `host` is null while no
// agent runs.
#pragma once

#include <string>

#include "tests/sim/client/host.h"

namespace sim::client {

// No task is started when the time of its allocation has run out.
std::string check_start(const core::client::StartTask& order, core::WallTime now);
// No task is started while an earlier allocation with the same name or port has a process, here or elsewhere.
std::string check_start_order(const core::model::Allocation& alloc, const Servers& servers,
                              const Processes& processes);
// No task but a poststop task is launched when the servers have given its work away while the agent was gone
// or paused, unless they could not be asked. Nor is one launched before that is recorded.
std::string check_launch(const core::client::StartTask& order, const Machine& machine);
// With stop_on_client_after no process is left when the servers may start the replacement.
std::string check_lease(const core::model::Allocation& alloc, const Machine& machine);
// An agent that reaches the servers soon ends the main task of what they have stopped, also on a full disk.
std::string check_stopped(const core::model::Allocation& alloc, const Host* host, const Machine& machine);
// The servers learn of an allocation's end only when none of its processes is left.
std::string check_ended(const core::model::Allocation& alloc, const Processes& processes);
// Soon after max_run_duration no process is left, if an agent was there to end it. No allocation fails for
// its time before that is over.
std::string check_time_limit(const core::model::Allocation& alloc, const Host* host,
                             const Processes& processes, const World& world);
// Healthy only after min_healthy_time without a break; unhealthy only after a failure or healthy_deadline.
std::string check_health(const core::model::Allocation& alloc, const Processes& processes,
                         core::WallTime now);
// After healing: batch work and what was stopped have ended, services run and have their verdict, and the
// servers know which tasks run.
std::string check_settled(const core::model::Allocation& alloc, const Processes& processes);

}  // namespace sim::client
