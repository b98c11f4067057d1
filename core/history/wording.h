// SPDX-License-Identifier: MPL-2.0
// Says how an object differs from an earlier state of it. `was` is null if the object is new. The history
// entries get all but what comes from the entry: index, time, event and who asked.
//
// The words hold no values of a job's file but counts, and nothing that only its node knows.
#pragma once

#include <vector>

#include "core/history/history_entry.h"
#include "core/model/alloc/job_health.h"
#include "core/model/log/change.h"
#include "core/model/view.h"

namespace core::history {

using HistoryEntries = std::vector<HistoryEntry>;

void say_changed(const model::Job* was, const model::Job& now, HistoryEntries& out);
void say_changed(const model::Node* was, const model::Node& now, HistoryEntries& out);
void say_changed(const model::Allocation* was, const model::Allocation& now, HistoryEntries& out);
void say_changed(const model::Evaluation* was, const model::Evaluation& now, HistoryEntries& out);
void say_changed(const model::Deployment* was, const model::Deployment& now, HistoryEntries& out);

// Only the beginning and the end of a trouble, and its change into another.
void say_changed(const model::JobHealth* was, const model::JobHealth& now, HistoryEntries& out);
void say_changed(const model::VariableChanged& change, HistoryEntries& out);
// Removed allocations and evaluations are not mentioned: garbage collection removes them when all is over.
void say_removed(const model::JobKey& job, HistoryEntries& out);
void say_removed(const NodeId& node, const std::string& name, HistoryEntries& out);

}  // namespace core::history
