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

// Returns all facts except the time and the ports. Reads files.
core::server::AgentFacts facts_of(const config::Config& config);
// Returns only the facts about the agent's certificate.
core::server::AgentFacts certificate_facts(const config::Config& config);

struct ServerPort {
  std::string server, address;
};
// Connects to all ports at once, and answers with a text for each port that refuses the connection.
void find_closed_ports(net::uv::Loop& loop, const std::vector<ServerPort>& ports,
                       std::move_only_function<void(std::vector<std::string>)> done);

}  // namespace agent
