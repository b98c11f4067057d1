// SPDX-License-Identifier: MPL-2.0
// One life of the client's agent. Carries out the outputs of core/client's step functions as agent/client
// does, each after a random time; what is under way when the object is destroyed is lost.
#pragma once

#include <deque>
#include <functional>
#include <memory>

#include "core/client/alloc_setup.h"
#include "core/client/client.h"
#include "core/client/container/oci_run.h"
#include "core/client/container/tracker.h"
#include "core/client/services/services.h"
#include "core/client/start/prefetches.h"
#include "tests/sim/client/hooks_host.h"
#include "tests/sim/client/images_host.h"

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
  using ContainerTracker = core::client::container::ContainerTracker;
  using Mounts = core::client::csi::Mounts;
  using OciRun = core::client::container::OciRun;
  using Prefetches = core::client::Prefetches;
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
  void carry_out(const core::client::ReleaseAlloc& order);
  void carry_out(const core::client::RemoveAlloc& order);
  void carry_out(const core::client::StartTask& order);
  void carry_out(const core::client::GiveUpStart& order);
  void carry_out(const core::client::AttachTask& order);
  void carry_out(const core::client::KillTask& order);
  void carry_out(const core::client::Report& report) { send(report); }
  void carry_out(const core::client::MeasureDisk&) { answer(core::client::DiskMeasured{}); }
  void carry_out(const core::client::SignalTask&) {}
  void carry_out(const core::client::Prefetch& order) { prefetches_.tell(order); }
  void sweep_consul_tokens();
  void start_process(const core::client::StartTask& order);
  void watch(const TaskId& task, Process& process);
  void answer(core::client::Input input);
  // Runs `event` after a random time, and after the event that `last` was passed with before.
  void in_turn(core::Instant& last, std::function<void()> event);

  // host_parts.cpp
  Stepper<Container>& add_container(const core::client::StartTask& order, bool attaches);
  void attach_container(const core::client::AttachTask& order);
  void carry_out(const core::client::StartTask& order, Container::Output& out);
  void carry_out(AllocSetup::Output& out);
  void set_up(const AllocSetup::Request& request, const Done<core::Unit>& done);
  void carry_out(Mounts::Output& out);
  void carry_out(Services::Output& out);
  void observe_services(const core::AllocId& id);

  // host_containers.cpp
  Stepper<OciRun>& add_oci_run(const core::client::StartTask& order);
  void carry_out(const core::client::StartTask& order, OciRun::Output& out);
  void begin(const core::client::StartTask& order, OciRun::Request request, const Done<core::Unit>& done);
  void supervise(const core::client::StartTask& order, bool attached);
  void take_kept(const core::client::StartTask& order, bool attaches);
  void release_kept(const TaskId& task);
  void write_kept(const core::client::StartTask& order, const core::client::container::Request& request);
  void carry_out(ContainerTracker::Output& out);
  void carry_out(Prefetches::Output& out);
  std::shared_ptr<void> rehearse(const Prefetches::Rehearse& request, const Done<Prefetches::Outcome>& done);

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
  core::Instant last_save_{}, last_action_{}, last_request_{}, last_reply_{}, last_bundle_{};
  // Before the parts that they refer to, so that a killed agent releases nothing.
  std::map<TaskId, ImagesHost::Use> images_in_use_;
  std::map<core::CallId, std::shared_ptr<void>> rehearsals_;
  LoginsHost logins_;
  ImagesHost engine_images_, own_images_;
  HooksHost rehearsed_hooks_, hooks_;
  Stepper<Services> services_;
  Stepper<Mounts> mounts_;
  Stepper<AllocSetup> setup_;
  std::map<core::AllocId, Done<core::Unit>> mounting_;
  std::map<TaskId, std::unique_ptr<Stepper<Container>>> containers_;
  std::map<TaskId, std::unique_ptr<Stepper<OciRun>>> oci_runs_;
  Stepper<Prefetches> prefetches_;
  std::map<TaskId, ContainerTracker::Kept> kept_;  // in use
  Stepper<ContainerTracker> tracker_;
};

}  // namespace sim::client
