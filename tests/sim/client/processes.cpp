// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/processes.h"

#include <algorithm>

#include "tests/sim/client/allocs.h"

namespace sim::client {

using namespace std::chrono_literals;
using core::client::LeaseWatchdog;
using core::client::TaskId;

void Processes::start(const core::client::StartTask& order) {
  const auto name = order.task.alloc.text + "/" + order.task.task;
  if (runs(order.task)) return world_.fail(name + " is started while it runs");
  world_.say(name + " starts");
  processes_[order.task].push_back({.run = order.run, .began = world_.now()});
  const bool fails = failing_ && rng_.chance(300);
  if (fails || !runs_for_ever(*order.alloc, order.task.task))
    end_in(rng_.jitter(order.task.task == kMain ? 12s : 3s), order.task, order.run, fails ? 1 : 0);
}

void Processes::kill(const core::client::KillTask& order) {
  end_in(rng_.jitter(order.timeout), order.task, order.run, 130);
}

void Processes::renew(const core::client::TaskLease& renewed) {
  if (runs(renewed.task))
    keep_lease(renewed.task, processes_.at(renewed.task).back().run, LeaseWatchdog::Renewed{renewed.lease});
}

void Processes::keep_lease(const TaskId& task, std::uint64_t run, const LeaseWatchdog::Input& input) {
  auto& process = *find(task, run);
  if (process.ended) return;
  const auto before = process.lease.next_deadline();
  const auto due = process.lease.step(input, world_.now());
  process.result.interrupted = process.lease.ran_out();
  if (due == LeaseWatchdog::Output::kill) return end(task, run, 137);
  if (due == LeaseWatchdog::Output::signal && rng_.chance(500)) end_in(rng_.jitter(1s), task, run, 130);
  if (const auto next = process.lease.next_deadline(); next && next != before)
    world_.after(std::max(*next - world_.now(), core::Duration{}),
                 [this, task, run] { keep_lease(task, run, LeaseWatchdog::Woke{}); });
}

void Processes::end_in(core::Duration delay, const TaskId& task, std::uint64_t run, std::int64_t code) {
  world_.after(delay, [this, task, run, code] { end(task, run, code); });
}

void Processes::end(const TaskId& task, std::uint64_t run, std::int64_t code) {
  auto* const process = find(task, run);
  if (process == nullptr || process->ended) return;
  world_.say(task.alloc.text + "/" + task.task + " ends with " + std::to_string(code));
  process->ended = world_.now();
  process->result.exit_code = code;
  if (process->on_end) process->on_end(*process);
}

bool Processes::any_runs() const {
  return std::any_of(processes_.begin(), processes_.end(),
                     [this](const auto& task) { return runs(task.first); });
}

Process* Processes::find(const TaskId& task, std::uint64_t run) {
  for (auto& process : processes_[task])
    if (process.run == run) return &process;
  return nullptr;
}

bool Processes::runs(const TaskId& task) const {
  const auto found = processes_.find(task);
  return found != processes_.end() && !found->second.empty() && !found->second.back().ended;
}

core::Duration Processes::longest_run(const TaskId& task) const {
  core::Duration longest{};
  if (const auto found = processes_.find(task); found != processes_.end())
    for (const auto& process : found->second)
      longest = std::max(longest, process.ended.value_or(world_.now()) - process.began);
  return longest;
}

}  // namespace sim::client
