// SPDX-License-Identifier: MPL-2.0
// Queries about the cluster's own services and variables, for templates. No I/O.
#pragma once

#include "agent/client/templates/consul_answers.h"
#include "core/server/queries/query.h"

namespace agent::client {

// A query that blocks until there is a change after `index`. Empty if the cluster does not provide this kind
// of data.
std::optional<core::server::Query> cluster_query(const core::tmpl::Need& need, std::uint64_t index,
                                                 core::Duration wait);
// `json`: null if the object does not exist.
core::Result<core::tmpl::Value> cluster_answer(const core::tmpl::Need& need, const std::string* json);

}  // namespace agent::client
