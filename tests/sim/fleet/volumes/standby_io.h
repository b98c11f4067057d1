// SPDX-License-Identifier: MPL-2.0
// Carries out the calls of an agent's Primary, Storage and Replica. It decides nothing.
#pragma once

#include "core/features/volumes/client/standby/replica.h"
#include "core/features/volumes/client/standby/storage.h"
#include "tests/sim/fleet/volumes/tools.h"

namespace sim::fleet {

class StandbyIo {
 public:
  StandbyIo(VolumeTools& tools, std::function<void()> on_trashed);

  void follow(const core::client::volumes::Orders& orders);
  bool may_start(const core::model::Allocation& alloc) const {
    return storage_.machine().may_start(alloc) && primary_.machine().may_start(alloc);
  }
  void tell_users();
  void report_trash() const { on_trashed_(); }
  // As nomad-handover.service and then the stop of the agent. `done` learns whether the stop was announced in
  // time, and must not end the agent before it returns.
  void shut_down(std::function<void(bool announced)> done);
  // As ReplicaRole::pass().
  bool pass(core::CallId call, const core::model::VolumeMove& move, Done<core::Unit> done);

 private:
  using Primary = core::client::standby::Primary;
  using Storage = core::client::standby::Storage;
  using Replica = core::client::standby::Replica;

  template <class Output>
  std::function<void(Output&)> when_awake() {
    return [this](Output& out) { tools_.process.when_awake([this, out] { carry_out(out); }); };
  }
  void carry_out(const Primary::Output& out);
  void carry_out(const Storage::Output& out);
  void carry_out(const Replica::Output& out);
  // The agent of the order's primary, if it answers now.
  core::Result<StandbyIo*> reach(const Replica::Order& order, bool through_servers) const;
  void ping(core::CallId call, const Replica::Ping& request);
  void pull(core::CallId call, const Replica::Pull& request);

  VolumeTools& tools_;
  Machine& machine_;
  World& world_;
  std::function<void()> on_trashed_;
  std::function<void(bool)> on_stopped_;
  std::optional<core::Instant> stopping_since_;
  std::set<core::CallId> pulls_;  // that are not cancelled
  std::map<core::CallId, Done<core::Unit>> passes_;
  client::Stepper<core::client::standby::Primary> primary_;
  client::Stepper<core::client::standby::Storage> storage_;
  client::Stepper<core::client::standby::Replica> replica_;
};

}  // namespace sim::fleet
