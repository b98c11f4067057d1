// SPDX-License-Identifier: MPL-2.0
// What a client may run without word from the servers: the leases of tasks, and starts after a pause.
#include "core/base/limits/standby.h"
#include "core/client/client.h"
#include "core/model/alloc/absence.h"
#include "core/model/alloc/proxy.h"
#include "core/model/alloc/stopping/stop_time.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::client {
namespace {

std::optional<Duration> time_without_servers(const AllocRunner& runner) {
  return runner.done() ? std::nullopt : model::absence(*runner.alloc()).stop_after;
}

bool has_run(const AllocRunner& runner) {
  bool ran = false;
  runner.each_task([&](const std::string&, const model::TaskState& state) {
    ran = ran || state.started_at.at.set() || state.restarts > 0;
  });
  return ran;
}

}  // namespace

// A job may limit how long it runs on a node that has lost contact to the servers, because they will have
// replaced it on another node by then.
std::optional<Instant> Client::disconnect_deadline(const AllocRunner& runner) const {
  const auto after = runner.stopping() ? std::nullopt : time_without_servers(runner);
  return after ? std::optional(presence_.to_step_clock(presence_.lapses_at(*after))) : std::nullopt;
}

void Client::stop_disconnected(Now now, Output& out) {
  for (const auto& id : disconnects_.take_due(now.at)) {
    LOG(log_, warn, "stopping an allocation: no server was reachable for too long", {"alloc", id});
    find(id)->stop(now, out.save.then);
    touch(id);
  }
}

// The lease ends just after an agent would send the kill signal at the latest, so that an agent that runs can
// stop the tasks in their order. The servers' heartbeat_grace covers the difference.
std::optional<Lease> Client::disconnect_lease(const TaskId& id) const {
  const auto* runner = alloc(id.alloc);
  const auto after = runner == nullptr ? std::nullopt : time_without_servers(*runner);
  const auto* task = after ? task_of(*runner->alloc(), id.task) : nullptr;
  if (task == nullptr || role_of(*task) == Role::poststop) return std::nullopt;
  constexpr Duration kAgentFirst = 500ms;
  return Lease{
      presence_.lapses_at(*after) + model::signal_delay(*group_of(*runner->alloc()), *task) + kAgentFirst,
      config_.allocs.kill_timeout(*runner->alloc()->job, *task)};
}

// The shortest among the allocation's volumes.
std::optional<VolumeLeases::Term> Client::volume_term(const AllocRunner& runner) const {
  std::optional<VolumeLeases::Term> out;
  for (const auto& [name, term] : volume_leases_.volumes) {
    if (name.first != runner.alloc()->ns ||
        model::host_volume_request(*runner.alloc(), name.second) == nullptr)
      continue;
    out = out ? VolumeLeases::Term{std::min(out->ends, term.ends), out->over || term.over} : term;
  }
  return runner.done() ? std::nullopt : out;
}

std::optional<Lease> Client::lease(const TaskId& id) const {
  const auto own = disconnect_lease(id);
  const auto* runner = alloc(id.alloc);
  const auto term = runner == nullptr ? std::nullopt : volume_term(*runner);
  if (!term) return own;
  constexpr Instant kLongAgo{Duration(1)};
  const Lease of_volumes{term->ends.value_or(kLongAgo), limits::kVolumeLeaseGrace};
  if (!own) return of_volumes;
  const auto ends = std::min(own->ends, of_volumes.ends);
  return Lease{ends, std::min(own->ends + own->grace, of_volumes.ends + of_volumes.grace) - ends};
}

// An agent that has just started does not know when the lease ended, nor whether a shutdown came first.
void Client::remark_on_lease(AllocRunner& runner, const TaskExited& in, Now now, Output& out) {
  const auto term = in.result.interrupted ? volume_term(runner) : std::nullopt;
  if (!term || (term->ends && *term->ends > now.since_boot())) return;
  const auto* text =
      term->over   ? "Stopped, because its volume has left this node"
      : term->ends ? "Stopped, because neither the standby nor the servers renewed the lease of its volume"
                   : "Stopped while the agent did not run, by a shutdown or by the end of its volume's lease";
  runner.on_task(TaskRemark{in.task, "Lease Ended", text}, now, out.save.then);
}

void Client::on(const VolumeLeases& in, Now, Output& out) {
  volume_leases_ = in;
  for (const auto& [id, runner] : allocs_)
    if (leased_.contains(id) || volume_term(runner)) renew_leases(id, out);
}

// An agent that no server has answered yet leaves the leases of the last one as they are.
void Client::renew_leases(const AllocId& id, Output& out) {
  const auto& runner = allocs_.at(id);
  if (const auto next = disconnect_deadline(runner))
    disconnects_.set(id, *next);
  else
    disconnects_.erase(id);
  const auto term = volume_term(runner);
  if (time_without_servers(runner) || term)
    leased_.insert(id);
  else if (leased_.erase(id) == 0)
    return;
  if ((time_without_servers(runner) && !presence_.heard()) || (term && !term->ends)) return;
  runner.each_task([&](const std::string& name, const model::TaskState& state) {
    if (state.state != model::TaskStatus::dead) out.leases.push_back({{id, name}, lease({id, name})});
  });
}

void Client::renew_leases(Output& out) {
  for (const auto& id : std::set(leased_)) renew_leases(id, out);
}

// Comes before the step's input: an answer that waited during a pause must not revive what has run out.
void Client::catch_up(Now now, Output& out) {
  if (presence_.begin_step(now)) renew_leases(out);
  stop_disconnected(now, out);
}

// What was received before or during a pause may be out of date. The answer to a fetch that is sent after the
// servers have heard of the node again is not.
void Client::confirm_after_pause() {
  if (const auto by = presence_.beat_by()) contact_.beat_by(*by);
  if (!presence_.heard_again() || !assignments_.contacted() || assignments_.fetching()) return;
  LOG(log_, info, "the agent was paused: asking the servers which allocations it still has");
  presence_.settle();
  assignments_.doubt();
  for (const auto& [id, runner] : allocs_) refetching_.insert(id);
}

// Other tasks wait for the servers after a reboot, since another node may have taken them over. Nothing takes
// the place of a proxy.
void Client::start_proxies_alone(Now now, Output& out) {
  if (!presence_.waited_for_servers(now) || std::exchange(tried_alone_, true) || presence_.heard() ||
      contact_.duplicate())
    return;
  for (auto& [id, runner] : allocs_)
    if (model::is_proxy(*runner.alloc()) && has_run(runner) && confirm(runner, now, out)) touch(id);
}

bool Client::may_launch(const TaskId& id, Now now) const {
  const auto* runner = alloc(id.alloc);
  const auto* task = runner == nullptr ? nullptr : task_of(*runner->alloc(), id.task);
  if (task == nullptr) return false;
  // A poststop task whose volume is gone fails for its lease, so that the allocation ends.
  if (const auto term = volume_term(*runner);
      term && !(term->ends > now.since_boot() + limits::kVolumeLeaseGrace))
    return term->over && role_of(*task) == Role::poststop;
  if (role_of(*task) == Role::poststop) return true;
  if (runner->ending()) return false;  // GiveUpStart follows
  const bool confirmed =
      presence_.present(now) && !refetching_.contains(id.alloc) && assignments_.confirmed(id.alloc);
  if (const auto after = time_without_servers(*runner))
    return confirmed && now.since_boot() < presence_.lapses_at(*after);
  return confirmed || (presence_.waited_for_servers(now) && has_run(*runner));
}

}  // namespace core::client
