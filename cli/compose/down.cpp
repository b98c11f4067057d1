// SPDX-License-Identifier: MPL-2.0
// `compose down` and `compose restart`.
#include <algorithm>

#include "cli/common/monitor.h"
#include "cli/common/progress.h"
#include "cli/compose/up.h"
#include "core/compose/job/update.h"
#include "core/compose/job/volume_removal.h"
#include "core/model/job/depends_on.h"

namespace cli::compose {
namespace {

struct ProjectVolume {
  std::string id, name, created_by;
  std::string why_kept;  // empty: `down -v` deletes it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ProjectVolume::id);
    visit("Name", &ProjectVolume::name);
    visit("CreatedByJob", &ProjectVolume::created_by);
  }
};

Names volume_sources(const core::model::Job& job) {
  Names out;
  for (const auto& group : job.groups)
    for (const auto& [label, volume] : group.volumes) out.insert(volume.source);
  return out;
}

// The volumes that the project has created, but for those that it now uses as external ones.
core::Result<std::vector<ProjectVolume>> own_volumes(const Call& call, const Stack& stack) {
  TRY(auto volumes,
      call.read<std::vector<ProjectVolume>>("Error querying volumes", "/v1/volumes", {{"type", "host"}}));
  Names external;
  if (stack.files)
    for (const auto& volume : stack.files->root["volumes"].children)
      if (volume["external"].is_true()) external.insert(volume["name"].text);
  if (stack.job)
    for (const auto& group : stack.job->groups)
      for (const auto& [label, volume] : group.volumes)
        if (!volume.create) external.insert(volume.source);
  std::erase_if(volumes, [&](const ProjectVolume& volume) {
    return external.contains(volume.name) ||
           (volume.created_by != stack.name && !volume.created_by.starts_with(one_off_prefix(stack.name)));
  });
  return volumes;
}

// Goes on with the others if one cannot be deleted.
int delete_volumes(const Call& call, const std::vector<ProjectVolume>& volumes) {
  int code = 0;
  for (const auto& volume : volumes) {
    if (!volume.why_kept.empty()) {
      call.say("==> Keeping volume " + volume.name + ": " + volume.why_kept +
               ". To delete it: nomad volume delete -type host " + volume.id);
      continue;
    }
    call.say((call.has("dry-run") ? "==> Would delete volume " : "==> Deleting volume ") + volume.name);
    if (call.has("dry-run")) continue;
    if (const auto gone = call.api.remove("/v1/volume/host/" + path_id(volume.id)); !gone.ok()) {
      call.err("Error deleting volume " + volume.name + ": " + gone.error().detail);
      code = 1;
    }
  }
  return code;
}

// The job without these services, and without those that depend on them.
core::model::Job without_services(core::model::Job job, Names gone) {
  const auto is_gone = [&](const std::string& text) {
    const auto dependency = core::model::read_dependency(text);
    return dependency && gone.contains(dependency->group);
  };
  for (std::size_t known = 0; std::exchange(known, gone.size()) != gone.size();)
    for (const auto& group : job.groups)
      if (std::any_of(group.depends_on.begin(), group.depends_on.end(), is_gone)) gone.insert(group.name);
  std::erase_if(job.groups, [&](const auto& group) { return gone.contains(group.name); });
  for (auto& group : job.groups)
    std::erase_if(group.tasks, [&](const auto& task) { return gone.contains(task.name); });
  return job;
}

core::Result<int> remove_services(const Call& call, const Stack& stack, core::model::Job rest,
                                  std::vector<ProjectVolume> volumes) {
  // To submit a stopped job would start it.
  auto removed = stack.job->stop ? Names() : services_of(*stack.job);
  for (const auto& name : services_of(rest)) removed.erase(name);
  for (const auto& name : removed)
    call.say((call.has("dry-run") ? "==> Would remove service " : "==> Removing service ") + name);
  const auto used = volume_sources(rest);
  std::erase_if(volumes, [&](const ProjectVolume& volume) { return used.contains(volume.name); });
  if (!call.has("dry-run") && !removed.empty()) {
    ReadJob file;
    file.job = std::move(rest);
    TRY(submit(call, file, stack.job->job_modify_index));
    TRY(poll_progress(kPollInterval, [&]() -> core::Result<bool> {
      TRY(const auto containers, containers_of(call, stack.name));
      return std::none_of(containers.begin(), containers.end(), [&](const Container& container) {
        return removed.contains(container.service) && !container.alloc.client_terminal() &&
               container.alloc.client_status != core::model::ClientStatus::unknown;
      });
    }));
  }
  return delete_volumes(call, volumes);
}

// With the services that depend on them with `restart: true`. A dependency comes first.
std::vector<std::string> restart_order(const Call& call, const Stack& stack) {
  const auto all = services_of(*stack.job);
  Names wanted = call.words.empty() ? all : Names(call.words.begin(), call.words.end());
  if (!stack.files) return {wanted.begin(), wanted.end()};
  const auto& services = stack.files->root["services"];
  for (std::size_t known = 0; !call.has("no-deps") && std::exchange(known, wanted.size()) != wanted.size();)
    for (const auto& service : services.children)
      for (const auto& dependency : service["depends_on"].children)
        if (dependency["restart"].is_true() && wanted.contains(dependency.key)) wanted.insert(service.key);
  std::vector<std::string> out;
  while (!wanted.empty()) {
    auto next = std::find_if(wanted.begin(), wanted.end(), [&](const std::string& name) {
      const auto& needs = services[name]["depends_on"].children;
      return std::none_of(needs.begin(), needs.end(),
                          [&](const auto& need) { return wanted.contains(need.key); });
    });
    out.push_back(wanted.extract(next == wanted.end() ? wanted.begin() : next).value());
  }
  return out;
}

core::Status restart_container(const Call& call, const Container& container) {
  constexpr auto kFailing = "Error restarting container";
  const auto id = path_id(container.alloc.id.text);
  TRY(call.put(kFailing, "/v1/client/allocation/" + id + "/restart",
               "{\"TaskName\":" + core::to_json(container.service) + "}"));
  return poll_progress(kPollInterval, [&]() -> core::Result<bool> {
    TRY(const auto alloc, call.read<core::model::Allocation>(kFailing, "/v1/allocation/" + id));
    if (alloc.task_states.unpack()[container.service].started_at != container.task.started_at) return true;
    if (alloc.terminal())
      return core::Error{core::Errc::rejected,
                         std::string(kFailing) + ": " + container.service + " has stopped"};
    return false;
  });
}

}  // namespace

