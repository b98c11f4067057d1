// SPDX-License-Identifier: MPL-2.0
// The lists of jobs, nodes, evaluations, deployments and allocations from the state in memory, for when the
// database lacks the newest changes. Text, index and next token are those that reader.h gives for the same
// state.
#pragma once

#include "core/model/view.h"
#include "core/server/queries/query.h"
#include "store/state/read/reader.h"

namespace store::state {

// False for all other queries, for whole tables in reverse, and for the shapes of early releases.
bool view_can_answer(const core::server::Query& query);
// REQUIRES: view_can_answer(query), and a view of the state itself.
core::Result<Answer> answer_from_view(const core::model::StateView& view, const core::server::Query& query);

}  // namespace store::state
