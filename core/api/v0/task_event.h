// SPDX-License-Identifier: MPL-2.0
// Task states in the form that API clients of all releases read.
#pragma once

#include <map>
#include <string>

#include "core/model/alloc/alloc.h"

namespace core::model {

// As JSON. Every event has its message and its Details, and also the members that clients of releases before
// 0.9 read instead, such as ExitCode, Signal and DriverError, if the details have the value.
std::string task_states_to_api(const TaskStates& states);
void write_task_states(json::Writer& w, const TaskStates& states);

}  // namespace core::model
