// SPDX-License-Identifier: MPL-2.0
// Answers a node that follows the names of the cluster network (core/model/names/update.h).
#pragma once

#include "agent/server/server_driver.h"
#include "core/model/names/update.h"

namespace agent::server {

// Waits until there is something new, or until `until`. The node's secret is checked again before the answer.
void fetch_names(net::uv::Loop& loop, ServerDriver& driver, const core::model::FetchNames& asked,
                 core::Instant until, const net::uv::Done<core::Bytes>& done);

}  // namespace agent::server
