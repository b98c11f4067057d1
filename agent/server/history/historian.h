// SPDX-License-Identifier: MPL-2.0
// The History of a server: turns each question into work for the thread of the past, and its result into
// JSON.
#pragma once

#include <memory>

#include "agent/gateway_history.h"
#include "agent/server/queries/queries.h"
#include "agent/server/repair/recovery.h"

namespace agent::server {

struct HistoryOptions {
  std::string directory;  // of the server
  core::Duration retention{};
  std::uint64_t retention_bytes = 0;
};

// Has the log and the snapshots leave their old files to the history, if anything is to be retained.
core::Status retain(store::Env& env, const HistoryOptions& options, Recovered& recovered);

// `env`, `driver` and `queries` outlive the result.
std::unique_ptr<History> make_historian(net::uv::Loop& loop, store::Env& env, ServerDriver& driver,
                                        Queries& queries, const HistoryOptions& options, core::Logger logger);

}  // namespace agent::server
