// SPDX-License-Identifier: MPL-2.0
// The `alert` blocks.
#pragma once

#include "agent/config/services.h"
#include "core/health/alerts.h"
#include "net/http/client/client.h"

namespace agent::config {

// The error names the block and the setting, and never shows the webhook.
core::Status check_alert(const Alert& alert);

// These functions require a block that has passed check_alert().
core::Result<net::http::Url> webhook_url(const Alert& alert);  // base_path is the whole target, with a query
core::health::AlertFormat format_of(const Alert& alert);
core::health::Alerter::Rule rule_of(const Alert& alert, core::Duration heartbeat_ttl);

}  // namespace agent::config
