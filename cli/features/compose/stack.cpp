// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/stack.h"

#include <algorithm>

#include "cli/common/progress.h"
#include "cli/features/compose/commands.h"
#include "cli/features/compose/project/checkout_guard.h"
#include "core/base/text/integer.h"

namespace cli::compose {
namespace {

struct ListedJob {
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ListedJob::id);
  }
};

}  // namespace

core::Result<std::vector<core::model::Allocation>> allocations_of(const Call& call, const std::string& job) {
  return call.read<std::vector<core::model::Allocation>>("Error querying allocations",
                                                         "/v1/job/" + path_id(job) + "/allocations");
}

std::int64_t number_in(std::string_view name) {
  const auto digits = name.substr(name.rfind('[') + 1);
  return core::parse_integer<std::int64_t>(digits.substr(0, digits.find(']'))).value_or(0) + 1;
}

Names services_of(const core::model::Job& job) {
  Names out;
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks) out.insert(task.name);
  return out;
}

core::Error foreign_job(const std::string& name) {
  return {core::Errc::conflict,
          "The job " + core::quoted(name) +
              " was not made of a Compose file. Give the project another name with -p."};
}

core::Error not_in_release(const std::string& project, const std::string& service) {
  return {core::Errc::conflict, "Project " + core::quoted(project) +
                                    " is deployed from git, and does not run the service " + service +
                                    ". Only a push or 'nomad git deploy' adds it. Nothing was changed."};
}

core::Result<std::vector<std::string>> job_ids(const Call& call, const std::string& prefix) {
  TRY(const auto jobs,
      call.read<std::vector<ListedJob>>("Error querying jobs", "/v1/jobs", {{"prefix", prefix}}));
  std::vector<std::string> out(jobs.size());
  std::ranges::transform(jobs, out.begin(), &ListedJob::id);
  return out;
}

core::Result<std::vector<std::string>> one_off_jobs(const Call& call, const std::string& project) {
  TRY(const auto ids, job_ids(call, one_off_prefix(project)));
  std::vector<std::string> out;
  for (const auto& id : ids) {
    TRY(const auto job, registered_job(call, id));
    if (job && is_compose_run(*job)) out.push_back(id);
  }
  return out;
}

core::Result<Stack> find_stack(const Call& call, Profiles active) {
  TRY(auto options, read_options(call));
  Stack out{.name = options.name, .files = {}, .job = {}};
  if (options.name.empty() || !options.files.empty()) {
    if (active == Profiles::all) options.profiles = {"*"};
    options.all_resources = true;
    options.check = options.resolve_env_files = false;
    const project::LocalFiles files;
    TRY(out.env, project::add_stored_env(call, options, files, project::EnvUse::inspect));
    out.stored_env = options.stored;
    auto read = core::compose::read_project(options, files);
    out.name = read.ok() ? read->name : call.context.env("COMPOSE_PROJECT_NAME");
    if (read.ok())
      out.files = std::move(*read);
    else if (read.error().code != core::Errc::not_found || out.name.empty())
      return read.error();
  }
  TRY(out.job, registered_job(call, out.name));
  if (out.job && !is_from_compose(*out.job)) return foreign_job(out.name);
  return out;
}

core::Result<Stack> find_own_stack(const Call& call, Profiles active) {
  TRY(auto stack, find_stack(call, active));
  if (!stack.files) return stack;
  TRY(stack.checkout, project::check_checkout(call, *stack.files, stack.job));
  return stack;
}

void warn_of_orphans(const Call& call, const Stack& stack) {
  if (const auto& orphans = stack.checkout.doubtful_orphans; !orphans.empty())
    print_warnings(call, {core::compose::orphans_warning(stack.name, orphans)});
}

core::Status check_services(const Stack& stack, const std::vector<std::string>& names) {
  auto known = stack.job ? services_of(*stack.job) : Names();
  if (stack.files)
    for (const auto* services : {&stack.files->root["services"], &stack.files->inactive})
      for (const auto& service : services->children) known.insert(service.key);
  for (const auto& name : names)
    if (!known.contains(name)) return core::invalid("no such service: " + name);
  return core::ok_status();
}

Container::State Container::state() const {
  if (task.state == core::model::TaskStatus::dead || alloc.client_terminal()) return State::exited;
  if (task.state == core::model::TaskStatus::running) return State::running;
  return has_started() ? State::restarting : State::created;
}

