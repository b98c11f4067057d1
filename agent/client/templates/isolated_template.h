// SPDX-License-Identifier: MPL-2.0
// Parses and renders one template in a child process, so that no function of it can take the node's memory or
// a thread for long. Blocking; call on a worker.
#pragma once

#include <functional>
#include <string>

#include "core/template/template.h"

namespace agent::client {

// Errors of the template, or of net/isolate/isolate.h. `outside.read_file` is called in this process.
// `abandoned` is polled, and may be empty.
core::Result<core::tmpl::Rendering> render_isolated(const std::string& text,
                                                    const core::tmpl::Settings& settings,
                                                    const core::tmpl::Known& known,
                                                    const core::tmpl::Outside& outside,
                                                    std::function<bool()> abandoned);

}  // namespace agent::client
