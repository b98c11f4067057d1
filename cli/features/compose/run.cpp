// SPDX-License-Identifier: MPL-2.0
// `compose exec` and `compose run`.
#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "cli/alloc/remote_command.h"
#include "cli/common/alloc_files.h"
#include "cli/common/job_health.h"
#include "cli/common/progress.h"
#include "cli/features/compose/edited_files.h"
#include "cli/features/compose/follower.h"
#include "cli/features/compose/project/checkout_guard.h"
#include "cli/features/compose/project/data_from.h"
#include "cli/features/compose/project/images.h"
#include "cli/features/compose/project/release_files.h"
#include "cli/features/compose/project/seeds.h"
#include "cli/features/compose/up.h"
#include "core/base/rng.h"
#include "core/base/text/integer.h"
#include "core/container/run_streams.h"
#include "core/features/compose/decisions/verdict.h"
#include "core/features/compose/read/scalars.h"
#include "core/logs/cursor.h"
#include "core/model/alloc/task_end.h"
#include "net/secure/keys.h"

namespace cli::compose {
namespace {

using Texts = std::vector<std::string>;
using core::compose::Node;

// How long `run` waits for a pipe to close. One that stays open may still bring input.
constexpr int kFirstInputMs = 100;

volatile std::sig_atomic_t interrupted_by = 0;

// The first signal lets `run` stop its job. A second one ends this process.
void note_interruptions() {
  struct sigaction action {};
  action.sa_handler = [](int number) { interrupted_by = number; };
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_RESTART);
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) ::sigaction(number, &action, nullptr);
}

bool wants_terminal(const Call& call) {
  if (call.has("no-tty") || call.has("no-TTY") || (call.given("tty") && !call.has("tty"))) return false;
  return ::isatty(STDIN_FILENO) != 0 && ::isatty(STDOUT_FILENO) != 0;
}

core::container::RunInput input_of_run(const Call& call) {
  using Kind = core::container::RunInput::Kind;
  pollfd input{STDIN_FILENO, POLLIN, 0};
  int waiting = 0;
  const bool open = ::poll(&input, 1, kFirstInputMs) == 0 ||
                    (::ioctl(STDIN_FILENO, FIONREAD, &waiting) == 0 && waiting > 0);
  return {.standard_input = ::isatty(STDIN_FILENO) != 0 ? Kind::terminal
                            : open                      ? Kind::open
                                                        : Kind::empty_and_closed,
          .detach = call.has("detach"),
          .interactive = call.given("interactive") ? std::optional(call.has("interactive")) : std::nullopt};
}

core::Result<int> run_in_container(const Call& call, const Container& container, const Texts& words,
                                   Api::Parameters parameters) {
  const bool terminal = !call.has("detach") && wants_terminal(call);
  if (call.has("detach")) parameters.emplace_back("detach", "true");
  parameters.insert(
      parameters.end(),
      {{"task", container.service}, {"tty", terminal ? "true" : "false"}, {"command", core::to_json(words)}});
  const RemoteCommand command{
      .path = "/v1/client/allocation/" + path_id(container.alloc.id.text) + "/exec",
      .parameters = std::move(parameters),
      .input = !call.has("detach") && (!call.given("interactive") || call.has("interactive")),
      .terminal = terminal};
  int code = 0;
  auto status = on_node(call.api, container.alloc.node_id, [&](const Api& agent) -> core::Status {
    TRY(code, run_remotely(agent, command, call.context.ui));
    return core::ok_status();
  });
  if (!status.ok()) return core::within("Error running the command", std::move(status).error());
  return code;
}

Node typed_list(const Texts& texts, core::compose::Source source = core::compose::Source::file) {
  auto out = typed_value(Node::Kind::list);
  for (const auto& text : texts)
    out.children.emplace_back(typed_value(Node::Kind::string, text)).source = source;
  return out;
}

