// SPDX-License-Identifier: MPL-2.0
// A description of this machine, for troubleshooting (/v1/agent/host).
#pragma once

#include <string>

namespace agent::http {

// JSON in Nomad's form. Blocking: it reads files and asks file systems for their sizes. Values of environment
// variables are shown only where they cannot be secret.
std::string host_report();

}  // namespace agent::http
