// SPDX-License-Identifier: MPL-2.0
// Docker answers DNS at 127.0.0.11, and the configurations of proxies name that address.
#pragma once

#include <string>

#include "core/base/result.h"

namespace agent::client {

// Sends the queries for 127.0.0.11 in that network namespace to `resolver`. Blocking.
core::Status redirect_loopback_resolver(const std::string& name_space, const std::string& resolver);

}  // namespace agent::client
