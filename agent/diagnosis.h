// SPDX-License-Identifier: MPL-2.0
// Gathers the facts about an agent and its machine that `nomad doctor` judges.
#pragma once

#include <string>
#include <vector>

#include "agent/config/config.h"
#include "core/server/cluster/diagnosis.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"

namespace agent {

// Without the time and the ports. Reads files.
core::server::AgentFacts facts_of(const config::Config& config);
// Only those about its certificate.
core::server::AgentFacts certificate_facts(const config::Config& config);

struct ServerPort {
  std::string server, address;
};
// Connects to all at once, and answers with a text for each that takes no connection.
void find_closed_ports(net::uv::Loop& loop, const std::vector<ServerPort>& ports,
                       std::function<void(std::vector<std::string>)> done);

}  // namespace agent
