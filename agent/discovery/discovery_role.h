// SPDX-License-Identifier: MPL-2.0
// The discovery of one agent: finds servers for its server and client halves while these know none, and makes
// this agent known to others.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "agent/config/config.h"
#include "agent/discovery/atlas.h"
#include "agent/discovery/consul_advertiser.h"
#include "agent/discovery/consul_finder.h"
#include "agent/discovery/consul_watch.h"
#include "agent/discovery/lookout.h"
#include "agent/discovery/rendezvous_visitor.h"

namespace agent::discovery {

class DiscoveryRole {
 public:
  struct ServerHooks {
    std::function<bool()> has_leader;
    std::function<void(const Addresses& gossip, std::function<void()> done)> join;
  };
  struct ClientHooks {
    std::function<bool()> lost;  // the client knows no server that answers
    std::function<void(const Addresses& rpc)> found;
    ConsulWatch::OnChange consul_changed;
  };
  // nullopt: the agent has no such half.
  struct Halves {
    std::optional<ServerHooks> server;
    std::optional<ClientHooks> client;
  };
  DiscoveryRole(net::uv::Loop& loop, const config::Config& config, Halves halves, core::Rng rng,
                const core::Logger& logger);

  // Removes this agent from Consul and from the rendezvous. Calls `done` after a second at most. Call
  // this once.
  void stop(std::function<void()> done);

 private:
  struct ConsulParts {
    ConsulParts(net::uv::Loop& loop, HttpService::Options options, const core::Logger& logger)
        : client(loop, std::move(options), logger) {}
    HttpService client;
    std::optional<ConsulFinder> servers, server_rpc;
    std::optional<Lookout> server_lookout, client_lookout;
    std::optional<ConsulWatch> watch;
    std::optional<ConsulAdvertiser> advertiser;
  };
  struct AtlasParts {
    AtlasParts(net::uv::Loop& loop, AtlasVisit visit, core::Rng rng, const core::Logger& logger)
        : visitor(loop, std::move(visit.where), std::move(visit.own), rng, logger) {}
    RendezvousVisitor visitor;
    std::optional<Lookout> lookout;
  };
  void start_consul(net::uv::Loop& loop, const config::Config& config, const Halves& halves, core::Rng& rng,
                    const core::Logger& logger);

  void start_atlas(net::uv::Loop& loop, const config::Config& config, const Halves& halves, core::Rng& rng,
                   const core::Logger& logger);

  net::uv::Loop& loop_;
  std::unique_ptr<ConsulParts> consul_;  // null: Consul is not used
  std::unique_ptr<AtlasParts> atlas_;    // null: no rendezvous is configured
};

}  // namespace agent::discovery
