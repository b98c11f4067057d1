// SPDX-License-Identifier: MPL-2.0
// Configuration that keeps an agent away from the Consul and the container engines of the host.
#pragma once

#include <string>

#include "tests/integration/harness/cluster.h"

namespace integration {

inline std::string without_consul() {
  return "consul {\n  address = \"127.0.0.1:" + std::to_string(free_ports().http) +
         "\"\n  auto_advertise = false\n  server_auto_join = false\n  client_auto_join = false\n}\n";
}

// For a dev agent; `more` is added to its client block.
inline std::string only_raw_exec(const std::string& more = "") {
  return "client {\n  options = { \"driver.allowlist\" = \"raw_exec\" }\n" + more + "}\n";
}

}  // namespace integration
