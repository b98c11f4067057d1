// SPDX-License-Identifier: MPL-2.0
// Graceful shutdown of a client. The node is marked down, so that the servers replace its allocations at
// once. If `drain_on_shutdown` is set, the node is drained first, so that its allocations migrate.
//
//   start the drain ──> watch the node until it is drained or time is up ──> mark it down
//   ──> make it eligible again, for its next start
#pragma once

#include <optional>

#include "agent/client/link/remote_gateway.h"
#include "agent/client/link/server_link.h"
#include "agent/config/client.h"
#include "core/base/log.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace agent::client {

class Leaving {
 public:
  // What is stopped at the drain's deadline has this long to end, to be unmounted and to be copied.
  static constexpr core::Duration kPastDeadline = std::chrono::seconds(30);

  // `gateway` and `link` must outlive the object. `secret` is the node's secret. `done` gets an error if the
  // node could not be marked down.
  Leaving(net::uv::Loop& loop, RemoteGateway& gateway, ServerLink& link, core::NodeId node,
          std::string secret, std::optional<config::DrainOnShutdown> drain, net::uv::Done<core::Unit> done,
          core::Logger logger);

 private:
  void wait_past_deadline(core::Duration extra);
  void drain();
  void begin_drain();
  void look();
  void drained(bool whole);
  void end(core::Status down);

  net::uv::Loop& loop_;
  RemoteGateway& gateway_;
  ServerLink& link_;
  core::NodeId node_;
  std::string secret_;
  std::optional<config::DrainOnShutdown> drain_;
  net::uv::Done<core::Unit> done_;
  core::Logger log_;
  bool was_eligible_ = true;
  std::uint64_t seen_ = 0;  // index of the node in the last answer
  net::uv::Timer again_, patience_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
