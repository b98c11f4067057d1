// SPDX-License-Identifier: MPL-2.0
// What this machine is and has, for people who look for the cause of a problem (/v1/agent/host).
#pragma once

#include <string>

namespace agent::http {

// JSON in Nomad's form. Blocking: it reads files and asks file systems for their sizes. Values of environment
// variables are shown only where they cannot be secret.
std::string host_report();

}  // namespace agent::http
