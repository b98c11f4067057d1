// SPDX-License-Identifier: MPL-2.0
// The invariants between a client and its neighbours, one function for each. Each returns a description of
// the first violation, or an empty string.
#pragma once

#include <string>

#include "tests/sim/client/host.h"

namespace sim::client {

// No start is released without a valid identity and Vault token, or with a lease that has ended or is of
// another token.
std::string check_credentials_at_start(const core::client::StartTask& order, Machine& machine);
// A task has its directory with whole data, its network and its volume, when it starts and while it runs.
std::string check_surroundings(const core::model::Allocation& alloc, const Machine& machine);
// Some time after the last fault, the tokens and the lease in the files of a running task work.
std::string check_credentials_in_use(const core::model::Allocation& alloc, Machine& machine);
// A task whose identity has change_mode = "restart" is restarted for each new one.
std::string check_identity_change(const core::model::Allocation& alloc, const Host* host, Machine& machine);
// An allocation is not healthy with a failing check, or while Consul refuses one of its services.
std::string check_service_health(const core::model::Allocation& alloc, const Host* host, Machine& machine);
// A Consul token goes only to its holder, and only once the next agent can revoke it. A proxy always gets
// one.
std::string check_consul_token(const core::client::services::ConsulAccess::Ask& ask, const std::string& token,
                               Machine& machine);
// A version with a mistyped image is never reported as fetched, wherever its login comes from.
std::string check_prefetch(const core::model::Allocation& alloc, const Servers& servers);
// The end of a container without an engine is reported after its process and its files are gone.
std::string check_released(const TaskId& task, const core::client::Input& report, const Machine& machine);
// Only a failing check restarts its task.
std::string check_restart_cause(const TaskId& task, const Machine& machine);
// After healing: a running task has read the last value of its key, its services are registered and no
// others, its next version is prefetched or refused, and a task with a failing check has used up its
// restarts.
std::string check_converged(const core::model::Allocation& alloc, Machine& machine);
// Nothing is left once all allocations are gone.
std::string check_nothing_left(const Host& host, const Machine& machine);

}  // namespace sim::client
