// SPDX-License-Identifier: MPL-2.0
// What a server refuses while it has only an outline of its state (loading.h).
#pragma once

#include <cstdint>

#include "core/base/result.h"

namespace core::server {

inline constexpr const char* kStillLoading = "this server is still loading its state";

// The error for an RPC that needs the state. It has the code of a server that is down, so the caller tries
// another server, or this one again later.
Status check_while_loading(std::uint16_t method);

}  // namespace core::server
