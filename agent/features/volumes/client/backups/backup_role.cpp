// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/backups/backup_role.h"

#include <algorithm>

namespace agent::client {
namespace {

namespace backups = core::client::backups;

// The host volumes of a task by name, each with whether the task may write to it. A task that cannot mount
// volumes may use those of its group by their paths.
std::map<std::string, bool> host_volumes_of(const core::model::Allocation& alloc,
                                            const std::string& task_name) {
  std::map<std::string, bool> out;
  const auto* task = core::client::task_of(alloc, task_name);
  if (task == nullptr) return out;
  for (const auto& [label, request] : core::client::group_of(alloc)->volumes) {
    if (!core::model::asks_for_host(request)) continue;
    const auto name = core::model::volume_source_of(request, alloc.name);
    if (task->driver == "raw_exec") out[name] |= !request.read_only;
    for (const auto& mount : task->volume_mounts)
      if (mount.volume == label) out[name] |= !request.read_only && !mount.read_only;
  }
  return out;
}

backups::User::Checks checks_of(const core::model::CheckResults& results) {
  using enum backups::User::Checks;
  if (results.empty()) return none;
  const auto passes = [](const auto& one) { return one.second.status == core::model::CheckStatus::success; };
  return std::ranges::all_of(results, passes) ? passing : failing;
}

}  // namespace

BackupRole::Options backup_options(const config::Config& config) {
  const auto& client = config.client;
  return {client.state_dir + "/volume_backups",
          {client.host_volumes_dir,
           client.host_volume_plugin_dir,
           {client.state_dir, client.alloc_dir, config.server.data_dir, client.host_volume_plugin_dir}},
          client.volume_backup_dirs.empty() ? std::vector<std::string>{"/var/backups/nomad"}
                                            : client.volume_backup_dirs};
}

BackupRole::BackupRole(VolumeTools& tools, Options options, const core::Logger& logger)
    : loop_(tools.loop),
      options_(std::move(options)),
      tools_(tools),
      log_(logger.named("volume_backups")),
      pauses_(loop_, options_.state),
      gate_([this](const core::client::TaskId& task) { return may_start(task); }),
      disk_(tools.worker),
      waits_(loop_, {.name = "backups", .threads = 4}),
      machine_(loop_, [this](backups::Output& out) { carry_out(out); }) {}

MakeStep BackupRole::step() {
  return [this](TaskSpec& spec, const SetupOutlets& outlets) {
    return gate_.await(spec.id, [done = outlets.done] { done(std::nullopt); });
  };
}

bool BackupRole::may_start(const core::client::TaskId& task) const {
  const auto alloc = holds_.empty() ? nullptr : node_->alloc(task.alloc);
  if (!alloc) return true;
  auto volumes = host_volumes_of(*alloc, task.task);
  return std::ranges::none_of(holds_, [&](const auto& hold) {
    return hold.second->volume.ns == alloc->ns && volumes[hold.second->volume.name];
  });
}

void BackupRole::serve(NodeDriver& node) {
  node_ = &node;
  node.follow_tasks(lifetime_.guard([this](const core::client::TaskTransition& transition) {
    if (holds_.empty() || transition.kind != core::client::TaskTransition::Kind::started) return;
    backups::WriterStarted started{transition.alloc->ns, {}};
    for (const auto& [name, writes] : host_volumes_of(*transition.alloc, transition.task.task))
      if (writes) started.volumes.insert(name);
    machine_.tell(std::move(started));
  }));
}

// An allocation that has yet to start a task counts too, since a restore must wait for it.
backups::Users BackupRole::users_of(const core::model::DynamicHostVolume& volume) const {
  backups::Users users;
  for (const auto& one : node_->runners()) {
    const auto& runner = one.second;
    const auto& alloc = *runner.alloc();
    if (runner.done() || alloc.ns != volume.ns ||
        core::model::host_volume_request(alloc, volume.name) == nullptr)
      continue;
    const auto alive = node_->use(alloc.id);
    runner.each_task([&](const std::string& task, const core::model::TaskState& state) {
      const auto volumes = host_volumes_of(alloc, task);
      const auto mounted = volumes.find(volume.name);
      if (mounted == volumes.end()) return;
      const core::client::TaskId id{alloc.id, task};
      users.push_back({.task = id,
                       .writes = mounted->second,
                       .main = !core::client::task_of(alloc, task)->lifecycle,
                       .running = alive.contains(task) || state.state == core::model::TaskStatus::running,
                       .frozen = is_frozen(node_->control_group(id)),
                       .started = state.started_at.at,
                       .checks = checks_of(node_->checks(alloc.id))});
    });
  }
  return users;
}

core::Status BackupRole::pause(const Work& work) {
  for (const auto& task : work.tasks) TRY(pauses_.freeze(work.order->run.id, node_->control_group(task)));
  return core::ok_status();
}

void BackupRole::carry_out(backups::Output& out) {
  for (const auto& run : out.released) {
    pauses_.thaw(run);
    holds_.erase(run);
    held_passes_.erase(run);
  }
  if (!out.released.empty()) loop_.defer(lifetime_.guard([this] { gate_.look(); }));
  for (const auto call : out.calls.cancelled) running_.erase(call);
  for (const auto& call : out.calls.started)
    if (std::ranges::count(out.calls.cancelled, call.id) == 0) start(call.id, call.request);
}

void BackupRole::start(core::CallId call, const backups::Request& request) {
  const Reply reply = lifetime_.guard([this, call](core::Result<backups::Response> result) {
    const auto ended = running_.extract(call);  // this may be its callback
    machine_.tell(backups::Replied{call, std::move(result)});
  });
  if (const auto* work = std::get_if<Work>(&request)) {
    if (const auto started = start(call, *work, reply); !started.ok()) reply(started.error());
  } else if (const auto* sweep = std::get_if<backups::Sweep>(&request)) {
    disk_.submit(
        [volumes = options_.volumes.volumes, runs = sweep->runs, disk = tools_.disk]() -> core::Status {
          TRY(sweep_workplaces(volumes, runs));
          return disk->pool().thaw_others(runs);
        },
        [log = log_](const core::Status& swept) {
          if (!swept.ok())
            LOG(log, warn, "cannot remove what a restore has fetched", {"error", swept.error()});
        });
  } else if (const auto* sent = std::get_if<backups::SendReport>(&request)) {
    const auto& report = sent->report;
    if (!report.error.empty())
      LOG(log_, warn, "a backup or restore has failed", {"volume", report.volume},
          {"stage", core::to_word(report.stage)}, {"error", report.error});
    tools_.report(report, machine_.reply_to<backups::Replied>(call));
  } else {
    const auto pass = held_passes_[std::get<backups::Measure>(request).run].lock();
    machine_.reply_to<backups::Replied>(call)(pass ? pass->progress()
                                                   : core::Error{core::Errc::not_found, "restic has ended"});
  }
}

}  // namespace agent::client
