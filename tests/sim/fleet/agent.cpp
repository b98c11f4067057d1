// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/agent.h"

#include <algorithm>
#include <utility>

#include "core/client/disks/local_data.h"
#include "core/client/lease/reboot.h"
#include "tests/sim/fleet/checkers.h"
#include "tests/support/client_disk.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;
namespace cc = core::client;

constexpr core::Duration kSaveMost = 30ms, kStartMost = 300ms;
// A storage plugin waits up to two minutes for its volumes to be unmounted.
constexpr int kSecondsToEndTasks = 10, kSecondsToEndPlugins = 140;

}  // namespace

Agent::Agent(Machine& machine)
    : machine_(machine),
      world_(machine.fleet.world),
      process_(world_),
      client_({}, machine.rebooted ? cc::after_reboot(machine.disk) : machine.disk, process_.rng().fork(), {},
              {world_.now(), world_.wall()}),
      link_(machine, process_, [this](const cc::Input& input) { feed(input); }),
      mounts_(
          world_, [this](Mounts::Output& out) { process_.when_awake([this, out] { carry_out(out); }); },
          restored_mounts(),
          [this](const std::string&) {
            return plugin_healthy_ ? std::optional(cc::csi::NodePlugin{"", "", false}) : std::nullopt;
          },
          core::Logger{}),
      setup_(
          world_, [this](AllocSetup::Output& out) { process_.when_awake([this, out] { carry_out(out); }); },
          core::Logger{}) {
  machine_.node.csi_nodes = machine_.node.csi_controllers = core::model::CsiPlugins{};
  Mounts::Begin begin;
  for (const auto& [id, runner] : client_.allocs())
    if (!runner.done()) begin.live.insert(id);
  mounts_.tell(begin);
  feed(cc::Woke{});
  look_at_plugin();
  renewer_.emplace(machine.fleet, machine.certificate, [this](Renewer::Serve serve, Done<const Node*> done) {
    process_.when_awake([=, this] { link_.serve(serve, done); });
  });
}

void Agent::feed(const cc::Input& input) {
  if (machine_.origin && std::holds_alternative<cc::Registered>(input)) return end_clone();
  if (std::holds_alternative<cc::Registered>(input)) {
    removed_ = false;  // a restore has taken the removal back
    machine_.rebooted = false;
  }
  if (std::holds_alternative<cc::MachineRemoved>(input) && !std::exchange(removed_, true)) {
    world_.say(machine_.name + " learns that it is removed");
    await_end_of_tasks(0);
  }
  inputs_.push_back(input);
  if (inputs_.size() > 1) return;
  for (; !inputs_.empty(); inputs_.pop_front()) step(inputs_.front());
  wake();
  launch_allowed();
  process_.in({}, [this] { volumes_.standbys().tell_users(); });
}

// A clone that takes the node of a silent machine cannot be told from that machine after a reboot.
void Agent::end_clone() {
  machine_.fleet.require(check_clone_admitted(machine_));
  for (const auto& original : machine_.fleet.machines)  // the node's time to live is now the clone's
    if (original->node.id == machine_.node.id) original->last_beat = {};
  pause();
}

// Counts only the seconds in which the agent is awake.
void Agent::await_end_of_tasks(int seconds) {
  if (!removed_) return;
  if (seconds == kSecondsToEndTasks) machine_.fleet.require(check_tasks_ended(machine_, false));
  if (seconds == kSecondsToEndPlugins) return machine_.fleet.require(check_tasks_ended(machine_, true));
  process_.in(1s, [this, seconds] { await_end_of_tasks(seconds + 1); });
}

// Records and their actions are two events, so that the agent can end between them.
void Agent::step(const cc::Input& input) {
  auto out = client_.step(input, {world_.now(), world_.wall()});
  for (const auto& request : out.send) link_.send(request);
  groups_.follow(out);
  for (const auto& transition : out.transitions) volumes_.after_start(transition);
  for (const auto& [task, lease] : out.leases)
    machine_.keep_lease(task.alloc, cc::LeaseWatchdog::Renewed{lease});
  for (const auto& action : out.save.then)
    if (const auto* kill = std::get_if<cc::KillTask>(&action); kill != nullptr && removed_)
      machine_.fleet.require(check_plugin_stops_last(*client_.alloc(kill->task.alloc)->alloc(), machine_));
  if (!out.save.empty()) {
    in_turn([this, records = std::move(out.save.records)] {
      for (const auto& record : records) test::remember(machine_.disk, record);
    });
    in_turn([this, actions = std::move(out.save.then)] {
      for (const auto& action : actions) std::visit([this](const auto& one) { carry_out(one); }, action);
    });
  }
  for (const auto& id : out.looked_at)
    if (const auto* runner = client_.alloc(id);
        runner != nullptr && runner->preparing() && runner->stopping())
      setup_.tell(AllocSetup::Stopping{id, runner->hands_data_on()});
}

