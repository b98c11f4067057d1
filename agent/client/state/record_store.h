// SPDX-License-Identifier: MPL-2.0
// Stores core::client's records in the client database, and reads them at start.
#pragma once

#include <vector>

#include "core/base/log.h"
#include "core/client/records.h"
#include "store/client_state/client_db.h"

namespace agent::client {

// Opens the database, on a full disk with the help of the reserve, and then fills the reserve.
core::Result<store::client_state::ClientDb> open_records(store::Env& env, const std::string& state_dir);
// Writes all records in one transaction; durable on return. Blocking.
core::Status put_records(store::client_state::ClientDb& db, const std::vector<core::client::Record>& records);
// A document that cannot be decoded is logged and skipped, so that one damaged allocation does not stop the
// whole node. end_orphans() then ends its tasks.
core::Result<core::client::Restored> restore_records(store::client_state::ClientDb& db, core::Logger& log);

}  // namespace agent::client
