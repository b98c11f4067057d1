// SPDX-License-Identifier: MPL-2.0
// The outputs of the step functions for containers without an engine, for kept ones, and for prefetches.
#include "tests/sim/client/allocs.h"
#include "tests/sim/client/host.h"
#include "tests/sim/client/neighbour_checkers.h"

namespace sim::client {

namespace cc = core::client;

Stepper<Host::OciRun>& Host::add_oci_run(const cc::StartTask& order) {
  return *(oci_runs_[order.task] = std::make_unique<Stepper<OciRun>>(
               world_, [this, order](OciRun::Output& out) { carry_out(order, out); }, order.task, order.run));
}

void Host::carry_out(const cc::StartTask& order, OciRun::Output& out) {
  auto& run = *oci_runs_.at(order.task);
  if (!out.calls.cancelled.empty()) images_in_use_.erase(order.task);
  for (const auto& call : out.calls.started)
    begin(order, call.request, run.reply_to<OciRun::Replied>(call.id));
  if (out.launch && !machine_.bundles.contains(order.task))
    return world_.fail(order.task.alloc.text + " is launched without its files");
  if (out.launch) machine_.launch(order);
  if (out.launch || out.attach) supervise(order, out.attach);
  if (out.kill) machine_.processes.end_in(timers_.rng().jitter(out.kill->grace), order.task, order.run, 130);
  for (const auto& input : out.to_client) {
    if (auto breach = check_released(order.task, input, machine_); !breach.empty())
      world_.fail(std::move(breach));
    timers_.in({}, [this, input] { feed(input); });
  }
}

// One thread prepares and releases, in order.
void Host::begin(const cc::StartTask& order, OciRun::Request request, const Done<core::Unit>& done) {
  const auto& task = *cc::task_of(*order.alloc, order.task.task);
  if (request == OciRun::Request::fetch_image) {
    images_in_use_[order.task] =
        own_images_.get(task, option_of(task, "auth"), [done](const core::Result<ImagesHost::Image>& image) {
          done(image.ok() ? core::ok_status() : image.error());
        });
    return;
  }
  in_turn(last_bundle_, [=, this] {
    if (request == OciRun::Request::release) {
      machine_.bundles.erase(order.task);
      images_in_use_.erase(order.task);
      return done(core::ok_status());
    }
    machine_.bundles.insert(order.task);
    const bool fails = machine_.processes.failing() && timers_.rng().chance(100);
    done(fails ? core::Error{core::Errc::io, "cannot set up the network"} : core::ok_status());
  });
}

void Host::supervise(const cc::StartTask& order, bool attached) {
  const auto report = [this, task = order.task](cc::Input input) {
    oci_runs_.at(task)->tell(OciRun::SupervisorEvent{std::move(input)});
  };
  auto* const process = machine_.processes.find(order.task, order.run);
  if (process == nullptr) return report(cc::TaskNeverStarted{order.task, order.run});
  if (process->ended) return report(cc::TaskExited{order.task, order.run, process->result});
  process->on_end = timers_.guard([report, task = order.task](const Process& ended) {
    report(cc::TaskExited{task, ended.run, ended.result});
  });
  attached ? report(cc::TaskAttached{order.task, order.run, {"{}"}})
           : report(cc::TaskStarted{order.task, order.run, {"{}"}});
}

// Half of the instances belong to Compose projects.
void Host::take_kept(const cc::StartTask& order, bool attaches) {
  release_kept(order.task);
  if (const auto& name = order.alloc->name; name[name.find('.') - 1] % 2 != 0) return;
  const ContainerTracker::Kept wanted{.name = Engine::name_of(order.task),
                                      .task = order.task.task,
                                      .instance = order.alloc->name,
                                      .alloc = order.task.alloc};
  const auto chosen = attaches ? tracker_.machine().own(wanted) : tracker_.machine().choose(wanted);
  if (chosen) tracker_.tell(ContainerTracker::Taken{kept_[order.task] = *chosen});
}

void Host::release_kept(const TaskId& task) {
  if (const auto used = kept_.extract(task)) tracker_.tell(ContainerTracker::Released{used.mapped().name});
}

// What the agent writes before it sends the request.
void Host::write_kept(const cc::StartTask& order, const cc::container::Request& request) {
  const auto& kept = kept_.at(order.task);
  if (std::holds_alternative<cc::container::Halt>(request)) machine_.engine.link(kept.name, std::nullopt);
  const auto* reuse = std::get_if<cc::container::Reuse>(&request);
  if (reuse == nullptr && !std::holds_alternative<cc::container::Create>(request)) return;
  machine_.kept[kept.name] = kept;
  machine_.directory(order.task).started_before[order.run] = reuse != nullptr ? reuse->state.started_at : "";
  if (reuse != nullptr) machine_.engine.link(kept.name, order);
}

// These servers answer late, and do not wait for the next allocation of an instance.
void Host::carry_out(ContainerTracker::Output& out) {
  for (const auto& call : out.calls.started) {
    const Done<ContainerTracker::Response> reply = tracker_.reply_to<ContainerTracker::Replied>(call.id);
    if (const auto* removal = std::get_if<ContainerTracker::Remove>(&call.request)) {
      const auto removed = machine_.engine.remove_kept(removal->container.name);
      if (removed.ok()) machine_.kept.erase(removal->container.name);
      removed.ok() ? reply(ContainerTracker::Response()) : reply(removed.error());
      continue;
    }
    std::vector<std::string> obsolete;
    const auto& allocs = machine_.servers.allocs();
    for (const auto& kept : std::get<core::model::FindObsoleteContainers>(call.request).idle)
      if (!allocs.contains(kept.alloc) || allocs.at(kept.alloc).terminal()) obsolete.push_back(kept.name);
    timers_.in(timers_.rng().jitter(5s), [this, reply, obsolete] {
      machine_.servers.away() ? reply(no_server()) : reply(ContainerTracker::Response(obsolete));
    });
  }
}

void Host::carry_out(Prefetches::Output& out) {
  for (const auto call : out.dropped) rehearsals_.erase(call);
  for (const auto& call : out.started) {
    const auto reply = prefetches_.reply_to<Prefetches::Replied>(call.id);
    if (const auto* read = std::get_if<Prefetches::ReadJob>(&call.request))
      reply(machine_.servers.newest_job(read->job.id));
    else
      rehearsals_[call.id] = rehearse(std::get<Prefetches::Rehearse>(call.request), reply);
  }
  for (const auto& ended : out.ended) timers_.in({}, [this, ended] { feed(ended); });
}

std::shared_ptr<void> Host::rehearse(const Prefetches::Rehearse& request,
                                     const Done<Prefetches::Outcome>& done) {
  const TaskId id{request.alloc->id, request.task};
  const auto& task = *cc::task_of(*request.alloc, request.task);
  const auto end = [done](const auto& result) {
    if (result.ok()) return done(Prefetches::Outcome{});
    const auto code = result.error().code;
    done(Prefetches::Outcome{result.error(), code != core::Errc::not_found && code != core::Errc::denied});
  };
  if (const auto stage = hook_stage(request.what))
    return rehearsed_hooks_.rehearse({id, 0, request.alloc, *stage}, end);
  auto login = option_of(task, "auth");
  if (login == kSecretLogin) login = rehearsed_hooks_.rehearsed_password(id);
  if (!is_container(*request.alloc, request.task) || login == kSecretLogin) {
    done(Prefetches::Outcome{});
    return nullptr;
  }
  return (task.driver == "oci" ? own_images_ : engine_images_).get(task, login, end);
}

}  // namespace sim::client
