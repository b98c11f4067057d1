// SPDX-License-Identifier: MPL-2.0
// Remedies for a group for which no node has room. Each proposal was tried with the real placement, or is
// the arithmetic of one node.
#pragma once

#include <string>
#include <vector>

#include "core/base/rng.h"
#include "core/sched/rank/select.h"

namespace core::sched {

// As parts of a sentence: `400 MHz and 12 MB of memory more on node "a"`, `node "b", if it took work`,
// `to leave out the constraint "${meta.rack} = r1"`, `a node with the driver "java"`. Only the last for jobs
// that run everywhere: otherwise each node has its own reason.
std::vector<std::string> remedies(const Fleet& fleet, const model::Job& job, std::size_t group,
                                  SelectOptions options, Rng& rng);

}  // namespace core::sched
