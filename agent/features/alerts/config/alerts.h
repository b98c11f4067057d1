// SPDX-License-Identifier: MPL-2.0
// The `alert` blocks.
#pragma once

#include "agent/config/config.h"
#include "core/features/alerts/alert_io.h"
#include "net/http/client/client.h"

namespace agent::config {

// These functions require a block of a valid configuration.
core::Result<net::http::Url> webhook_url(const Alert& alert);
core::health::AlertFormat format_of(const Alert& alert);
core::server::alert::Rule rule_of(const Alert& alert, const Config& config);

}  // namespace agent::config
