// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/commands.h"

#include <algorithm>

#include "cli/commands.h"

namespace cli::compose {
namespace {

constexpr std::string_view kOwnGracePeriod = "each service has its stop_grace_period";
constexpr Flag kNoLogPrefix = flag("no-log-prefix", "Do not begin log lines with the container's name.");
constexpr Flag kBuild = flag("build", "Build the images of services with `build` (the default).");
constexpr Flag kPull =
    option("pull", "policy", "Override the services' pull_policy: always, missing or never.");
constexpr Flag kQuietBuild = flag("quiet-build", "Do not print the builder's output.");
constexpr Flag kQuietPull = flag("quiet-pull", "Do not print the progress of pulls.");
constexpr Flag kNoTty = flag("no-tty", "Short: -T. Allocate no terminal.");
constexpr Flag kOldNoTty = flag("no-TTY", "The same as -no-tty.");
constexpr Flag kTty = flag("tty", "Short: -t. Allocate a terminal (the default on a terminal).");
constexpr Flag kEnv = option("env", "name=value", "Short: -e. Set a variable; may be repeated.");
constexpr Flag kUser = option("user", "user", "Short: -u. Run as this user, or user:group.");
constexpr Flag kWorkdir = option("workdir", "path", "Short: -w. Run in this directory.");

Command up_command() {
  return {
      {"compose up",
       "Creates or updates the services of a Compose project",
       {"[service...]"},
       with_project_flags(
           {flag("detach",
                 "Short: -d. Return when the containers have started, without waiting for their health."),
            flag("wait", "Return when the containers are healthy, also with -detach."),
            number("wait-timeout", "Fail if that takes more than this many seconds."),
            flag("dry-run", "Show the plan, and change nothing."),
            kBuild,
            flag("no-build", "Build nothing, and use the images that were pushed before."),
            kPull,
            kQuietBuild,
            kQuietPull,
            flag("no-deps", "Do not start or update the services that the named ones depend on."),
            flag("force-recreate", "Replace the containers even if nothing has changed."),
            flag("renew-anon-volumes",
                 "Short: -V. Replace the containers, and move their anonymous volumes and those of their "
                 "images to the trash."),
            flag("no-recreate", "Only add services, and leave those that run as they are."),
            option("scale", "service=n", "Run this many containers of a service; may be repeated."),
            flag("remove-orphans", "Remove the services that the files no longer have (the default)."),
            flag("take-over",
                 "Replace and remove the project's services even if another repository, folder or file has "
                 "deployed them."),
            option("data-from", "project",
                   "Start on copies of that project's volumes, without its backups, schedules and domains."),
            option("attach", "service", "Then follow the output of this service; may be repeated."),
            flag("attach-dependencies", "Then follow the output of all services."),
            option("no-attach", "service", "Leave out the output of this service; may be repeated."),
            flag("abort-on-container-exit",
                 "Follow the output, and stop the project when a container exits."),
            flag("abort-on-container-failure", "The same, when a container exits with an error."),
            option("exit-code-from", "service", "The same, when this service exits. End with its exit code."),
            kNoLogPrefix,
            flag("timestamps", "Begin log lines with their time."),
            flag("yes", "Short: -y. Ask no questions."),
            flag("verbose", "On a terminal too, print the plan and the evaluations."),
            unused("timeout", "seconds", kOwnGracePeriod)}),
       "Translates the project into a job with the project's name, builds and pushes its images, shows the "
       "plan, "
       "registers the job, follows the deployment and prints the URLs. If nothing has changed, it only "
       "starts the services that have ended or were stopped. "
       "The services keep running when the command ends.\n\nWith service names, it updates only those and "
       "what "
       "they depend on.\n\nExit code 0: done; 1: an error, or the deployment has failed; 2: the cluster has "
       "no room "
       "for some containers yet."},
      up};
}

Command run_command() {
  return {{"compose run",
           "Runs a command in a new container of a service",
           {"service", "[command...]"},
           with_project_flags(
               {flag("rm", "Delete the job, with its logs, when the command has ended."),
                flag("detach", "Short: -d. Print the job's id and return."),
                option("name", "name", "The last part of the job's id."),
                flag("no-deps", "Do not start the services that it depends on."),
                option("entrypoint", "command", "Override the entrypoint."),
                kEnv,
                option("env-from-file", "path", "Set the variables of a file; may be repeated."),
                kUser,
                kWorkdir,
                option("volume", "mount", "Short: -v. Add a mount; may be repeated."),
                option("publish", "port", "Short: -p. Publish a port; may be repeated."),
                flag("service-ports", "Short: -P. Publish the service's ports."),
                flag("use-aliases", "Let other containers reach it by the service's names."),
                option("label", "name=value", "Short: -l. Set a label; may be repeated."),
                option("cap-add", "capability", "Add a Linux capability; may be repeated."),
                option("cap-drop", "capability", "Drop a Linux capability; may be repeated."),
                flag("interactive",
                     "Short: -i. Pass on standard input (the default unless it is empty and closed)."),
                kNoTty,
                kOldNoTty,
                kTty,
                kBuild,
                flag("no-build", "Build nothing."),
                kPull,
                kQuietBuild,
                kQuietPull,
                flag("remove-orphans",
                     "When starting dependencies, remove the services that the files no longer have."),
                flag("quiet", "Short: -q. Print no progress.")}),
           "Starts the services that the service depends on. Then runs one container of it as a batch job, "
           "in the "
           "project's networks and with its volumes, prints its output and ends with its exit code.\n\nTo "
           "pass on "
           "standard input, the image needs a `sleep` program, which keeps the container alive."},
          run};
}

Command config_command() {
  return {{"compose config",
           "Prints a Compose project as it is read",
           {"[service...]"},
           with_project_flags(
               {option("format", "format", "yaml (the default) or json."),
                option("output", "path", "Short: -o. Write to this file."),
                flag("quiet", "Short: -q. Only check the project."),
                flag("services", "Print the names of the services."),
                flag("volumes", "Print the names of the volumes."),
                flag("networks", "Print the names of the networks."),
                flag("models", "Print the names of the models."),
                flag("profiles", "Print the names of the profiles."), flag("images", "Print the images."),
                flag("environment", "Print the variables that interpolation can use."),
                flag("variables", "Print the variables that the files use, with their defaults."),
                option("hash", "services",
                       "Print a digest of the settings of these services, or of all for \"*\"."),
                flag("no-interpolate", "Leave variables as they are written."),
                flag("no-normalize", "Do not add the default network, names and implied dependencies."),
                flag("no-path-resolution", "Leave relative paths as they are written."),
                flag("no-env-resolution", "Do not read the files of env_file."),
                flag("no-consistency", "Do not check that the parts fit together.")}),
           "Merges the files, replaces variables, writes short forms out and prints the result. It needs no "
           "cluster. The "
           "output contains the values of .env and of env files.",
           {},
           {},
           Asks::flags_only},
          config};
}

}  // namespace

const std::vector<Flag>& project_flags() {
  static const std::vector<Flag> kFlags{
      option("file", "path",
             "Short: -f. A Compose file, or - for standard input; later ones override earlier ones. "
             "Default: COMPOSE_FILE, or else compose.yaml and compose.override.yaml in this directory or "
             "above."),
      option("project-name", "name",
             "Short: -p. Default: COMPOSE_PROJECT_NAME, the file's `name`, or the directory's name."),
      option("project-directory", "path",
             "Where relative paths begin. Default: the directory of the first file."),
      option("env-file", "path", "A file of variables to use instead of .env; may be repeated."),
      option("profile", "name",
             "Activate the services of this profile; may be repeated. Default: COMPOSE_PROFILES."),
      flag("all-resources", "Keep the networks, volumes, secrets and configs that no service uses."),
      flag("dry-run", "Change nothing."),
      unused("ansi", "when", "use -no-color or -force-color"),
      unused("progress", "style", "progress has one style"),
      unused("parallel", "n", "the cluster decides what starts at once"),
      unused("compatibility", "", "`deploy` always counts")};
  return kFlags;
}

std::vector<Flag> with_project_flags(std::vector<Flag> own) {
  const auto has = [&](std::string_view name) {
    return std::any_of(own.begin(), own.end(), [&](const Flag& one) { return one.name == name; });
  };
  // `up`, `down` and `sync` can do a dry run; elsewhere the flag is refused.
  for (const auto& shared : project_flags())
    if (!has(shared.name) && shared.name != "dry-run") own.push_back(shared);
  return own;
}

const std::vector<ShortFlag>& short_flags() {
  static const std::vector<ShortFlag> kFlags{{"", 'f', "file"},
                                             {"", 'p', "project-name"},
                                             {"build", 'q', "quiet"},
                                             {"config", 'o', "output"},
                                             {"config", 'q', "quiet"},
                                             {"convert", 'o', "output"},
                                             {"down", 't', "timeout"},
                                             {"down", 'v', "volumes"},
                                             {"exec", 'd', "detach"},
                                             {"exec", 'e', "env"},
                                             {"exec", 'i', "interactive"},
                                             {"exec", 'T', "no-tty"},
                                             {"exec", 't', "tty"},
                                             {"exec", 'u', "user"},
                                             {"exec", 'w', "workdir"},
                                             {"logs", 'f', "follow"},
                                             {"logs", 'n', "tail"},
                                             {"logs", 't', "timestamps"},
                                             {"ls", 'a', "all"},
                                             {"ls", 'q', "quiet"},
                                             {"ps", 'a', "all"},
                                             {"ps", 'q', "quiet"},
                                             {"restart", 't', "timeout"},
                                             {"run", 'd', "detach"},
                                             {"run", 'e', "env"},
                                             {"run", 'i', "interactive"},
                                             {"run", 'l', "label"},
                                             {"run", 'p', "publish"},
                                             {"run", 'P', "service-ports"},
                                             {"run", 'q', "quiet"},
                                             {"run", 'T', "no-tty"},
                                             {"run", 't', "tty"},
                                             {"run", 'u', "user"},
                                             {"run", 'v', "volume"},
                                             {"run", 'w', "workdir"},
                                             {"up", 'd', "detach"},
                                             {"up", 't', "timeout"},
                                             {"up", 'y', "yes"},
                                             {"up", 'V', "renew-anon-volumes"},
                                             {"cp", 'a', "archive"},
                                             {"cp", 'u', "user"},
                                             {"images", 'q', "quiet"},
                                             {"kill", 's', "signal"},
                                             {"pull", 'q', "quiet"},
                                             {"rm", 'f', "force"},
                                             {"rm", 's', "stop"},
                                             {"rm", 'v', "volumes"},
                                             {"stats", 'a', "all"},
                                             {"stop", 't', "timeout"}};
  return kFlags;
}

core::Result<core::compose::ReadOptions> read_options(const Call& call) {
  TRY(auto out, project::process_options());
  out.files = call.all("file");
  out.env_files = call.all("env-file");
  out.profiles = call.all("profile");
  out.name = call.text("project-name");
  out.project_directory = call.text("project-directory");
  out.all_resources = call.has("all-resources");
  return out;
}

core::compose::Node typed_value(core::compose::Node::Kind kind, std::string text) {
  return core::compose::Node::of(kind, std::move(text),
                                 {std::make_shared<const std::string>("the command line")});
}

void print_warnings(const Call& call, const std::vector<std::string>& warnings) {
  for (const auto& warning : warnings) call.err(fitted("Warning: " + warning, call.context.columns));
}

}  // namespace cli::compose

