// SPDX-License-Identifier: MPL-2.0
// `compose stop`, `start`, `restart`, `scale`, `kill` and `rm`. They act on the registered job, and apply no
// change of the files.
#include <unistd.h>
#include <algorithm>
#include <format>

#include "cli/features/compose/edited_files.h"
#include "cli/features/compose/follower.h"
#include "cli/features/compose/project/release_files.h"
#include "cli/features/compose/schedules.h"
#include "cli/features/compose/waiting.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/base/text/join.h"
#include "core/features/compose/decisions/scaling.h"

namespace cli::compose {
namespace {

using Act = core::Result<int> (*)(const Call& call, const Stack& stack, const Names& services);

// Acts on the named services, or on all. `IdleCode` is the exit code if the project is down.
template <Act act, int IdleCode = 0, Profiles Active = Profiles::selected>
core::Result<int> on_services(Call& call) {
  TRY(const auto stack, find_own_stack(call, Active));
  TRY(check_services(stack, call.words));
  if (!stack.job || stack.job->stop) return call.say(not_running_text(stack.name)), IdleCode;
  auto services = services_of(*stack.job);
  const auto& orphans = stack.checkout.doubtful_orphans;
  std::erase_if(services, [&](const std::string& name) {
    return call.words.empty()
               ? orphans.contains(name) || (stack.files && stack.files->inactive.find(name) != nullptr)
               : std::ranges::count(call.words, name) == 0;
  });
  TRY(core::compose::check_orphans_spared(*stack.job, orphans, services));
  if (call.words.empty()) warn_of_orphans(call, stack);
  return act(call, stack, services);
}

core::Status confirm_unsaved(const Call& call, const Stack& stack, const Names& services) {
  auto legacy = core::compose::images_in(&*stack.job).legacy;
  std::erase_if(legacy, [&](const std::string& name) { return !services.contains(name); });
  if (legacy.empty()) return core::ok_status();
  print_warnings(
      call,
      {std::format("these services are as release 0.4 made them, and lose what they have written to the "
                   "VOLUMEs of their images and to uploaded files: {}. 'nomad compose cp' saves such files",
                   core::join(legacy, ", "))});
  if (call.context.columns > 0 && ::isatty(STDIN_FILENO) != 0 &&
      unless_confirmed(call.context, "Go on?", "Cancelled"))
    return core::Error{core::Errc::rejected, "Nothing was changed."};
  return core::ok_status();
}

// A stopped instance starts with the job's latest version, whichever it had.
core::Status warn_of_failed_update(const Call& call, const Stack& stack, const Names& services) {
  TRY(const auto now, progress_of(call, *stack.job));
  for (const auto& group : now.job.groups)
    if (const auto version = now.surviving_version(group);
        version && core::compose::has_service(group, services))
      print_warnings(call,
                     {std::format("the last update has failed, and {} still runs version {}. 'start' will "
                                  "give it the failed one; 'nomad job revert {} {}' starts the old one",
                                  group.name, *version, stack.name, *version)});
  return core::ok_status();
}

// The order of restarts, dependencies first. Adds the services that depend on `wanted` with `restart: true`.
std::vector<std::string> restart_order(const Call& call, const Stack& stack, Names wanted) {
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
  return await_restart(call, container);
}

Names stopped_among(const core::compose::Progress& now, Names services) {
  std::erase_if(services, [&](const std::string& name) {
    const auto* group = now.job.group(name);
    return group == nullptr || (group->count != 0 && !now.all_ended(*group));
  });
  return services;
}

// Only a new version of the job starts a container that does not run.
core::Result<int> start_again(const Call& call, const core::compose::Progress& now, const Names& services,
                              core::model::Job next) {
  start_groups(now, services, next);
  if (core::to_json(next) == core::to_json(now.job)) return 0;
  TRY(const auto evaluation, submit_change(call, now, services, next));
  TRY(const int code, follow_services(call, now.job.id.text, services, {.until_started = true}, evaluation));
  TRY(const auto after, progress_of(call, next));
  print_warnings(call, displaced_instances(after, stopped_among(now, services)));
  return code;
}

core::Result<int> start_named(const Call& call, const Stack& stack, const Names& named) {
  for (const auto& name : call.words)
    if (!named.contains(name))
      call.err("Warning: service " + core::quoted(name) +
               " has no container to start; 'nomad compose up' creates one");
  if (named.empty()) return 0;
  const auto services = core::compose::with_dependencies(*stack.job, named);
  warn_of_edited_files(call, stack, services);
  TRY(resume_schedules(call, stack, services));
  TRY(const auto now, progress_of(call, *stack.job));
  return start_again(call, now, services, now.job);
}

core::Result<int> stop_named(const Call& call, const Stack& stack, const Names& services) {
  TRY(confirm_unsaved(call, stack, services));
  TRY(warn_of_failed_update(call, stack, services));
  TRY(stop_services(call, *stack.job, services));
  TRY(pause_schedules(call, stack, services));
  TRY(await_end(call, stack.name, services));
  for (const auto& name : services) call.say("==> Stopped " + name);
  return 0;
}

core::Result<int> restart_named(const Call& call, const Stack& stack, const Names& services) {
  // The requests go to the nodes, where the project's lock cannot refuse them.
  TRY(await_unlock(call, stack.name, {.services = services}));
  TRY(confirm_unsaved(call, stack, services));
  TRY(const auto containers, containers_of(call, stack.name));
  auto next = *stack.job;
  const auto order = restart_order(call, stack, services);
  warn_of_edited_files(call, stack, {order.begin(), order.end()});
  Names idle;
  for (const auto& service : order) {
    if (std::ranges::count(containers, service, &Container::service) == 0) idle.insert(service);
    for (const auto& container : containers) {
      if (container.service != service || container.alloc.server_terminal()) continue;
      call.say("==> Restarting " + service + "-" + std::to_string(container.number));
      if (container.state() == Container::State::running)
        TRY(restart_container(call, container));
      else
        idle.insert(service);
    }
  }
  TRY(resume_schedules(call, stack, idle));
  TRY(const auto now, progress_of(call, *stack.job));
  for (auto& group : next.groups)
    if (core::compose::has_service(group, idle) && !core::compose::is_scheduled(group))
      restart_group(now, group);
  return start_again(call, now, idle, std::move(next));
}

// As under Docker, a container that is killed with SIGKILL is not restarted. So the service is registered as
// stopped before the signal is sent.
core::Result<int> kill_named(const Call& call, const Stack& stack, const Names& services) {
  auto signal = call.has("signal") ? call.text("signal") : "9";
  const auto word = core::ascii::lower(signal);
  const bool stops = word == "9" || word == "kill" || word == "sigkill";
  signal = stops ? "SIGKILL" : word.starts_with("sig") ? signal : "SIG" + signal;
  if (stops) TRY(confirm_unsaved(call, stack, services));
  if (stops) TRY(warn_of_failed_update(call, stack, services));
  if (!stops) warn_of_edited_files(call, stack, services);
  TRY(auto containers, containers_of(call, stack.name));
  TRY(const auto schedules, schedules_of(call, stack, services));
  for (const auto& schedule : schedules) {
    TRY(const auto running, last_containers(call, schedule));
    containers.insert(containers.end(), running.begin(), running.end());
  }
  if (stops) TRY(stop_services(call, *stack.job, services));
  for (const auto& one : containers) {
    if (!services.contains(one.service) || one.state() != Container::State::running) continue;
    const auto sent = call.put(
        "Error signalling container", "/v1/client/allocation/" + path_id(one.alloc.id.text) + "/signal",
        core::to_json(std::map<std::string, std::string>{{"Signal", signal}, {"Task", one.service}}));
    // The stop may have ended it already.
    if (!sent.ok() && (!stops || sent.error().code == core::Errc::denied)) return sent.error();
  }
  if (stops) TRY(pause_schedules(call, stack, services));
  if (stops) TRY(await_end(call, stack.name, services));
  return 0;
}

core::Result<int> remove_named(const Call& call, const Stack& stack, const Names& services) {
  if (call.has("volumes") && !stack.files) return call.misused("-volumes needs the Compose file");
  TRY(const auto now, progress_of(call, *stack.job));
  auto next = now.job;
  if (call.has("stop")) TRY(core::compose::stop_groups(now, services, next));
  TRY(const auto schedules, schedules_of(call, stack, services));
  for (auto& group : next.groups)
    for (const auto& schedule : schedules)
      if (schedule.service == group.name && (schedule.is_paused() || call.has("stop")))
        group.meta[core::model::kStoppedMeta] = "1";
  const auto removed = remove_stopped(now, services, next);
  if (removed.empty()) return call.say("No stopped containers"), 0;
  if (!call.has("force"))
    if (const auto code = unless_confirmed(call.context, std::format("Remove {}?", core::join(removed, ", ")),
                                           "Nothing was removed"))
      return *code;
  if (!stack.checkout.doubtful_orphans.empty())
    TRY(retire_services(call, stack, removed));
  else if (next.groups.empty())
    TRY(stop_job(call, stack.name));
  else
    TRY(submit_change(call, now, {}, std::move(next)));
  TRY(remove_schedules(call, stack.name, Removal::stale));
  TRY(await_end(call, stack.name, removed));
  for (const auto& name : removed) call.say("==> Removed " + name);
  return call.has("volumes") ? delete_anonymous_volumes(call, stack, removed) : 0;
}

using Counts = std::map<std::string, std::int64_t>;

core::Result<int> scale_registered(const Call& call, const std::string& project, const Counts& counts) {
  TRY(await_unlock(call, project, {}));
  TRY(auto job, registered_job(call, project));
  if (!job || job->stop) return core::Error{core::Errc::conflict, not_running_text(project)};
  TRY(const auto now, progress_of(call, std::move(*job)));
  TRY(auto scaled, core::compose::scale_groups(now, counts, call.has("no-deps")));
  std::string evaluation;
  if (core::to_json(scaled.job) != core::to_json(now.job)) {
    TRY(evaluation, submit_change(call, now, scaled.services, std::move(scaled.job)));
  }
  return follow_services(call, project, scaled.services, {.until_started = true}, evaluation);
}

// Only the files describe a service that the project lacks. Those that it has stay as they are.
core::Result<int> add_scaled(Call& call, const Counts& counts) {
  TRY(auto options, read_options(call));
  using Keep = core::compose::ReadOptions::Keep;
  options.keep = call.has("no-deps") ? Keep::named : Keep::named_and_needed;
  for (const auto& [service, count] : counts)
    set_scale(options, options.services.emplace_back(service), std::to_string(count));
  const project::LocalFiles files;
  Rollout how{.builds = {project::Builds::Do::expect_pushed},
              .keep_running = true,
              .remove_orphans = false,
              .until_started = true};
  TRY(how.env, project::add_stored_env(call, options, files, project::EnvUse::deploy));
  TRY(const auto done, roll_out(call, options, files, how));
  return done.code;
}

core::Result<int> scale_services(Call& call) {
  Counts asked, registered, added;
  for (const auto& word : call.words) {
    const auto equals = word.find('=');
    const auto count = equals == std::string::npos
                           ? std::nullopt
                           : core::parse_integer<std::uint32_t>(word.substr(equals + 1));
    if (!count) return call.misused("Write service=number, not " + core::quoted(word));
    asked[word.substr(0, equals)] = *count;
  }
  TRY(const auto stack, find_own_stack(call));
  const auto running = stack.job && !stack.job->stop ? services_of(*stack.job) : Names();
  Names named;
  for (const auto& one : asked) {
    (running.contains(one.first) ? registered : added).insert(one);
    named.insert(one.first);
  }
  if (stack.files) TRY(check_services(stack, {named.begin(), named.end()}));
  if (stack.job) TRY(core::compose::check_orphans_spared(*stack.job, stack.checkout.doubtful_orphans, named));
  if (!added.empty()) {
    TRY(const auto followed, project::followed_settings(call, stack.name, stack.job));
    if (followed) return not_in_release(stack.name, added.begin()->first);
  }
  TRY(const int code, registered.empty() ? 0 : scale_registered(call, stack.name, registered));
  return code != 0 || added.empty() ? code : add_scaled(call, added);
}

}  // namespace

core::Result<int> start_registered(const Call& call, const core::model::Job& job, const Names& services) {
  const auto known = job.stop ? Names() : services_of(job);
  for (const auto& name : services)
    if (!known.contains(name)) return not_in_release(job.id.text, name);
  TRY(const auto now, progress_of(call, job));
  const auto all = core::compose::with_dependencies(job, services);
  TRY(const int code, start_again(call, now, all, job));
  return code != 0 ? code : follow_services(call, job.id.text, all, {}, "");
}

core::Result<int> restart(Call& call) {
  return call.words.empty() ? on_services<restart_named>(call)
                            : on_services<restart_named, 0, Profiles::all>(call);
}

Commands lifecycle_commands() {
  return {
      {{"compose kill",
        "Sends a signal to the containers of services",
        {"[service...]"},
        with_project_flags({option("signal", "name",
                                   "Short: -s. Default: SIGKILL, after which the services stay stopped.")})},
       on_services<kill_named>},
      {{"compose rm",
        "Removes the services that are stopped or have ended",
        {"[service...]"},
        with_project_flags(
            {flag("force", "Short: -f. Do not ask."), flag("stop", "Short: -s. Also remove those that run."),
             flag("volumes",
                  "Short: -v. Move their anonymous volumes, and those of their images, to the trash.")})},
       on_services<remove_named>},
      {{"compose scale",
        "Sets the number of containers of services",
        {"service=n..."},
        with_project_flags({flag("no-deps", "Start a stopped service without those that it depends on.")}),
        "It applies no change of the files or values. Only a service that the project lacks is added from "
        "them, without a build."},
       scale_services},
      {{"compose start",
        "Starts the services that are stopped or have ended",
        {"[service...]"},
        with_project_flags({}),
        "Also starts what they depend on. It does not apply changes of the files; 'compose sync' and "
        "'compose up' do."},
       on_services<start_named, 1>},
      {{"compose stop",
        "Stops services, and keeps them in the project",
        {"[service...]"},
        with_project_flags({unused("timeout", "seconds", "each service has its stop_grace_period")}),
        "Their nodes keep their containers, with all files."},
       on_services<stop_named>}};
}

}  // namespace cli::compose
