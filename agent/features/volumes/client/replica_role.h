// SPDX-License-Identifier: MPL-2.0
// Carries out what core::client::standby::Replica decides.
#pragma once

#include <map>
#include <memory>

#include "agent/client/link/peer_port.h"
#include "agent/client/node_driver.h"
#include "agent/features/volumes/client/standby_wire.h"
#include "agent/features/volumes/client/volume_tools.h"
#include "core/features/volumes/client/standby/replica.h"
#include "net/uv/step_driver.h"

namespace agent::client {

class ReplicaRole {
 public:
  // Both must outlive the role. Blocking. `on_trashed`: the trash has new entries.
  ReplicaRole(VolumeTools& tools, NodeDriver& node, std::function<void()> on_trashed,
              const core::Logger& logger);

  void follow(const core::client::volumes::Orders& orders) { replica_.tell(orders); }
  // Calls `done` once the agent may stop. See Replica::Stopping.
  void announce_stop(std::function<void()> done);
  // Does a pass of a move by a snapshot. False if this node is no working standby of its volumes.
  bool pass(core::CallId call, const core::model::VolumeMove& move, net::uv::Done<core::Unit> done);

 private:
  using Replica = core::client::standby::Replica;
  using Response = decltype(Replica::Replied::result)::Value;
  // A Ping or a Pull. Its destruction ends it.
  struct Exchange {
    core::CallId call = 0;
    std::string pairing;
    std::optional<PeerPort> port;
    std::optional<Replica::Pull> pull;
    pool::Snapshot snapshot;
    std::uint64_t offset = 0;
  };

  void carry_out(Replica::Output& out);
  void start(core::CallId call, const Replica::Request& request);
  // Null if the call has failed.
  Exchange* connect(core::CallId call, const Replica::Order& order, bool through_servers);
  template <class Then>
  auto continuing(core::CallId call, Then then);
  template <class Then>
  void ask(Exchange& exchange, const StandbyRequest& request, Then then);
  template <class Job, class Then>
  void on_pool(const Exchange& exchange, Job job, Then then);
  void begin_pull(Exchange& exchange);
  void read_next(Exchange& exchange);
  void finish_pull(Exchange& exchange);
  void end(core::CallId call);
  void finish(core::CallId call, core::Result<Response> result);

  VolumeTools& tools_;
  NodeDriver& node_;
  std::function<void()> on_trashed_;
  std::map<core::CallId, std::shared_ptr<Exchange>> exchanges_;
  std::map<core::CallId, net::uv::Done<core::Unit>> passes_;
  std::function<void()> on_announced_;
  net::uv::StepDriver<Replica> replica_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