// The flags of `run`, as a file would write them in the service.
Node flags_as_service(const Call& call, const std::string& directory, const std::string& project_directory) {
  auto out = typed_value(Node::Kind::map);
  for (const auto& [flag, key] :
       {std::pair{"user", "user"}, {"workdir", "working_dir"}, {"entrypoint", "entrypoint"}})
    if (call.has(flag)) out.set_text(key, call.text(flag));
  for (const auto& [flag, key] :
       {std::pair{"label", "labels"}, {"cap-add", "cap_add"}, {"cap-drop", "cap_drop"}})
    if (call.has(flag)) out.set(key, typed_list(call.all(flag)));
  if (call.has("env")) out.set("environment", typed_list(call.all("env"), core::compose::Source::shell));
  if (call.words.size() > 1 || call.has("entrypoint"))
    out.set("command", typed_list({call.words.begin() + 1, call.words.end()}));
  if (!call.has("service-ports")) out.set("ports", typed_list(call.all("publish"))).tag = Node::Tag::override;
  // These paths begin in the working directory, and not in the project's.
  auto mounts = call.all("volume"), env_files = call.all("env-from-file");
  const auto way = std::filesystem::path(directory).lexically_relative(project_directory).string();
  for (auto& mount : mounts)
    if (mount.starts_with('.')) mount = "./" + way + "/" + mount;
  for (auto& file : env_files) file = core::compose::joined_path(directory, file);
  if (!mounts.empty()) out.set("volumes", typed_list(mounts));
  if (!env_files.empty()) out.set("env_file", typed_list(env_files));
  return out;
}

// A container's main process cannot be given stdin, but a command that is started with `exec` can. So the
// container only sleeps, and its real command is run with `exec`.
struct HeldCommand {
  Texts words;
  bool after_image_entrypoint = false;
};
HeldCommand hold_container(Node& service) {
  HeldCommand out{.words = {}, .after_image_entrypoint = service["entrypoint"].is_null()};
  for (const auto* key : {"entrypoint", "command"})
    for (const auto& word : service[key].children) out.words.push_back(word.text);
  service.set("entrypoint", typed_list({"sleep"}));
  service.set("command", typed_list({"2147483647"}));
  service.set_text("stop_signal", "SIGKILL");
  return out;
}

// Starts the service's dependencies that are not running yet. `release`: the job of a project that only git
// runs may change, or null. Returns the exit code.
core::Result<int> start_dependencies(const Call& call, core::compose::ReadOptions options,
                                     const project::LocalFiles& files, const core::model::Job* release,
                                     Rollout how) {
  options.keep = core::compose::ReadOptions::Keep::named_and_needed;
  TRY(const auto read, core::compose::read_project(options, files));
  options.services.clear();
  for (const auto& dependency : read.root["services"][call.word(0)]["depends_on"].children)
    options.services.push_back(dependency.key);
  if (options.services.empty()) return 0;
  options.overrides.take(call.word(0));
  ProgressUi ui(call.context.ui, call.has("quiet"));
  const Context context{.ui = ui, .env = call.context.env, .now = call.context.now};
  Call inner(context, call.spec, call.spelling, false);
  TRY(inner.parse({call.word(0)}));
  inner.api = call.api;
  if (release != nullptr)
    return start_registered(inner, *release, {options.services.begin(), options.services.end()});
  how.keep_running = true;
  how.remove_orphans = call.has("remove-orphans");
  TRY(const auto done, roll_out(inner, options, files, std::move(how)));
  return done.code;
}

// The job of one `compose run`.
class OneOffRun {
 public:
  OneOffRun(const Call& call, std::string id) : call_(call), id_(std::move(id)) {}

  // Copies the output as it is, up to the container's end.
  core::Result<int> follow() {
    TRY(await([&] { return container_->state() == Container::State::exited; }));
    if (interrupted_by != 0) return 128 + interrupted_by;
    for (const auto& event : container_->task.events)
      if (event.type == core::logs::kOutputLost)
        return core::Error{core::Errc::io, event.display_message + ". The container has ended: " +
                                               core::model::end_of(container_->task)};
    if (const auto code = container_->exit_code()) return *code;
    return did_not_run("");
  }

  core::Result<int> converse(const HeldCommand& command) {
    TRY(await([&] { return container_->state() != Container::State::created; }));
    if (interrupted_by != 0) return 128 + interrupted_by;
    if (container_->state() != Container::State::running)
      return did_not_run(
          "\nTo pass on standard input, the image needs a `sleep` program. Use --interactive=false if it has "
          "none.");
    Api::Parameters parameters;
    if (command.after_image_entrypoint) parameters.emplace_back("entrypoint", "true");
    return run_in_container(call_, *container_, command.words, std::move(parameters));
  }

 private:
  core::Error did_not_run(std::string_view advice) const {
    return {core::Errc::rejected,
            "The container did not run: " + core::model::end_of(container_->task) + std::string(advice)};
  }

