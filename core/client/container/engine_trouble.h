// SPDX-License-Identifier: MPL-2.0
// Shortens error messages of an engine, and decides whether a retry can help.
#pragma once

#include <optional>

#include "core/base/result.h"
#include "core/model/alloc/task_state.h"

namespace core::client::container {

// Whether it is unknown if the engine received the request.
bool is_lost(const Error& error);
// Why a container did not start: "port 10.0.0.1:80 is taken on this node", "exec: "/nope": no such file or
// directory".
Error start_error(const Error& error);
bool may_help_again(const Error& error);
// An unknown image may be published in a moment; a wrong digest or a layer over its limit stays what it is.
bool may_pull_again(const Error& error);
// The event for an image that cannot be fetched; unset if the usual one for a failed start will do.
std::optional<model::TaskEvent> pull_failure_event(const Error& error, WallTime at);

}  // namespace core::client::container
