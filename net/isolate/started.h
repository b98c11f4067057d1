// SPDX-License-Identifier: MPL-2.0
// A spawned computation (isolate.h) in two steps, for a thread that must wait only until the child has taken
// hold of something, such as a snapshot of a database. Another thread can then wait for the result.
#pragma once

#include "net/isolate/isolate.h"

namespace net::isolate {

// Waits for the child's result; call it at most once. Destroying its last copy ends the child.
using Started = std::function<Output()>;

// As run_spawned(), but returns once the function has called report_started(). The calling thread must
// outlive the child, which the kernel ends with it.
core::Result<Started> start_spawned(Limits limits, const std::string& program, std::string_view function,
                                    const Arguments& arguments);
// Call in the child, to let start_spawned() return.
void report_started();

}  // namespace net::isolate
