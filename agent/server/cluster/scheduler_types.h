// SPDX-License-Identifier: MPL-2.0
// Which types of jobs a region schedules. Only the leader's workers schedule, so they stand in for all
// servers: a type is scheduled if any server that is alive has it in `enabled_schedulers` and has workers.
#pragma once

#include <set>
#include <string>

#include "core/gossip/member_table.h"

namespace agent::server {

// The types for which no server of the region has one. `own`: those for which the server that asks has none.
std::set<std::string> schedulers_missing(std::set<std::string> own, const core::gossip::MemberTable& members,
                                         const std::string& region);

}  // namespace agent::server
