// SPDX-License-Identifier: MPL-2.0
// Says how an object differs from an earlier state of it. `was` is null if the object is new. The happenings
// get all but what comes from the entry: index, time, event and who asked.
//
// The words hold no values of a job's file but counts, and nothing that only its node knows.
#pragma once

#include <vector>

#include "core/history/happening.h"
#include "core/model/view.h"

namespace core::history {

using Happenings = std::vector<Happening>;

void say_changed(const model::Job* was, const model::Job& now, Happenings& out);
void say_changed(const model::Node* was, const model::Node& now, Happenings& out);
void say_changed(const model::Allocation* was, const model::Allocation& now, Happenings& out);
void say_changed(const model::Evaluation* was, const model::Evaluation& now, Happenings& out);
void say_changed(const model::Deployment* was, const model::Deployment& now, Happenings& out);

// Of allocations and evaluations nothing is said: garbage collection removes them when all is over.
void say_removed(const model::JobKey& job, Happenings& out);
void say_removed(const NodeId& node, const std::string& name, Happenings& out);

}  // namespace core::history
