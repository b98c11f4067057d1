// SPDX-License-Identifier: MPL-2.0
// The files through which an agent and nomad-tasks.service tell each other about containers.
#pragma once

#include "agent/client/driver.h"
#include "core/client/container/inspection.h"

namespace agent::client::docker {

// The unit's list of the containers that had ended before the last shutdown. Empty without the unit.
std::string ended_before_shutdown();

// An engine cannot change how a container is stopped. So the unit gets a note if the container was created
// with another signal or timeout than it needs now. `signal` 0: its own.
core::Status note_stop(const core::client::container::Inspection& found, int signal, core::Duration timeout);
void remove_stop_note(const std::string& container);

}  // namespace agent::client::docker