std::optional<int> exit_code_in(const core::model::TaskEvent& event) {
  const auto detail = [&](const char* key) {
    const auto found = event.details.find(key);
    return found == event.details.end() ? 0 : core::parse_integer<int>(found->second).value_or(0);
  };
  if (!event.details.contains("exit_code")) return std::nullopt;
  return (detail("signal") != 0 ? 128 + detail("signal") : detail("exit_code")) & 0xff;
}

std::optional<int> Container::exit_code() const {
  for (auto event = task.events.rbegin(); event != task.events.rend(); ++event)
    if (const auto code = exit_code_in(*event)) return code;
  return std::nullopt;
}

core::Result<std::vector<Container>> containers_of(const Call& call, const std::string& job,
                                                   const core::model::Job* registered) {
  TRY(auto allocs, allocations_of(call, job));
  std::sort(allocs.begin(), allocs.end(),
            [](const auto& a, const auto& b) { return a.create_index > b.create_index; });
  std::vector<Container> out;
  Names newer;
  for (const auto& alloc : allocs) {
    const bool superseded = !newer.insert(alloc.name).second;
    const auto* group =
        registered == nullptr || registered->stop ? nullptr : registered->group(alloc.task_group);
    const bool stopped = group != nullptr && number_in(alloc.name) <= core::compose::stopped_count(*group);
    if (alloc.client_terminal() &&
        (superseded || (alloc.server_terminal() && !stopped) || (registered != nullptr && group == nullptr)))
      continue;
    auto states = alloc.task_states.unpack();
    if (states.empty()) states[alloc.task_group];  // its node has not reported yet
    for (auto& [name, state] : states) out.push_back({alloc, name, number_in(alloc.name), std::move(state)});
  }
  std::stable_sort(out.begin(), out.end(), [](const Container& a, const Container& b) {
    return std::tie(a.service, a.number, a.alloc.node_name) <
           std::tie(b.service, b.number, b.alloc.node_name);
  });
  return out;
}

core::Result<Container> running_container(const Call& call, const Stack& stack) {
  TRY(check_services(stack, {call.word(0)}));
  TRY(const auto containers, containers_of(call, stack.name));
  for (const bool leaving : {false, true})
    for (const auto& container : containers)
      if (container.service == call.word(0) && container.state() == Container::State::running &&
          container.alloc.server_terminal() == leaving &&
          call.number("index", container.number) == container.number)
        return container;
  return core::Error{core::Errc::not_found,
                     "service " + core::quoted(call.word(0)) + " is not running" +
                         (call.has("index") ? " a container with the number " + call.text("index") : "")};
}

core::Result<core::compose::Progress> progress_of(const Call& call, core::model::Job job) {
  core::compose::Progress out{std::move(job)};
  TRY(auto deployments,
      call.newest<core::model::Deployment>("Error querying deployments",
                                           "/v1/job/" + path_id(out.job.id.text) + "/deployments"));
  const auto own = std::ranges::find(deployments, out.job.job_modify_index,
                                     &core::model::Deployment::job_spec_modify_index);
  if (own != deployments.end()) out.deployment = std::move(*own);
  TRY(out.allocs, allocations_of(call, out.job.id.text));
  return out;
}

core::Result<std::string> submit_change(const Call& call, const core::compose::Progress& now,
                                        const Names& services, core::model::Job next) {
  TRY(hold_dependents(now, next));
  keep_ended(now, services, next);
  ReadJob file;
  file.job = std::move(next);
  TRY(const auto reply, submit(call, file, now.job.job_modify_index));
  return call.evaluation("Error submitting job", reply);
}

core::Status stop_services(const Call& call, const core::model::Job& job, const Names& services) {
  auto next = job;
  TRY(const auto now, progress_of(call, job));
  TRY(core::compose::stop_groups(now, services, next));
  if (core::to_json(next) != core::to_json(job)) TRY(submit_change(call, now, services, std::move(next)));
  return core::ok_status();
}

core::Status stop_job(const Call& call, const std::string& id) {
  if (auto reply = call.api.remove("/v1/job/" + path_id(id)); !reply.ok())
    return core::within("Error stopping job", std::move(reply).error());
  return poll_progress(kPollInterval, [&]() -> core::Result<bool> {
    TRY(const auto allocs, allocations_of(call, id));
    return std::all_of(allocs.begin(), allocs.end(), [](const core::model::Allocation& alloc) {
      return alloc.client_terminal() || alloc.client_status == core::model::ClientStatus::unknown;
    });
  });
}

core::Status purge_job(const Call& call, const std::string& id) {
  auto reply = call.api.remove("/v1/job/" + path_id(id), {{"purge", "true"}});
  if (!reply.ok()) return core::within("Error deleting job", std::move(reply).error());
  return core::ok_status();
}

}  // namespace cli::compose
