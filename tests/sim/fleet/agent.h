// SPDX-License-Identifier: MPL-2.0
// One life of a machine's agent. Carries out the outputs of core/client's step functions as agent/client
// does.
#pragma once

#include <deque>

#include "core/client/alloc_setup.h"
#include "core/client/client.h"
#include "core/client/csi/controller.h"
#include "core/client/csi/mounts.h"
#include "core/client/disks/disk_copy.h"
#include "tests/sim/fleet/groups.h"
#include "tests/sim/fleet/link.h"
#include "tests/sim/fleet/volumes/node_io.h"

namespace sim::fleet {

class Agent {
 public:
  explicit Agent(Machine& machine);

  void pause() { process_.pause(); }
  void resume() { process_.resume(); }
  // Machine::node has changed.
  void change_node() {
    process_.soon([this] { feed(core::client::NodeChanged{.urgent = true}); });
  }
  bool paused() const { return process_.paused(); }
  // A server has told it that its certificate is revoked.
  bool removed() const { return removed_; }
  bool is_duplicate() const { return link_.is_duplicate(); }
  const core::client::Client& client() const { return client_; }
  const Groups& groups() const { return groups_; }
  const VolumeIo& volumes() const { return volumes_; }
  StandbyIo& standbys() { return volumes_.standbys(); }
  // Its start is past StartStep::standby, or it has a process.
  bool is_active(const core::client::TaskId& task) const {
    return (starts_.contains(task) && !held_starts_.contains(task)) || launches_.contains(task) ||
           machine_.processes.runs(task);
  }
  void feed(const core::client::Input& input);

 private:
  using AllocSetup = core::client::AllocSetup;
  using Mounts = core::client::csi::Mounts;
  using ControllerOrders = core::client::csi::ControllerOrders;
  using MountResponse = decltype(Mounts::Replied::result)::Value;

  void step(const core::client::Input& input);
  void wake();
  void in_turn(AgentProcess::Event event);
  void answer(core::client::Input input);
  void carry_out(const core::client::PrepareAlloc& order);
  void carry_out(const core::client::ReleaseAlloc& order) { setup_.tell(order); }
  void carry_out(const core::client::RemoveAlloc& order);
  void carry_out(const core::client::StartTask& order);
  void carry_out(const core::client::GiveUpStart& order);
  void carry_out(const core::client::AttachTask& order);
  void carry_out(const core::client::KillTask& order) { machine_.processes.kill(order); }
  void carry_out(const core::client::Report& report) { link_.send(report); }
  void carry_out(const core::client::MeasureDisk&) { answer(core::client::DiskMeasured{}); }
  void carry_out(const core::client::SignalTask&) {}
  void carry_out(const core::client::Prefetch&) {}  // its jobs have nothing to fetch
  void start_when_stored(const core::client::StartTask& order);
  void launch_allowed();
  void end_clone();
  void await_end_of_tasks(int seconds);
  core::client::TaskExited exit_of(const core::client::TaskId& task, const client::Process& process) const;
  void watch(const core::client::TaskId& task, client::Process& process);

  // agent_disks.cpp: directories, and copies from other machines.
  void carry_out(const AllocSetup::Output& out);
  void set_up(const AllocSetup::Request& request, const Done<core::Unit>& done);
  void migrate(const core::model::AllocPtr& alloc, const Done<core::Unit>& done);
  struct Copying;
  void carry_out(Copying& copy, const core::client::DiskCopy::Output& out);
  void locate(Copying& copy, const Done<core::client::DiskCopy::Located>& done);
  core::Result<core::client::DiskCopy::Asked> ask_source(Copying& copy, bool through_servers);
  void fetch(Copying& copy, bool through_servers, const Done<core::Unit>& done);
  void give_up_copy(const core::model::Allocation& alloc, const std::string& why);

  // agent_volumes.cpp: the CSI plugin.
  void carry_out(const Mounts::Output& out);
  void carry_out(const Mounts::Request& request, const Done<MountResponse>& done);
  void call_plugin(const core::client::csi::CallPlugin& call, const Done<MountResponse>& done);
  std::vector<core::client::csi::MountSteps> restored_mounts() const;
  void look_at_plugin();
  void work_for_controller(const core::Call<ControllerOrders::Request>& call);
  void fetch_csi_work(const Done<core::server::FetchedCsiWork>& done);

  Machine& machine_;
  World& world_;
  AgentProcess process_;
  core::client::Client client_;
  Link link_;
  Groups groups_{machine_, process_, link_, client_,
                 [this](const core::client::Input& input) { feed(input); }};
  std::deque<core::client::Input> inputs_;
  std::optional<core::Instant> woken_at_;
  core::Instant last_save_{};
  client::Stepper<Mounts> mounts_;
  client::Stepper<AllocSetup> setup_;
  client::Stepper<ControllerOrders> controller_{
      world_,
      [this](ControllerOrders::Output& calls) {
        for (const auto& call : calls.started) process_.soon([this, call] { work_for_controller(call); });
      },
      core::Logger{}};
  std::map<core::AllocId, Done<core::Unit>> mounting_;
  std::set<core::AllocId> has_volume_;                                // as Mounts has answered
  std::set<core::AllocId> mounted_;                                   // as the client was told
  std::map<core::client::TaskId, core::client::StartTask> launches_;  // that wait for Client::may_launch()
  std::set<core::client::TaskId> starts_;                             // that are being prepared
  std::set<core::client::TaskId> held_starts_;                        // of those
  std::optional<Renewer> renewer_;
  bool plugin_healthy_ = false, removed_ = false;
  std::map<core::AllocId, std::shared_ptr<Copying>> copies_;  // the last attempt of each
  VolumeIo volumes_{machine_, process_, link_, [this](const core::client::Input& input) { answer(input); }};
};

}  // namespace sim::fleet
