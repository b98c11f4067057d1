// SPDX-License-Identifier: MPL-2.0
// Whether the tasks of an allocation ended by themselves or were interrupted.
#pragma once

#include "core/model/alloc/alloc.h"

namespace core::model {

// A key in the details of a failed start: the image's registry has refused the pull with the login, or
// without.
inline constexpr const char* kLoginRefusedDetail = "login_refused";

// Whether a task was killed before it was finished, by a user, the agent or a shutdown of the node, so that
// its work has to be done again. Tasks killed by the rules of their group, such as sidecars after the main
// tasks finished, do not count.
bool interrupted(const TaskStates& states);
// Whether the node ends the task for the reason that this event gives.
bool orders_end(const TaskEvent& event);
// The text of the last event that says why the task ended, and not what became of it then.
std::string end_of(const TaskState& task);

}  // namespace core::model
