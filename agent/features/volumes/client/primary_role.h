// SPDX-License-Identifier: MPL-2.0
// Carries out what Primary and Storage of core/features/volumes/client/standby decide, and answers the
// standbys.
#pragma once

#include <functional>
#include <string>

#include "agent/client/node_driver.h"
#include "agent/features/volumes/client/shutdown_file.h"
#include "agent/features/volumes/client/standby_wire.h"
#include "agent/features/volumes/client/volume_tools.h"
#include "core/features/volumes/client/standby/storage.h"
#include "net/uv/step_driver.h"

namespace agent::client {

class PrimaryRole {
 public:
  // Both must outlive the role. Blocking. `lease`: see Primary. `may_start`: a further condition for gate().
  PrimaryRole(VolumeTools& tools, NodeDriver& node, core::Duration lease,
              std::function<bool(const core::model::Allocation&)> may_start, const core::Logger& logger);

  void follow(const core::client::volumes::Orders& orders);
  // Calls `done` once the agent may stop. See Primary::Stopping.
  void announce_stop(std::function<void()> done);
  // For StartStep::standby.
  LaunchGate& gate() { return gate_; }

 private:
  using Primary = core::client::standby::Primary;
  using Storage = core::client::standby::Storage;
  // The loop's clock stands still while the machine is suspended, and that of leases does not.
  struct OnBootClock : Primary {
    using Primary::Primary;
    Output step(const Input& input, core::client::Now now);
  };

  bool is_active(const core::client::TaskId& task) const {
    return node_.has_task(task) && !gate_.holds(task);
  }
  Primary::InUse users(const core::client::AllocRunner* changed = nullptr) const;
  void tell_users(const core::client::AllocRunner* changed = nullptr);
  void carry_out(Primary::Output& out);
  void carry_out(Storage::Output& out);
  void start(core::CallId call, const Storage::Request& request);
  core::Status answer(const std::string& pairing, core::ByteView body, net::uv::Done<core::Bytes>& done);

  VolumeTools& tools_;
  NodeDriver& node_;
  LaunchGate gate_;
  std::function<void()> on_announced_;
  ShutdownFile shutdown_;
  core::Logger log_;
  net::uv::LazyWorker grower_;
  net::uv::StepDriver<OnBootClock> primary_;
  net::uv::StepDriver<Storage> storage_;
};

}  // namespace agent::client
