// SPDX-License-Identifier: MPL-2.0
// The event that begins, changes or ends a drain. It has no moves of volumes yet.
#pragma once

#include "core/server/commands/commands.h"

namespace core::server {

Result<model::NodeDrainChanged> drain_event(const DrainNode& command, Setting& s);

}  // namespace core::server
