// SPDX-License-Identifier: MPL-2.0
// The warnings in an answer of the API.
#pragma once

#include "cli/call.h"

namespace cli {

// Prints the member Warnings of an answer, a text or a list of texts, on standard error.
void show_reply_warnings(const Call& call, const Reply& reply);

}  // namespace cli
