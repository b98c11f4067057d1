// SPDX-License-Identifier: MPL-2.0
// The invariants, one function for each. Each returns a description of the first violation, or an empty
// string.
#pragma once

#include <string>

#include "core/model/view.h"
#include "tests/sim/cluster.h"
#include "tests/sim/workload.h"

namespace sim {

// I4: no acknowledged write is lost: the state contains every job and node at least as new as its last
// acknowledged write.
std::string check_acknowledged(const core::model::StateView& state, const Workload& told);
// I9: no node exceeds its capacity, no port is assigned twice, no two live allocations of a job have the same
// name.
std::string check_placements(const core::model::StateView& state);
// I11: after healing, every evaluation is complete or waits for a stated reason, and every job has the
// allocations that it wants, or an evaluation that says why not.
std::string check_converged(const core::model::StateView& state, core::WallTime now);
// I7: a new state machine that replays all committed entries reaches the same state as every server.
std::string check_replay(const Cluster& cluster, const Ledger& ledger);
// The state at an earlier entry, as a server makes it of its own files, is that of a server that stopped
// there.
std::string check_past(const Cluster& cluster, const Ledger& ledger);

}  // namespace sim