core::Result<int> down(Call& call) {
  TRY(const auto stack, find_stack(call, Profiles::selected));
  TRY(check_services(stack, call.words));
  const core::compose::VolumeRemoval removal(stack.name, stack.files ? &*stack.files : nullptr,
                                             stack.job ? &*stack.job : nullptr, call.words,
                                             call.has("remove-orphans"));
  std::vector<ProjectVolume> volumes;
  if (call.has("volumes")) {
    TRY(volumes, own_volumes(call, stack));
    for (auto& volume : volumes) volume.why_kept = removal.why_kept(volume.name);
  }
  const bool runs = stack.job && !stack.job->stop, dry = call.has("dry-run");
  if (!call.words.empty()) {
    const auto used = stack.job ? volume_sources(*stack.job) : Names();
    std::erase_if(volumes, [&](const ProjectVolume& volume) { return !used.contains(volume.name); });
    if (stack.job)
      if (auto rest = without_services(*stack.job, {call.words.begin(), call.words.end()});
          !rest.groups.empty())
        return remove_services(call, stack, std::move(rest), std::move(volumes));
  }
  TRY(auto jobs, one_off_jobs(call, stack.name));
  for (const auto& id : jobs) {
    call.say((dry ? "==> Would delete job " : "==> Deleting job ") + id);
    if (dry) continue;
    TRY(stop_job(call, id));
    TRY(purge_job(call, id));
  }
  if (runs) call.say((dry ? "==> Would stop project " : "==> Stopping project ") + core::quoted(stack.name));
  if (stack.job && !dry) TRY(stop_job(call, stack.name));
  const int code = delete_volumes(call, volumes);
  if (dry) return code;
  if (call.has("volumes") && stack.job && code == 0 && !removal.keeps_job()) TRY(purge_job(call, stack.name));
  const bool keeps_data = !call.has("volumes") && stack.job && !volume_sources(*stack.job).empty();
  call.say("==> Project " + core::quoted(stack.name) + (runs ? " is stopped" : " is not running") +
           (keeps_data
                ? ". Its volumes are kept; 'nomad compose down -v' deletes the named and anonymous ones"
                : ""));
  return code;
}

core::Result<int> restart(Call& call) {
  TRY(const auto stack, find_stack(call));
  TRY(check_services(stack, call.words));
  if (!stack.job || stack.job->stop)
    return call.say("Project " + core::quoted(stack.name) + " is not running; 'nomad compose up' starts it"),
           0;
  TRY(const auto containers, containers_of(call, stack.name));
  Names ended;  // groups
  for (const auto& service : restart_order(call, stack))
    for (const auto& container : containers) {
      if (container.service != service || container.alloc.server_terminal()) continue;
      call.say("==> Restarting " + service + "-" + std::to_string(container.number));
      if (container.state() == Container::State::running)
        TRY(restart_container(call, container));
      else
        ended.insert(container.alloc.task_group);
    }
  if (ended.empty()) return 0;
  // Only a new version of the job starts a container that does not run.
  ReadJob file;
  file.job = *stack.job;
  for (auto& group : file.job.groups)
    if (ended.contains(group.name)) core::compose::mark_recreated(group);
  TRY(const auto reply, submit(call, file, stack.job->job_modify_index));
  TRY(const auto evaluation, call.evaluation("Error submitting job", reply));
  return monitor(call.context, call.api, evaluation, {.deployment = false});
}

}  // namespace cli::compose