void Agent::wake() {
  const auto deadline = client_.next_deadline();
  if (!deadline || (woken_at_ && *woken_at_ <= *deadline)) return;
  woken_at_ = std::max(*deadline, world_.now() + core::Duration(1));
  process_.in(*woken_at_ - world_.now(), [this, at = *woken_at_] {
    if (woken_at_ != at) return;
    woken_at_.reset();
    feed(cc::Woke{});
  });
}

void Agent::in_turn(AgentProcess::Event event) {
  last_save_ = std::max(last_save_, world_.now() + process_.rng().jitter(kSaveMost));
  process_.in(last_save_ - world_.now(), std::move(event));
}

void Agent::answer(cc::Input input) {
  process_.soon([this, input = std::move(input)] { feed(input); });
}

void Agent::carry_out(const cc::PrepareAlloc& order) {
  setup_.tell(AllocSetup::Prepare{order, cc::predecessor_has_data(client_, *order.alloc),
                                  cc::lacks_host_volumes(client_, *order.alloc, machine_.node)});
}

void Agent::carry_out(const cc::RemoveAlloc& order) {
  world_.say(machine_.name + " removes the directory of " + order.alloc.text.substr(0, 8));
  machine_.replace_data(order.alloc, std::nullopt);
  machine_.directories.erase(order.alloc);
  answer(cc::AllocRemoved{order.alloc, core::ok_status()});
}

void Agent::carry_out(const cc::StartTask& order) {
  if (service_of(*order.alloc) == Service::csi && !has_volume_.contains(order.task.alloc))
    return answer(
        cc::TaskStartFailed{order.task, order.run, {core::Errc::not_found, "the volume is not mounted"}});
  if (const auto offered = cc::check_host_volumes(*order.alloc, machine_.node); !offered.ok())
    return answer(cc::TaskStartFailed{order.task, order.run, offered.error()});
  for (const auto& [name, volume] : machine_.node.host_volumes)
    if (core::model::host_volume_request(*order.alloc, name) != nullptr)
      machine_.mounted[order.task.alloc][name] = volume.id;
  volumes_.before_start(order);
  starts_.insert(order.task);
  start_when_stored(order);
}

void Agent::start_when_stored(const cc::StartTask& order) {
  if (starts_.contains(order.task) && !volumes_.may_start(*order.alloc)) {
    held_starts_.insert(order.task);
    return process_.in(kStartMost, [this, order] { start_when_stored(order); });
  }
  held_starts_.erase(order.task);
  process_.in(process_.rng().jitter(kStartMost), [this, order] {
    if (starts_.erase(order.task) == 0) return;
    volumes_.check_start(order);
    launches_.insert_or_assign(order.task, order);
    launch_allowed();
  });
}

void Agent::launch_allowed() {
  const auto allowed = std::ranges::find_if(launches_, [this](const auto& one) {
    return client_.may_launch(one.first, {world_.now(), world_.wall()});
  });
  if (allowed == launches_.end()) return;
  const auto order = launches_.extract(allowed).mapped();
  machine_.launch(order);
  if (!world_.broken().empty()) return;
  machine_.keep_lease(order.task.alloc, cc::LeaseWatchdog::Renewed{client_.lease(order.task)});
  watch(order.task, *machine_.processes.find(order.task, order.run));
  feed(cc::TaskStarted{order.task, order.run, {"{}"}});
}

void Agent::carry_out(const cc::GiveUpStart& order) {
  if (starts_.erase(order.task) + launches_.erase(order.task) > 0)
    answer(cc::TaskStartFailed{order.task, order.run, {core::Errc::unavailable, "cancelled"}});
}

void Agent::carry_out(const cc::AttachTask& order) {
  if (machine_.lost_runs.contains({order.task.alloc, order.run}))
    return feed(cc::TaskLost{order.task, order.run, {core::Errc::not_found, "the machine was off"}});
  auto* const process = machine_.processes.find(order.task, order.run);
  if (process == nullptr) return feed(cc::TaskNeverStarted{order.task, order.run});
  if (process->ended) return feed(exit_of(order.task, *process));
  watch(order.task, *process);
  feed(cc::TaskAttached{order.task, order.run, {"{}"}});
}

cc::TaskExited Agent::exit_of(const cc::TaskId& task, const client::Process& process) const {
  cc::TaskExited exited{task, process.run, process.result};
  exited.result.interrupted = machine_.lapsed_runs.contains({task.alloc, process.run});
  return exited;
}

void Agent::watch(const cc::TaskId& task, client::Process& process) {
  process.on_end = [this, task, inbox = process_.inbox()](const client::Process& ended) {
    inbox([this, task, ended] { feed(exit_of(task, ended)); });
  };
}

}  // namespace sim::fleet
