// SPDX-License-Identifier: MPL-2.0
// The invariants of servers, clients and data together, one function for each. Each returns a description of
// the first violation, or an empty string.
#pragma once

#include <string>

#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {

// I19, before a task starts: no other instance runs, unless the node of one of them was down. That is no
// exception for the writer of a single-writer volume, nor for a job with `stop_on_client_after`.
std::string check_one_instance(const core::model::Allocation& alloc, const Machine& machine);

// I22, before a task starts: its storage has the last write of its predecessor.
std::string check_data_found(const core::model::Allocation& alloc, Machine& machine);
// I22, while a task runs: it has its storage.
std::string check_storage_stays(const core::model::Allocation& alloc, Machine& machine);
// I22, after `data` was deleted from an allocation's directory: all of it is still somewhere.
std::string check_nothing_deleted(const Store& data, const core::AllocId& alloc, const Machine& machine);

// I23, when a drain has ended: nothing runs or is mounted on the machine, and no other waits for its data.
std::string check_drained(const Machine& machine);

// After healing: each machine is ready, each job runs as often as it wants, and nothing else runs, is mounted
// or is claimed.
std::string check_converged(const Fleet& fleet);

}  // namespace sim::fleet