  template <class Reached>
  core::Status await(Reached reached) {
    return poll_progress(kPollInterval, [&]() -> core::Result<bool> {
      if (interrupted_by != 0) return true;
      TRY(auto containers, containers_of(call_, id_));
      if (containers.empty()) {
        TRY(explain_wait());
        return false;
      }
      container_ = std::move(containers.front());
      if (container_->has_started()) {
        for (const bool errors : {false, true})
          if (const auto copied = copy_output(errors); !copied.ok()) return lost_sight(copied.error());
      }
      TRY(check_not_cut_short(container_->alloc));
      return reached();
    });
  }

  // Adds to the error that the command may still be running. The log stream of a lost node fails long before
  // the servers mark the node as lost.
  core::Error lost_sight(core::Error error) const {
    if (container_->state() != Container::State::exited)
      error.detail +=
          "\nThe command may still run. If its node is lost, it is not started again; see 'nomad job "
          "status " +
          id_ + "'";
    return error;
  }

  core::Status check_not_cut_short(const core::model::Allocation& alloc) const {
    const auto why = core::compose::why_cut_short(alloc);
    if (!why) return core::ok_status();
    return core::Error{core::Errc::rejected,
                       "The command has no result on node " + core::quoted(alloc.node_name) + ": " + *why +
                           ". It may have done some or all of its work, and is not started again."};
  }

  core::Status explain_wait() {
    TRY(const auto job, registered_job(call_, id_));
    if (!job || job->stop) return core::Error{core::Errc::rejected, "The job " + id_ + " was stopped"};
    TRY(const auto allocs, allocations_of(call_, id_));
    for (const auto& alloc : allocs) TRY(check_not_cut_short(alloc));
    const auto health = health_of(call_.api, {call_.api.name_space(), {id_}});
    if (health && health->health == core::model::Health::blocked &&
        std::exchange(told_, health->reason) != health->reason)
      call_.err("==> " + health->reason);
    return core::ok_status();
  }

  core::Status copy_output(bool errors) {
    auto& cursor = errors ? errors_ : output_;
    const auto failing = "Error reading the output of job " + id_;
    for (;;) {
      const auto status = copy_answer(cursor, errors);
      // A task has no log before its first start.
      if (!status.ok() && status.error().code == core::Errc::not_found && cursor.begin_request() == 0)
        return core::ok_status();
      if (!status.ok()) return core::within(failing, status.error());
      const auto done = cursor.end_request();
      if (!done.ok())
        return core::Error{done.error().code, failing + ": " + done.error().detail +
                                                  ". With --interactive the command waits for its reader."};
      if (*done) return core::ok_status();
    }
  }

  core::Status copy_answer(core::logs::Cursor& cursor, bool errors) {
    Frames frames;
    bool wanted = true, whole = true;
    const auto take = [&](const Frames::Frame& frame) {
      whole &= frame.event.empty();
      const auto file = core::parse_integer<std::size_t>(frame.file.substr(frame.file.rfind('.') + 1));
      if (frame.data.empty() || !file) return;
      const auto bytes = cursor.take(*file, frame.offset, frame.data);
      wanted = bytes.has_value();
      if (bytes) whole &= errors ? call_.context.ui.raw_err(*bytes) : call_.context.ui.raw(*bytes);
    };
    TRY(call_.api.stream("/v1/client/fs/logs/" + path_id(container_->alloc.id.text),
                         {{"task", container_->service},
                          {"type", errors ? "stderr" : "stdout"},
                          {"origin", "start"},
                          {"offset", std::to_string(cursor.begin_request())}},
                         [&](std::string_view bytes) {
                           if (!frames.feed(bytes, take)) whole = false;
                           return wanted && whole;
                         }));
    return whole ? core::ok_status() : core::Error{core::Errc::io, "it cannot be copied to its end"};
  }

  const Call& call_;
  std::string id_, told_;
  std::optional<Container> container_;
  core::logs::Cursor output_, errors_;
};

std::string one_off_id(const Call& call, const std::string& project) {
  core::Rng rng(net::secure::random_seed());
  return one_off_prefix(project) + (call.has("name")
                                        ? call.text("name")
                                        : call.word(0) + "-" + std::to_string(100000 + rng.below(900000)));
}

}  // namespace

