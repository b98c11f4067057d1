// SPDX-License-Identifier: MPL-2.0
// Sends a list that may be very long piece by piece, as fast as the client reads, so that a request takes
// little memory. The pieces are pages of the list; a server reads those of all allocations from the
// same state. The pages of a node's allocations may be newer than the answer's index, never older.
#pragma once

#include "agent/http/api.h"

namespace agent::http {

// If a later page cannot be read, the connection is cut, so that the client does not take the list for whole.
void read_long_list(const Call& call, core::server::Query query);

}  // namespace agent::http
