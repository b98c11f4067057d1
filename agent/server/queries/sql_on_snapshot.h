// SPDX-License-Identifier: MPL-2.0
// Runs an SQL statement on a database that its owner wants to change or delete soon, such as a past state.
// Defined in sql_queries.cpp, with the same limits and errors as other statements.
#pragma once

#include "net/isolate/started.h"

namespace agent::server {

// Blocks until the statement's process has a read transaction. `abandoned`: see net::isolate::Limits.
core::Result<net::isolate::Started> start_sql(const std::string& path, const std::string& sql,
                                              core::Duration allowed, std::function<bool()> abandoned);

}  // namespace agent::server
