// SPDX-License-Identifier: MPL-2.0
// The client's agent and its disk. Carries out the client's outputs as core/client/io.h asks, each after a
// random time; what is under way when the agent is killed is lost.
#pragma once

#include <functional>
#include <memory>

#include "core/client/client.h"
#include "tests/sim/client/processes.h"
#include "tests/sim/client/servers.h"

namespace sim::client {

class Host {
 public:
  Host(World& world, Servers& servers, Processes& processes)
      : world_(world), servers_(servers), processes_(processes), rng_(world.rng().fork()) {}

  // Does nothing if an agent runs.
  void start_agent();
  void kill_agent();
  // No value while there is no agent.
  std::optional<core::Instant> up_since() const { return up_since_; }

 private:
  void feed(const core::client::Input& input);
  void wake();
  void send(const core::client::Request& request);
  void save(core::client::Save save);
  void carry_out(const core::client::PrepareAlloc& order);
  void carry_out(const core::client::RemoveAlloc& order);
  void carry_out(const core::client::StartTask& order);
  void carry_out(const core::client::AttachTask& order);
  void carry_out(const core::client::KillTask& order) { processes_.kill(order); }
  void carry_out(const core::client::Report& report) { send(report); }
  void carry_out(const core::client::MeasureDisk&) { answer(core::client::DiskMeasured{}); }
  void carry_out(const core::client::ReleaseAlloc&) {}
  void carry_out(const core::client::GiveUpStart&) {}  // the start is answered all the same
  void carry_out(const core::client::SignalTask&) {}
  void watch(const core::client::TaskId& task, Process& process);
  void answer(core::client::Input input);
  // Runs `event` after this time, unless the agent is killed before.
  void in(core::Duration delay, std::function<void()> event);
  // The same after a random time, and after the event that `last` was passed with before.
  void in_turn(core::Instant& last, std::function<void()> event);

  World& world_;
  Servers& servers_;
  Processes& processes_;
  core::Rng rng_;
  core::client::Restored disk_;
  std::unique_ptr<core::client::Client> client_;
  std::uint64_t life_ = 0;
  std::optional<core::Instant> up_since_, woken_at_;
  core::Instant last_save_{}, last_request_{}, last_reply_{};
};

}  // namespace sim::client
