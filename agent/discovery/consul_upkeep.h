// SPDX-License-Identifier: MPL-2.0
// Knows which services must be registered in Consul, and when to check that they are: Consul forgets them if
// it loses its own data. No I/O.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/config/config.h"
#include "agent/discovery/consul_messages.h"
#include "core/base/backoff.h"
#include "core/base/time.h"

namespace agent::discovery {

// The services of an agent: HTTP, RPC and gossip of a server, HTTP of a client. An id is a digest of the
// registration, so that two agents never use the same one.
std::vector<ConsulService> consul_services(const config::Config& config);

class ConsulUpkeep {
 public:
  ConsulUpkeep(std::vector<ConsulService> services, core::Instant now)
      : services_(std::move(services)), next_round_(now) {}

  const std::vector<ConsulService>& services() const { return services_; }
  // Services that are missing, or registered with other values.
  std::vector<ConsulService> missing(const std::map<std::string, ConsulService>& there) const;
  // Call one of these after each round. The next round begins at next_round().
  void succeeded(core::Instant now);
  void failed(core::Instant now);
  core::Instant next_round() const { return next_round_; }

 private:
  std::vector<ConsulService> services_;
  core::Instant next_round_;
  core::Backoff retry_{std::chrono::seconds(1), std::chrono::seconds(30)};
};

}  // namespace agent::discovery
