// SPDX-License-Identifier: MPL-2.0
#pragma once

#include "core/server/queries/query.h"
#include "store/sqlite.h"

namespace agent::server {

// Answers a query as Queries does, but from another state than the server's, and on the calling thread.
core::Result<core::server::QueryAnswer> answer_from(const core::model::StateView& view, store::Connection& db,
                                                    const core::server::Query& query);

}  // namespace agent::server
