// SPDX-License-Identifier: MPL-2.0
// One life of the client's agent. Carries out the outputs of core/client's step functions as agent/client
// does, each after a random time; what is under way when the object is destroyed is lost.
#pragma once

#include <deque>
#include <functional>
#include <memory>

#include "core/client/alloc_setup.h"
#include "core/client/client.h"
#include "core/client/services/services.h"
#include "tests/sim/client/hooks_host.h"

namespace sim::client {

class Host {
 public:
  explicit Host(Machine& machine);

  // The client takes no step, and nothing is saved or launched, for this time. up_since() is its end.
  void pause(core::Duration length);
  bool cannot_save() const { return full_; }
  core::Instant up_since() const { return up_since_; }
  // Describes something that the agent still holds, renews or watches; empty if there is nothing.
  std::string leftover() const;

 private:
  using AllocSetup = core::client::AllocSetup;
  using Container = core::client::container::Container;
  using Mounts = core::client::csi::Mounts;
  using Services = core::client::services::Services;

  void feed(const core::client::Input& input);
  void drain_inputs();
  bool paused() const { return world_.now() < up_since_; }
  void step(const core::client::Input& input);
  void wake();
  void send(const core::client::Request& request);
  void save(core::client::Save save);
  void write();
  void launch_allowed();
  void carry_out(const core::client::PrepareAlloc& order);
  void carry_out(const core::client::ReleaseAlloc& order) { setup_.tell(order); }
  void carry_out(const core::client::RemoveAlloc& order);
  void carry_out(const core::client::StartTask& order);
  void carry_out(const core::client::GiveUpStart& order);
  void carry_out(const core::client::AttachTask& order);
  void carry_out(const core::client::KillTask& order);
  void carry_out(const core::client::Report& report) { send(report); }
  void carry_out(const core::client::MeasureDisk&) { answer(core::client::DiskMeasured{}); }
  void carry_out(const core::client::SignalTask&) {}
  void carry_out(const core::client::Prefetch&) {}  // its servers never ask for it
  void start_process(const core::client::StartTask& order);
  void watch(const TaskId& task, Process& process);
  void answer(core::client::Input input);
  // Runs `event` after a random time, and after the event that `last` was passed with before.
  void in_turn(core::Instant& last, std::function<void()> event);

  // host_parts.cpp
  Stepper<Container>& add_container(const core::client::StartTask& order);
  void carry_out(const core::client::StartTask& order, Container::Output& out);
  void carry_out(AllocSetup::Output& out);
  void set_up(const AllocSetup::Request& request, const Done<core::Unit>& done);
  void carry_out(Mounts::Output& out);
  void carry_out(Services::Output& out);
  void observe_services(const core::AllocId& id);

  Machine& machine_;
  World& world_;
  Timers timers_;
  core::Instant up_since_;
  core::client::Client client_;
  std::deque<core::client::Input> inputs_;
  bool stepping_ = false;
  core::client::Save unsaved_;
  bool full_ = false;                                    // the last save has failed
  std::map<TaskId, core::client::StartTask> launching_;  // wait for Client::may_launch()
  std::optional<core::Instant> woken_at_;
  core::Instant last_save_{}, last_action_{}, last_request_{}, last_reply_{};
  HooksHost hooks_;
  Stepper<Services> services_;
  Stepper<Mounts> mounts_;
  Stepper<AllocSetup> setup_;
  std::map<core::AllocId, Done<core::Unit>> mounting_;
  std::map<TaskId, std::unique_ptr<Stepper<Container>>> containers_;
};

}  // namespace sim::client
