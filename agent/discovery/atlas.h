// SPDX-License-Identifier: MPL-2.0
// What the settings `atlas` and `atlas_rendezvous` mean for discovery.
#pragma once

#include <optional>
#include <string>

#include "agent/config/config.h"
#include "agent/discovery/http_service.h"
#include "agent/discovery/rendezvous_messages.h"

namespace agent::discovery {

// Which rendezvous this server visits, and what it says there. nullopt: there is no infrastructure or no
// endpoint, or this agent is no server.
struct AtlasVisit {
  HttpService::Options where;
  RendezvousVisit own;
};
std::optional<AtlasVisit> atlas_visit(const config::Config& config);

// The token that visitors of this agent's rendezvous must have. nullopt: it offers none.
std::optional<std::string> rendezvous_token(const config::Config& config);

}  // namespace agent::discovery
