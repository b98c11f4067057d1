// SPDX-License-Identifier: MPL-2.0
// The rules for the blocks `atlas` and `atlas_rendezvous`.
#pragma once

#include <string_view>

#include "agent/config/config.h"

namespace agent::config {

// "<org>/<name>": 1 to 128 letters, digits and . _ - /
bool is_infrastructure(std::string_view text);

// Returns the first rule that is broken.
core::Status check_atlas(const Config& config);

}  // namespace agent::config
