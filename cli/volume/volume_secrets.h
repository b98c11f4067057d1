// SPDX-License-Identifier: MPL-2.0
// Secrets for a storage plugin, given on the command line.
#pragma once

#include "cli/call.h"

namespace cli {

inline constexpr Flag kVolumeSecret =
    option("secret", "key=value", "A secret for the storage plugin; may be repeated.");

// The values of -secret as the one header in which the API takes them: "a=1,b=2".
core::Result<Api::HeaderLines> secrets_header(const Call& call);

}  // namespace cli
