// SPDX-License-Identifier: MPL-2.0
// Finds other servers to gossip with. The addresses come from an operator at run time, from the configuration
// (start_join: tried once; retry_join: tried until every address was reached), and from the member file of
// the last run.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/server/cluster/gossip_host.h"
#include "core/base/backoff.h"
#include "net/uv/addresses/resolver.h"
#include "net/uv/timer.h"

namespace agent::server {

class Joins {
 public:
  struct Options {
    std::vector<std::string> start_join, retry_join;
    std::int64_t retry_max = 0;  // attempts that reach no server; 0: unlimited
    core::Duration retry_interval = std::chrono::seconds(30);
  };
  // `host` outlives it. `on_failed`: no server was found, and the configuration wants the agent to exit then.
  Joins(net::uv::Loop& loop, GossipHost& host, Options options,
        std::function<void(const core::Error&)> on_failed, core::Logger logger);

  // Joins each "host" or "host:port", at every address its name resolves to. `done` gets the number of
  // addresses joined, or the first error if there was none.
  void join(const std::vector<std::string>& addresses, net::uv::Done<std::size_t> done);

 private:
  struct Reached {
    std::size_t joined = 0;
    bool all = false;  // every address of every name was reached
  };
  struct Attempt {
    std::size_t looking = 0;
    std::vector<net::uv::Resolve> lookups;
    std::vector<core::gossip::Endpoint> found;
    std::optional<core::Error> first_error;
    net::uv::Done<Reached> done;
  };
  void reach(const std::vector<std::string>& addresses, net::uv::Done<Reached> done);
  void found(std::uint64_t number, core::Result<std::vector<net::uv::Address>> addresses);
  void join_at_start();
  void retry();
  void rejoin();
  bool knows_others() const { return host_.members().size() > 1; }

  net::uv::Loop& loop_;
  GossipHost& host_;
  Options options_;
  std::function<void(const core::Error&)> on_failed_;
  core::Logger log_;
  std::uint64_t next_number_ = 1;
  std::map<std::uint64_t, Attempt> attempts_;
  std::int64_t tries_ = 0;
  bool joined_ = false;  // a server of retry_join was reached
  core::Backoff rejoin_pause_;
  net::uv::Timer retry_timer_, rejoin_timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
