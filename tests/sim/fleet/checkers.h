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

// I23, when a drain or a removal has ended: nothing runs or is mounted on the machine, and no other needs its
// data.
std::string check_handed_over(const Machine& machine);
// I22 to I24, from the end of a removal: the machine has no host volume, no node and no certificate.
std::string check_removed(const Machine& machine);

// I23, at the end of a removal: its server is not in the configuration of Raft.
std::string check_no_vote(const core::ServerId& server, const Fleet& fleet);

// I24, some seconds after a machine has learned that it is removed: it runs nothing.
std::string check_tasks_ended(const Machine& machine, bool plugins_too);
// I24: a removed machine stops its storage plugin after the tasks whose volumes that has to unmount.
std::string check_plugin_stops_last(const core::model::Allocation& stopped, const Machine& machine);
// I24, when a clone is registered: the machine that it was made of was silent or down.
std::string check_clone_admitted(const Machine& clone);
// I24, at any time: no node belongs to two members.
std::string check_one_identity(const Fleet& fleet);

// After healing: each machine is ready, each job runs as often as it wants, and nothing else runs, is mounted
// or is claimed.
std::string check_converged(const Fleet& fleet);

}  // namespace sim::fleet
