// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/host.h"

#include <algorithm>
#include <utility>

#include "core/client/unsaved.h"
#include "tests/sim/client/allocs.h"
#include "tests/sim/client/checkers.h"
#include "tests/support/client_disk.h"

namespace sim::client {
namespace {

namespace cc = core::client;

constexpr core::Duration kStepMost = 30ms, kStartMost = 300ms;

std::vector<core::model::KeptContainer> kept_records(const Machine& machine) {
  std::vector<core::model::KeptContainer> out;
  out.reserve(machine.kept.size());
  for (const auto& [name, record] : machine.kept) out.push_back(record);
  return out;
}

}  // namespace

Host::Host(Machine& machine)
    : machine_(machine),
      world_(machine.world),
      timers_(world_),
      up_since_(world_.now()),
      client_({}, machine.disk, timers_.rng().fork(), {}, {world_.now(), world_.wall()}),
      logins_(machine),
      engine_images_(machine, false),
      own_images_(machine, true),
      rehearsed_hooks_(machine, {}, logins_, {}, true),
      hooks_(
          machine,
          {[this](const cc::Input& input) { feed(input); },
           [this](std::function<void()> then) {
             in_turn(last_save_, [this, then] { in_turn(last_action_, then); });
           }},
          logins_,
          [this](const core::AllocId& id, core::WallTime restarted) {
            return cc::hooks::condition_of(client_.alloc(id), services_.machine().results(id), restarted,
                                           world_.wall());
          },
          false),
      services_(
          world_, [this](Services::Output& out) { carry_out(out); }, Services::Settings{{"node"}, true},
          core::Logger{}, world_.now()),
      mounts_(
          world_, [this](Mounts::Output& out) { carry_out(out); }, machine.storage.restore(),
          [](const std::string&) {
            return std::optional(cc::csi::NodePlugin{"", "", true});
          },
          core::Logger{}),
      setup_(
          world_, [this](AllocSetup::Output& out) { carry_out(out); }, core::Logger{}),
      prefetches_(world_, [this](Prefetches::Output& out) { carry_out(out); }),
      tracker_(
          world_, [this](ContainerTracker::Output& out) { carry_out(out); }, kept_records(machine),
          world_.now()) {
  world_.say("the agent starts");
  tracker_.tell(cc::Woke{});
  Mounts::Begin begin;
  for (const auto& [id, runner] : client_.allocs()) {
    if (!runner.done()) begin.live.insert(id);
    observe_services(id);
  }
  services_.tell(cc::Woke{});
  mounts_.tell(begin);
  feed(cc::Woke{});
  sweep_consul_tokens();
}

void Host::sweep_consul_tokens() {
  logins_.tell(LoginsHost::Access::Sweep{[this](const core::AllocId& id) {
    const auto* runner = client_.alloc(id);
    return runner != nullptr && !runner->done();
  }});
}

std::string Host::leftover() const {
  if (!client_.allocs().empty()) return client_.allocs().begin()->first.text;
  if (!hooks_.empty() || !rehearsed_hooks_.empty()) return "a token, a lease or a watch";
  if (!logins_.empty()) return "the record of a Consul token";
  if (!engine_images_.empty() || !own_images_.empty() || !prefetches_.machine().empty())
    return "a prefetch or the use of an image";
  if (!tracker_.machine().empty()) return "a kept container";
  if (!services_.machine().empty()) return "a service or a check";
  return setup_.machine().empty() && mounts_.machine().size() == 0 ? "" : "the setup of an allocation";
}

void Host::in_turn(core::Instant& last, std::function<void()> event) {
  last = std::max(last, world_.now() + timers_.rng().jitter(kStepMost));
  timers_.in(last - world_.now(), std::move(event));
}

void Host::feed(const cc::Input& input) {
  inputs_.push_back(input);
  drain_inputs();
}

void Host::drain_inputs() {
  if (paused() || std::exchange(stepping_, true)) return;
  for (; !inputs_.empty(); inputs_.pop_front()) step(inputs_.front());
  stepping_ = false;
  wake();
  launch_allowed();
}

// What was about to be launched comes first, as it may after SIGCONT.
void Host::pause(core::Duration length) {
  up_since_ = std::max(up_since_, world_.now() + length);
  timers_.in(length, [this] {
    launch_allowed();
    drain_inputs();
    write();
  });
}

void Host::step(const cc::Input& input) {
  if (std::holds_alternative<cc::Registered>(input)) services_.tell(cc::services::ServersReady{});
  auto out = client_.step(input, {world_.now(), world_.wall()});
  for (const auto& action : out.save.then)
    if (const auto* order = std::get_if<cc::StartTask>(&action))
      if (auto breach = check_start(*order, world_.wall()); !breach.empty()) world_.fail(std::move(breach));
  for (const auto& transition : out.transitions) {
    hooks_.tell(transition);
    if (transition.kind == cc::TaskTransition::Kind::stopped) sweep_consul_tokens();
  }
  for (const auto& request : out.send) send(request);
  for (const auto& renewed : out.leases) machine_.processes.renew(renewed);
  if (!out.save.empty()) save(std::move(out.save));
  for (const auto& id : out.looked_at) {
    const auto* runner = client_.alloc(id);
    if (runner != nullptr && runner->preparing() && runner->stopping())
      setup_.tell(AllocSetup::Stopping{id, runner->hands_data_on()});
    if (runner != nullptr && runner->alloc()->job && !mounted_revision(*runner->alloc()).empty())
      hooks_.tell(cc::hooks::AllocUpdated{runner->alloc()});
    observe_services(id);
  }
}

void Host::wake() {
  const auto deadline = client_.next_deadline();
  if (!deadline || (woken_at_ && *woken_at_ <= *deadline)) return;
  woken_at_ = std::max(*deadline, world_.now() + core::Duration(1));
  timers_.in(*woken_at_ - world_.now(), [this] {
    if (woken_at_ != world_.now()) return;
    woken_at_.reset();
    feed(cc::Woke{});
  });
}

void Host::send(const cc::Request& request) {
  in_turn(last_request_, [this, request] {
    machine_.servers.take(request, timers_.guard([this](const cc::Input& reply) {
      in_turn(last_reply_, [this, reply] { feed(reply); });
    }));
  });
}

void Host::save(cc::Save save) {
  std::ranges::move(save.records, std::back_inserter(unsaved_.records));
  std::ranges::move(save.then, std::back_inserter(unsaved_.then));
  in_turn(last_save_, [this] { write(); });
}

// The actions follow in another event, so that the agent can be killed between the records and them.
void Host::write() {
  if (paused()) return;
  const bool full = world_.now() < machine_.full_until && (full_ || !unsaved_.records.empty());
  cc::Overtaking due;
  if (full && !unsaved_.records.empty()) {
    due = cc::overtake_save(unsaved_.then, client_);
  } else {
    for (const auto& record : std::exchange(unsaved_.records, {})) test::remember(machine_.disk, record);
    due.actions = std::exchange(unsaved_.then, {});
  }
  in_turn(last_action_, [this, due] {
    for (const auto& action : due.actions) std::visit([this](const auto& one) { carry_out(one); }, action);
    for (const auto& input : due.answers) feed(input);
  });
  if (std::exchange(full_, full) != full) feed(cc::DiskChanged{full});
}

void Host::answer(cc::Input input) {
  timers_.in(timers_.rng().jitter(kStartMost), [this, input = std::move(input)] { feed(input); });
}

void Host::carry_out(const cc::PrepareAlloc& order) {
  setup_.tell(AllocSetup::Prepare{order, client_.alloc(*order.alloc->previous_allocation) != nullptr});
}

void Host::carry_out(const cc::ReleaseAlloc& order) {
  prefetches_.tell(order);
  setup_.tell(order);
}

void Host::carry_out(const cc::RemoveAlloc& order) {
  machine_.directories.erase(order.alloc);
  answer(cc::AllocRemoved{order.alloc, core::ok_status()});
}

void Host::carry_out(const cc::StartTask& order) {
  hooks_.prestart(order, [this, order](const core::Status& prepared) {
    if (!prepared.ok()) return answer(cc::TaskStartFailed{order.task, order.run, prepared.error()});
    if (cc::task_of(*order.alloc, order.task.task)->driver == "oci")
      return add_oci_run(order).tell(OciRun::StartAsked{});
    if (is_container(*order.alloc, order.task.task))
      return add_container(order, false).tell(Container::StartAsked{});
    start_process(order);
  });
}

void Host::start_process(const cc::StartTask& order) {
  if (machine_.processes.failing() && timers_.rng().chance(50))
    return answer(cc::TaskStartFailed{
        .task = order.task, .run = order.run, .error = {core::Errc::io, "no program"}, .recoverable = true});
  timers_.in(timers_.rng().jitter(kStartMost), [this, order] {
    launching_.insert_or_assign(order.task, order);
    launch_allowed();
  });
}

// A start that was given up before it came here is answered now.
void Host::launch_allowed() {
  if (paused() || !world_.broken().empty()) return;
  const auto stopped = [&](const TaskId& id) { return client_.alloc(id.alloc)->task(id.task)->stopped(); };
  const auto next = std::ranges::find_if(launching_, [&](const auto& one) {
    return stopped(one.first) || client_.may_launch(one.first, {world_.now(), world_.wall()});
  });
  if (next == launching_.end()) return;
  const auto order = launching_.extract(next).mapped();
  if (stopped(order.task))
    return feed(cc::TaskStartFailed{order.task, order.run, {core::Errc::unavailable, "cancelled"}});
  if (auto breach = check_launch(order, machine_); !breach.empty()) return world_.fail(std::move(breach));
  machine_.launch(order);
  if (!world_.broken().empty()) return;
  machine_.processes.renew({order.task, client_.lease(order.task)});
  watch(order.task, *machine_.processes.find(order.task, order.run));
  feed(cc::TaskStarted{order.task, order.run, {"{}"}});
}

// The start of a process is answered by launch_allowed().
void Host::carry_out(const cc::GiveUpStart& order) {
  if (hooks_.cancel(order.task))
    return answer(cc::TaskStartFailed{order.task, order.run, {core::Errc::unavailable, "cancelled"}});
  if (containers_.contains(order.task)) containers_.at(order.task)->tell(Container::AbortStart{});
  if (oci_runs_.contains(order.task)) oci_runs_.at(order.task)->tell(OciRun::AbortStart{});
}

void Host::carry_out(const cc::AttachTask& order) {
  if (cc::task_of(*order.alloc, order.task.task)->driver == "oci")
    return add_oci_run({order.task, order.run, order.alloc}).tell(OciRun::AttachAsked{});
  if (is_container(*order.alloc, order.task.task)) return attach_container(order);
  auto* const process = machine_.processes.find(order.task, order.run);
  if (process == nullptr) return feed(cc::TaskNeverStarted{order.task, order.run});
  if (process->ended) return feed(cc::TaskExited{order.task, order.run, process->result});
  watch(order.task, *process);
  feed(cc::TaskAttached{order.task, order.run, {"{}"}});
}

void Host::carry_out(const cc::KillTask& order) {
  if (oci_runs_.contains(order.task))
    return oci_runs_.at(order.task)->tell(OciRun::KillAsked{2, order.timeout});
  if (!containers_.contains(order.task)) return machine_.processes.kill(order);
  containers_.at(order.task)->tell(Container::KillAsked{2, order.timeout});
}

void Host::watch(const TaskId& task, Process& process) {
  process.on_end = timers_.guard([this, task](const Process& ended) {
    feed(cc::TaskExited{task, ended.run, ended.result});
  });
}

}  // namespace sim::client
