// SPDX-License-Identifier: MPL-2.0
// Opens the other outputs of the log that are configured: a file and the host's syslog.
#pragma once

#include "agent/config/config.h"
#include "agent/log/sink.h"

namespace agent {

// The error names the setting that cannot be applied.
core::Status add_outlets(LogSink& sink, const config::Config& config,
                         const std::function<core::WallTime()>& wall);

}  // namespace agent
