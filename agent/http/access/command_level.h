// SPDX-License-Identifier: MPL-2.0
// The feature level that our own commands announce in their requests.
#pragma once

#include <optional>

#include "core/base/feature_level.h"
#include "core/base/result.h"
#include "net/http/message.h"

namespace agent::http {

// Nullopt for any other client. Errc::invalid if the level is malformed, or below core::kOldestLevel.
core::Result<std::optional<core::FeatureLevel>> command_level(const net::http::Request& request);

}  // namespace agent::http
