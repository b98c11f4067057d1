// SPDX-License-Identifier: MPL-2.0
// Answers from an earlier state's memory. Writing the rows of a replay takes a third of its time, and most
// questions do not need them.
#pragma once

#include <optional>

#include "core/model/view.h"
#include "core/server/queries/query.h"

namespace agent::server {

// What answer_from() returns for the same state. No value if only the database knows the answer.
std::optional<core::Result<core::server::QueryAnswer>> answer_from_memory(const core::model::StateView& view,
                                                                          const core::server::Query& query);

}  // namespace agent::server
