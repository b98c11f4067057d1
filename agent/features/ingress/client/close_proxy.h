// SPDX-License-Identifier: MPL-2.0
// Lets another feature keep visitors from this node's proxy.
#pragma once

#include <functional>

#include "core/base/time.h"

namespace agent::client {

class LocalNode;

// Refuses new connections from other machines for `time`; zero ends that. Calls `done` also if the node has
// no proxy, or cannot close its ports.
void close_proxy(const LocalNode& node, core::Duration time, std::move_only_function<void()> done);

}  // namespace agent::client
