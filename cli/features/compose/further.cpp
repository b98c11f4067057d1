// SPDX-License-Identifier: MPL-2.0
// The short commands of `nomad compose`.
#include <algorithm>

#include "cli/common/progress.h"
#include "cli/features/compose/project/checkout_guard.h"
#include "cli/features/compose/project/images.h"
#include "cli/features/compose/schedules.h"
#include "cli/features/compose/up.h"
#include "core/base/text/integer.h"
#include "core/base/version.h"

namespace cli::compose {
namespace {

using Keep = core::compose::ReadOptions::Keep;

core::Result<int> build_services(Call& call) {
  TRY(auto options, read_options(call));
  options.services = call.words;
  options.keep = call.has("with-dependencies") ? Keep::named_and_needed : Keep::named;
  const project::LocalFiles files;
  TRY(project::add_stored_env(call, options, files, project::EnvUse::deploy));
  TRY(const auto read, core::compose::read_project(options, files));
  print_warnings(call, read.warnings);
  TRY(project::provide_images(
      call, read, {.pull = call.has("pull"), .quiet = call.has("quiet"), .no_cache = call.has("no-cache")}));
  return 0;
}

core::Result<int> pull_images(Call& call) {
  TRY(auto options, read_options(call));
  options.services = call.words;
  options.keep = call.has("include-deps") ? Keep::named_and_needed : Keep::named;
  const project::LocalFiles files;
  TRY(project::add_stored_env(call, options, files, project::EnvUse::deploy));
  TRY(const auto read, core::compose::read_project(options, files));
  TRY(const auto registered, registered_job(call, read.name));
  project::Pinning pinning(call, read, registered, {.quiet = call.has("quiet")});
  TRY(const auto draft, pinning.translate());
  int code = 0;
  for (const auto& service : read.root["services"].children) {
    const auto& policy = service["pull_policy"].text;
    const bool skipped = policy == "never" ||
                         (!service["build"].is_null() && (policy != "always" || service["image"].is_null()));
    const auto pulled = skipped ? core::ok_status() : pinning.pull(draft, service.key);
    if (!pulled.ok()) call.err(pulled.error().detail);
    if (!pulled.ok() && !call.has("ignore-pull-failures")) code = 1;
    if (pulled.ok() && !call.has("quiet"))
      call.out(" Service " + service.key + (skipped ? "  Skipped" : "  Pulled"));
  }
  TRY(pinning.store());
  return code;
}

core::Result<bool> have_ended(const Call& call, const std::string& project, int& code) {
  TRY(const auto containers, containers_of(call, project));
  code = 0;
  for (const auto& service : call.words) {
    if (std::ranges::count(containers, service, &Container::service) == 0)
      return core::Error{core::Errc::not_found, "service " + core::quoted(service) + " has no container"};
    for (const auto& one : containers) {
      if (one.service != service) continue;
      if (one.state() != Container::State::exited) return false;
      code = std::max(code, one.exit_code().value_or(1));
    }
  }
  return true;
}

core::Result<int> wait_for_services(Call& call) {
  const bool stops = call.has("down-project");
  TRY(auto stack, stops ? find_own_stack(call) : find_stack(call));
  TRY(check_services(stack, call.words));
  int code = 0;
  TRY(poll_progress(kPollInterval, [&] { return have_ended(call, stack.name, code); }));
  if (!stops) return code;
  // Others may have added services during the wait.
  TRY(stack.job, registered_job(call, stack.name));
  if (stack.files) {
    TRY(stack.checkout, project::check_checkout(call, *stack.files, stack.job));
  }
  warn_of_orphans(call, stack);
  TRY(stop_project(call, stack));
  return code;
}

core::Result<int> show_release(Call& call) {
  call.out((call.has("short") ? "" : "Nomad Compose version v") + std::string(core::kOwnVersion));
  return 0;
}

}  // namespace

Commands further_commands() {
  return {
      {{"compose build",
        "Builds and pushes the images of a Compose project",
        {"[service...]"},
        with_project_flags({flag("no-cache", "Do not use the builder's cache."),
                            flag("pull", "Look for newer base images."),
                            flag("quiet", "Short: -q. Do not print the builder's output."),
                            flag("with-dependencies", "Also build what the named services depend on.")}),
        "A service gets its new image at its next 'compose up'."},
       build_services},
      {{"compose images",
        "Lists the images of a project's containers",
        {"[service...]"},
        with_project_flags({flag("quiet", "Short: -q. Print only their digests.")})},
       list_images},
      {{"compose ls",
        "Lists the Compose projects of a namespace",
        {},
        with_project_flags({flag("all", "Short: -a. Also count containers that have ended."),
                            flag("quiet", "Short: -q. Print only the names."),
                            option("format", "format", "table (the default) or json.")})},
       list_projects},
      {{"compose port",
        "Prints the address at which a port of a service is published",
        {"service", "port"},
        with_project_flags({number("index", "The container's number, from 1. Default: the first that runs."),
                            option("protocol", "name", "tcp (the default) or udp.")})},
       port},
      {{"compose pull",
        "Looks up the tags of a project's images again",
        {"[service...]"},
        with_project_flags({flag("ignore-pull-failures", "End with 0 even if an image cannot be pulled."),
                            flag("ignore-buildable", "Skip the services with `build`, as without this flag."),
                            flag("include-deps", "Also pull for the services that these depend on."),
                            flag("quiet", "Short: -q. Print only errors.")}),
        "A node pulls each image. A service gets it at its next 'compose up'."},
       pull_images},
      {{"compose version",
        "Prints the release",
        {},
        with_project_flags({flag("short", "Print only its number.")}),
        "",
        {},
        {},
        Asks::flags_only},
       show_release},
      {{"compose wait",
        "Waits until the containers of services have ended",
        {"service..."},
        with_project_flags({flag("down-project", "Then stop the project.")}),
        "Ends with the highest of their exit codes."},
       wait_for_services}};
}

}  // namespace cli::compose
