// SPDX-License-Identifier: MPL-2.0
// The table of a node's usage database with the requests of its proxy. Times are in seconds.
#pragma once

#include "core/usage/summary.h"
#include "store/sqlite.h"

namespace store::usage {

core::Status create_traffic_table(Connection& db);
core::Status add_traffic(Connection& db, const std::vector<core::usage::RouteUsage>& routes);
core::Status thin_traffic(Connection& db, std::size_t tier, std::int64_t oldest, std::int64_t newest);
// With points if the question is about one job.
core::Result<std::vector<core::usage::RouteUsage>> read_traffic(Connection& db,
                                                                const core::usage::Question& question);

}  // namespace store::usage