namespace cli {

Commands compose_commands() {
  using compose::with_project_flags;
  Commands out{
      compose::up_command(),
      compose::run_command(),
      compose::config_command(),
      {{"compose convert",
        "Prints the job file of a Compose project",
        {"[service...]"},
        with_project_flags({option("output", "path", "Short: -o. Write to this file."),
                            option("schedule", "service",
                                   "Print the periodic job of this service with x-schedule instead.")}),
        "Prints the job file that 'compose up' registers. Unless the cluster has the project, it warns that "
        "the job has no pinned tags, and no volumes for the VOLUMEs of images. Secrets and the values of env "
        "files are not in the text, which says where to find them."},
       compose::convert},
      {{"compose down",
        "Stops the services of a Compose project",
        {"[service...]"},
        with_project_flags({flag("volumes",
                                 "Short: -v. Also move the named and anonymous volumes of the active "
                                 "services to the trash, and delete the job with its history."),
                            flag("dry-run", "Say what would be done, and change nothing."),
                            flag("remove-orphans",
                                 "With -volumes: also delete volumes that are shared with services that the "
                                 "files no longer have."),
                            unused("rmi", "which", "nodes remove the images that no task uses"),
                            unused("timeout", "seconds", compose::kOwnGracePeriod)}),
        "Stops the project's job and those of 'compose run', and waits until the containers have ended. "
        "Volumes keep their data, unless -volumes is given. External volumes and mounted project folders "
        "always do. If the project is named with -p and without -f, all profiles count as active.\n\nWith "
        "service names, it removes only those and what depends on them."},
       compose::down},
      {{"compose ps",
        "Lists the containers of a Compose project",
        {"[service...]"},
        with_project_flags(
            {flag("all", "Short: -a. Also list containers that have ended, and those of 'compose run'."),
             flag("quiet", "Short: -q. Print only the ids of the allocations."),
             flag("services", "Print only the names of the services."),
             option("status", "state",
                    "Only containers that are created, running, restarting, scheduled or exited; may be "
                    "repeated."),
             option("filter", "status=state", "The same as -status."),
             option("format", "format",
                    "table (the default), json for one object in each line, or a Go template."),
             flag("no-trunc", "Show whole ids.")})},
       compose::ps},
      {{"compose logs",
        "Prints the output of the containers of a Compose project",
        {"[service...]"},
        with_project_flags(
            {flag("follow", "Short: -f. Follow the output, also of containers that start later."),
             option("tail", "n", "Short: -n. Only the last n lines of each container."),
             option("since", "moment",
                    "Only lines after a time such as 14:05, or within a duration such as 10m."),
             option("until", "moment", "Only lines up to such a moment."),
             number("index", "Only the container with this number, from 1."),
             flag("timestamps", "Short: -t. Begin each line with its time."), compose::kNoLogPrefix}),
        "Prints the output of the services on all nodes, merged by time.\n\nExit code 2: a node did not "
        "respond."},
       compose::logs},
      {{"compose exec",
        "Runs a command in a running container of a service",
        {"service", "command..."},
        with_project_flags(
            {number("index", "The container's number, from 1. Default: the first that runs."),
             flag("detach", "Short: -d. Return when the command has started. Its output is discarded."),
             compose::kEnv, compose::kUser, compose::kWorkdir,
             flag("interactive", "Short: -i. Pass on standard input (the default)."), compose::kNoTty,
             compose::kOldNoTty, compose::kTty}),
        "Runs a command in a container on whichever node has it, and ends with the command's exit code. "
        "Flags go before the service."},
       compose::exec},
      {{"compose restart",
        "Restarts the containers of a Compose project",
        {"[service...]"},
        with_project_flags(
            {flag("no-deps", "Do not restart the services that depend on these with `restart: true`."),
             unused("timeout", "seconds", compose::kOwnGracePeriod)}),
        "Restarts the containers where they run, one at a time. It does not apply changes of the files; "
        "'compose sync' and 'compose up' do."},
       compose::restart}};
  for (auto& one : compose::further_commands()) out.push_back(std::move(one));
  for (auto& one : compose::lifecycle_commands()) out.push_back(std::move(one));
  for (auto& one : compose::env_commands()) out.push_back(std::move(one));
  out.push_back(compose::copy_command());
  out.push_back(compose::sync_command());
  out.insert(out.end(), {compose::events_command(), compose::stats_command(), compose::top_command()});
  return out;
}

}  // namespace cli