core::Result<int> exec(Call& call) {
  TRY(const auto stack, find_own_stack(call));
  Api::Parameters parameters;
  for (const auto* flag : {"user", "workdir"})
    if (call.has(flag)) parameters.emplace_back(flag, call.text(flag));
  Texts variables;
  for (const auto& text : call.all("env"))
    variables.push_back(text.find('=') != std::string::npos ? text
                                                            : text + "=" + call.context.env(text.c_str()));
  if (!variables.empty()) parameters.emplace_back("env", core::to_json(variables));
  TRY(const auto container, running_container(call, stack));
  warn_of_edited_files(call, stack, {container.service});
  return run_in_container(call, container, {call.words.begin() + 1, call.words.end()}, std::move(parameters));
}

core::Result<int> run(Call& call) {
  if (call.has("service-ports") && call.has("publish"))
    return call.misused("-service-ports and -publish cannot be used together");
  const project::LocalFiles files;
  TRY(auto options, read_options(call));
  options.services = {call.word(0)};
  options.keep = core::compose::ReadOptions::Keep::named;
  const auto directory = options.working_directory;
  project::ReleaseFiles release;
  TRY(release.open(call, call.all("env"), options, files));
  // The flags may name variables too. The project's directory, which is not known yet, matters only to
  // mounts.
  options.overrides.set(call.word(0), flags_as_service(call, directory, options.working_directory));
  TRY(const auto env, project::add_stored_env(call, options, files, project::EnvUse::deploy));
  options.overrides = {};
  TRY(const auto written, core::compose::read_project(options, files));
  TRY(project::check_stored_values_apply(options, written));
  options.overrides.set(call.word(0), flags_as_service(call, directory, written.directory));
  TRY(auto builds, read_build_flags(call, options, files));
  builds.quiet = builds.quiet || call.has("quiet");
  TRY(auto read, core::compose::read_project(options, files));
  std::optional<HeldCommand> held;
  auto& service = *read.root.find("services")->find(call.word(0));
  if (runs_in_session(input_of_run(call))) held = hold_container(service);
  if (core::container::needs_default_log(service["logging"]["driver"].text, call.has("detach")))
    service.take("logging");
  const auto id = one_off_id(call, read.name);
  core::compose::OneOff one_off{call.word(0), id, call.has("use-aliases"), core::compose::local_paths(read)};
  for (const auto& path : core::compose::local_paths(written)) one_off.own_paths.erase(path);
  TRY(const auto registered, registered_job(call, read.name));
  TRY(project::check_checkout(call, written, registered));
  project::Pinning pinning(call, read, registered,
                           {.quiet = call.has("quiet") || call.has("quiet-pull"), .one_off = one_off});
  TRY(auto draft, pinning.translate());
  TRY(project::restrict_run_in_copy(call, registered, draft.job));
  print_warnings(call, draft.warnings);
  for (const auto& mount : call.all("volume"))
    if (mount.starts_with('.') && !mount.ends_with(":ro"))
      print_warnings(call, {"-v " + mount +
                            ": what the command writes there does not come back to this machine; redirect "
                            "its output instead"});
  TRY(check_placement(call, read, project::as_job_file(call, draft)));
  TRY(project::provide_images(call, read, builds));
  if (!call.has("no-deps")) {
    TRY(const int code,
        start_dependencies(
            call, options, files, release.is_from_git() && registered ? &*registered : nullptr,
            {.builds = builds, .warned = {draft.warnings.begin(), draft.warnings.end()}, .env = env}));
    if (code != 0) return code;
  }
  TRY(pinning.settle(draft, {call.word(0)}));
  TRY(auto translation, pinning.translate());
  TRY(project::restrict_run_in_copy(call, registered, translation.job));
  TRY(project::settle_seeds(call, translation,
                            {.asks = call.context.columns > 0 && ::isatty(STDIN_FILENO) != 0}));
  const auto file = project::as_job_file(call, std::move(translation));
  note_interruptions();
  TRY(submit(call, file, {}));
  if (call.has("detach")) {
    if (call.has("rm"))
      call.err("Warning: with -detach the job stays until 'nomad compose down', or until garbage collection");
    return call.out(id), 0;
  }
  OneOffRun running(call, id);
  auto code = held ? running.converse(*held) : running.follow();
  if (held || interrupted_by != 0) TRY(stop_job(call, id));
  if (call.has("rm") && code.ok()) TRY(purge_job(call, id));
  return code;
}

}  // namespace cli::compose
