// SPDX-License-Identifier: MPL-2.0
// The problem of a disk that is full or fills: its remedy, under which role of a machine it is listed, and
// what it means for the job whose files take the space.
#pragma once

#include "core/health/waits.h"

namespace core::health {

// For a disk of which it is not known what takes its space.
std::string disk_remedy(const std::string& directory);
// Gives the problem of the node's condition `disk_full` the summary and the remedy that fit its cause.
void add_disk_cause(const model::Node& node, Problem& problem);

// A machine with both roles is listed once, as a server. But a problem that its node has announced well
// before stays the node's, since an alert would take a move for its end.
bool disk_stays_with_node(const model::Node& node, const model::Conditions& of_its_server);

// The files of `alloc` outside its volumes fill the disk of its node. Only the job's problem can name the
// job: who may read nodes need not be allowed to read it.
Findings judge_disk_use(const model::StateView& view, const model::Allocation& alloc, WallTime now);

}  // namespace core::health
