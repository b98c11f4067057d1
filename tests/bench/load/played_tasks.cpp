// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/played_tasks.h"

#include <utility>

#include "core/base/limits.h"

namespace bench {
namespace {

namespace model = core::model;
using namespace std::chrono_literals;

constexpr core::Duration kUntilCheck = 1s;

// The members of FetchedAllocs that a played client needs. Decoding the jobs would cost it more than the
// server.
struct Fetched {
  struct Alloc {
    core::AllocId id;
    std::string job, desired = "run";
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("ID", &Alloc::id);
      visit("JobID", &Alloc::job);
      visit("DesiredStatus", &Alloc::desired);
    }
  };
  std::vector<Alloc> allocs;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Allocs", &Fetched::allocs);
  }
};

void end(model::AllocClientUpdate& update, core::WallTime now, bool stopped) {
  update.client_status = model::ClientStatus::complete;
  update.client_description = "All tasks have completed";
  auto& task = update.task_states["t"];
  task.state = model::TaskStatus::dead;
  task.finished_at = {now};
  if (!stopped) return task.events.push_back({"Terminated", now, "Exit Code: 0", {}});
  task.events.push_back({"Killing", now, "Sent interrupt. Waiting 5s before force killing", {}});
  task.events.push_back({"Killed", now, "Task successfully killed", {}});
}

}  // namespace

model::AllocClientUpdate report_of_running(const core::AllocId& id, core::WallTime started) {
  model::AllocClientUpdate out;
  out.id = id;
  out.client_status = model::ClientStatus::running;
  out.client_description = "Tasks are running";
  auto& task = out.task_states["t"];
  task.state = model::TaskStatus::running;
  task.started_at = {started};
  task.events = {{"Received", started, "Task received by client", {}},
                 {"Task Setup", started, "Building Task Directory", {}},
                 {"Started", started, "Task started by client", {}}};
  return out;
}

void PlayedTasks::on_assigned(const core::server::Assignment& assignment, core::Instant now) {
  for (const auto& [id, index] : assignment.allocs) {
    const auto [known, is_new] = known_.try_emplace(id, index);
    if (is_new || (lifelike_ && std::exchange(known->second, index) < index)) missing_.insert(id);
  }
  for (const auto& id : std::exchange(waiting_, {}))
    if (const auto task = tasks_.find(id); task != tasks_.end() && task->second.next == Next::start)
      due_[id] = now;
  for (const auto& [id, predecessor] : assignment.waits) waiting_.insert(id);
}

std::vector<core::AllocId> PlayedTasks::to_fetch() const {
  std::vector<core::AllocId> out;
  for (auto id = missing_.begin(); id != missing_.end() && out.size() < core::limits::kAllocFetchMax; ++id)
    out.push_back(*id);
  return out;
}

void PlayedTasks::on_fetched(const std::vector<core::AllocId>& asked, core::ByteView body,
                             core::Instant now) {
  for (const auto& id : asked) missing_.erase(id);
  if (!lifelike_) {
    for (const auto& id : asked) due_[id] = now;
    return;
  }
  const auto fetched = core::from_json<Fetched>(body, {.bytes = body.size()}).value();
  for (const auto& alloc : fetched.allocs) {
    const auto [task, is_new] =
        tasks_.try_emplace(alloc.id, Task{.job = alloc.job, .address = {}, .started = {}});
    if (alloc.desired != "run") task->second.next = Next::stop;
    if (is_new || alloc.desired != "run") due_[alloc.id] = now;
  }
}

PlayedTasks::Report PlayedTasks::take_due(core::Instant now, core::WallTime wall) {
  Report out;
  std::vector<core::AllocId> due;
  for (const auto& [id, at] : due_)
    if (at <= now) due.push_back(id);
  for (const auto& id : due) {
    due_.erase(id);
    lifelike_ ? advance(id, tasks_.at(id), now, wall, out)
              : out.allocs.push_back(report_of_running(id, wall));
    if (!lifelike_ && tasks_end_) end(out.allocs.back(), wall, false);
  }
  return out;
}

void PlayedTasks::advance(const core::AllocId& id, Task& task, core::Instant now, core::WallTime wall,
                          Report& out) {
  if (task.next == Next::start && waiting_.contains(id)) return;
  const bool in_mesh = task.job.starts_with(kMeshJobs);
  if (!task.started.set()) task.started = wall;
  auto& update = out.allocs.emplace_back(report_of_running(id, task.started));
  auto& state = update.task_states["t"];
  const auto service = model::services_prefix(id) + "group-g-" + task.job + "-http";
  const auto then = [&](Next next) {
    task.next = next;
    due_[id] = now + kUntilCheck;
  };
  switch (std::exchange(task.next, Next::nothing)) {
    case Next::start: {
      task.address =
          in_mesh ? model::ipv4_text(lifelike_->subnet.first + 2 + addresses_given_++ % 250) : lifelike_->ip;
      mesh_groups_ += in_mesh ? 1 : 0;
      auto& registration = out.services.emplace_back();
      registration.id = service;
      registration.service_name = task.job;
      registration.alloc_id = id;
      registration.address = task.address;
      registration.port = 8080;
      state.checks = {{.service = task.job, .check = "ready", .pending = true, .output = ""}};
      then(Next::pass_check);
      break;
    }
    case Next::pass_check:
      update.health.healthy = true;
      update.health.at = {wall};
      ++out.healthy;
      if (task.job.starts_with(kAilingJobs)) then(Next::fail_check);
      break;
    case Next::fail_check:
      state.checks = {{.service = task.job, .check = "ready", .output = "status 503", .has_passed = true}};
      break;
    case Next::stop:
      end(update, wall, true);
      out.removed_services.push_back(service);
      if (in_mesh && !std::exchange(task.address, "").empty()) --mesh_groups_;
      return;
    case Next::nothing:
      break;
  }
  if (in_mesh) state.network = model::ClusterPresence{task.address, {task.job}};
}

std::optional<core::Instant> PlayedTasks::next_deadline() const {
  std::optional<core::Instant> next;
  for (const auto& [id, at] : due_) next = std::min(next.value_or(at), at);
  return next;
}

}  // namespace bench
