// SPDX-License-Identifier: MPL-2.0
// The file in which the forecast of a full disk outlasts a restart of the agent. Blocking.
#pragma once

#include <optional>
#include <string>

#include "core/base/result.h"
#include "core/watch/disk_cause.h"

namespace agent::client {

// Null if there is none, or if the file cannot be read.
std::optional<core::watch::DiskForecast> load_forecast(const std::string& state_dir);
core::Status save_forecast(const std::string& state_dir,
                           const std::optional<core::watch::DiskForecast>& forecast);

}  // namespace agent::client
