// SPDX-License-Identifier: MPL-2.0
// Sends a list that may be very long piece by piece, as fast as the client reads, so that a request takes
// little memory. The pieces are pages of the list; a server reads all of them from the same state.
#pragma once

#include "agent/http/api.h"

namespace agent::http {

// If a later page cannot be read, the connection is cut, so that the client does not take the list for whole.
void read_long_list(const Call& call, core::server::Query query);

}  // namespace agent::http
