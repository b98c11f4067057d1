// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/container_task.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include "agent/client/drivers/docker/container.h"
#include "agent/client/drivers/docker/container_end.h"
#include "agent/client/drivers/docker/container_session.h"
#include "agent/client/drivers/docker/shutdown_notes.h"
#include "agent/client/drivers/docker/task_options.h"
#include "agent/client/drivers/docker/use.h"
#include "agent/client/drivers/session_run.h"
#include "agent/client/drivers/signals.h"
#include "agent/client/posix.h"
#include "core/container/run_streams.h"
#include "core/logs/cursor.h"

namespace agent::client::docker {
namespace {

namespace cc = core::client;
using core::Errc;
using core::Error;
using core::Result;
using core::container::Network;
using net::http::Method;

constexpr core::Duration kLogDrainTimeout = std::chrono::seconds(10);

struct InspectedImage {
  life::ContainerConfig config;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Config", &InspectedImage::config);
  }
};

// Errors that only say that the container has ended are not logged.
bool is_worth_logging(const Error& error) {
  return error.code != Errc::not_found && error.code != Errc::conflict && error.code != Errc::invalid;
}

Result<life::Response> without_value(const core::Status& status) {
  return status.ok() ? Result<life::Response>(core::Unit{}) : status.error();
}

}  // namespace

ContainerTask::ContainerTask(Hub& hub, TaskSpec spec, Options options, Tell tell,
                             std::unique_ptr<KeptContainers::Use> kept)
    : hub_(hub),
      spec_(std::move(spec)),
      options_(std::move(options)),
      tell_(std::move(tell)),
      kept_(std::move(kept)),
      name_(kept_ ? kept_->directory.record.name : container_name(spec_.id)),
      guard_(hub.loop, hub.engine.endpoint(), spec_),
      machine_(
          hub.loop, [this](Container::Output& out) { carry_out(out); },
          Container::Spec{.task = spec_.id,
                          .run = spec_.run,
                          .name = name_,
                          .boot = posix::boot_id(),
                          .remove = hub.settings.remove_containers,
                          .kept = kept_ != nullptr},
          hub.log) {
  hub_.known.insert(name_);
  if (spec_.network.name_space.empty() || hub_.podman) return;
  holder_ = Holders::name_for(kept_ ? name_ : spec_.id.alloc.text);
  hub_.holders.use(holder_);
}

ContainerTask::~ContainerTask() {
  if (!holder_.empty()) hub_.holders.release(holder_);
  hub_.known.erase(hub_.known.find(name_));  // its next start may have added it again
  cancel_call();
}

std::unique_ptr<RunningTask> ContainerTask::start(Hub& hub, TaskSpec spec, Options options, Tell tell) {
  auto kept = hub.kept.take(spec, hub.podman ? "podman" : "docker");
  std::unique_ptr<ContainerTask> task(
      new ContainerTask(hub, std::move(spec), std::move(options), std::move(tell), std::move(kept)));
  if (task->spec_.run <= 1)
    for (const auto& text : task->options_.remarks)
      task->tell_client(cc::TaskRemark{task->spec_.id, "Driver", text});
  task->machine_.tell(Container::StartAsked{});
  return task;
}

std::unique_ptr<RunningTask> ContainerTask::attach(Hub& hub, TaskSpec spec, Options options,
                                                   const core::json::Raw& handle, Tell tell) {
  auto kept = hub.kept.resume(spec, hub.podman ? "podman" : "docker");
  std::unique_ptr<ContainerTask> task(
      new ContainerTask(hub, std::move(spec), std::move(options), std::move(tell), std::move(kept)));
  task->attached_ = true;
  Container::AttachAsked asked{.handle = handle, .ended_before_shutdown = ended_before_shutdown()};
  if (auto mark = task->kept_ ? read_mark(task->spec_) : std::nullopt) {
    asked.started_before = mark->started_before;
    task->mark_ = std::move(*mark);
  }
  task->machine_.tell(std::move(asked));
  return task;
}

void ContainerTask::give_up_start() { machine_.tell(Container::AbortStart{}); }

void ContainerTask::guard_lease() {
  if (!running()) return;
  if (const auto started = guard_.start(running()->id); !started.ok()) {
    tell_client(cc::TaskRemark{spec_.id, "Driver",
                               "Killed, since nothing would enforce its lease: " + started.error().detail});
    return kill(SIGKILL, {});
  }
  guard_.on_running(*running(), stop_signal());
}

// ---- stopping ------------------------------------------------------------------------------------

void ContainerTask::kill(int signal, core::Duration grace) {
  guard_.on_signaled();
  machine_.tell(Container::KillAsked{signal == SIGKILL ? signal : stop_signal(), grace});
}

// 0: the one that the container was created with.
int ContainerTask::stop_signal() const { return signal_number(spec_.stop.signal).value_or(image_signal_); }

void ContainerTask::stop_with(const StopRules& rules) {
  if (std::exchange(spec_.stop, rules) != rules) publish_stop();
}

// For those that stop the container without an agent.
void ContainerTask::publish_stop() {
  if (!running()) return;
  guard_.on_running(*running(), stop_signal());
  noted_ = running()->id;
  if (const auto noted = note_stop(*running(), stop_signal(), spec_.stop.timeout); !noted.ok())
    LOG(hub_.log, warn, "a shutdown will stop a container with its earlier signal and timeout",
        {"container", noted_}, {"error", noted.error()});
  if (stop_signal() == 0 && !running()->config.stop_signal.empty()) find_image_signal();
}

// The container's stop signal may not be the image's: it may be a kill_signal that an update has removed.
void ContainerTask::find_image_signal() {
  hub_.engine.ask({.target = "/images/" + running()->image + "/json"},
                  lifetime_.guard([this](const core::Result<core::Bytes>& body) {
                    const auto image = body.ok() ? core::from_json<InspectedImage>(*body) : body.error();
                    if (!image.ok()) return;
                    image_signal_ = signal_number(image->config.stop_signal).value_or(SIGTERM);
                    publish_stop();
                  }));
}

// ---- carrying out --------------------------------------------------------------------------------

// The machine waits for one call at a time, so a cancelled call is the one before those that it starts now.
void ContainerTask::carry_out(Container::Output& out) {
  if (!out.calls.cancelled.empty()) cancel_call();
  if (const auto& held = out.uses_image) {
    image_ = hub_.images.hold({held->image, held->image_name, held->fetched});
    hub_.images.adopt(*image_, spec_.alloc->ns);
  }
  if (out.began_to_run && !logs_) follow_logs(*running());
  if (out.began_to_run) publish_stop();
  if (out.began_to_run && kept_ && !spec_.cores.empty()) confine(spec_.cores);
  if (out.ended_unseen && !logs_) follow_logs(*out.ended_unseen);
  const bool ended = machine_.machine().finished() && !out.to_client.empty();
  if (out.began_to_run || ended) release_pins();
  if (ended) image_.reset();
  if (ended && !noted_.empty()) remove_stop_note(noted_);
  // The next allocation may start the container before this object is destroyed.
  if (ended && kept_ && !holder_.empty()) hub_.holders.release(std::exchange(holder_, ""));
  if (ended) kept_.reset();
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { begin(call.id, request); }, call.request);
  const bool lapsed = ended && guard_.finish();
  for (auto& input : out.to_client) {
    if (auto* exited = std::get_if<cc::TaskExited>(&input)) exited->result.interrupted |= lapsed;
    tell_client(std::move(input));
  }
}

// In the next turn of the loop: the client may destroy this object.
void ContainerTask::tell_client(cc::Input input) {
  hub_.loop.defer(lifetime_.guard([tell = tell_, input = std::move(input)] { tell(input); }));
}

void ContainerTask::reply(CallId call, Result<life::Response> response) {
  machine_.tell_soon(Container::Replied{call, std::move(response)});
}

void ContainerTask::cancel_call() {
  if (call_) hub_.engine.cancel(*std::exchange(call_, std::nullopt));
  pull_.reset();
  held_start_.reset();
  call_lifetime_.renew();
}

void ContainerTask::ask(CallId call, Engine::Asked asked,
                        std::function<Result<life::Response>(const core::Bytes&)> decode) {
  call_ = hub_.engine.ask(std::move(asked), [this, call, decode](const Result<core::Bytes>& body) {
    call_.reset();
    if (!body.ok()) return reply(call, body.error());
    reply(call, decode ? decode(*body) : life::Response());
  });
}

void ContainerTask::begin(CallId call, const life::FetchImage&) {
  auto wanted = wanted_image(spec_, options_, hub_.settings);
  if (!wanted.ok()) return reply(call, wanted.error());
  wanted->control_dir = spec_.dirs.control;
  pull_ = hub_.images.get(
      std::move(*wanted),
      [this](const std::string& text) {
        tell_client(cc::TaskRemark{spec_.id, "Driver", text});
      },
      [this, call](const Result<Images::Held>& found) {
        pull_.reset();
        if (!found.ok()) return reply(call, found.error());
        image_ = *found;
        reply(call, life::Response(life::Image{image_->id, image_->name, image_->fetched}));
      });
}

// What cannot be released now is released with the allocation's directory.
void ContainerTask::release_pins() {
  (void)hub_.files.submit([pins = Pins(spec_.dirs.alloc(), spec_.id.task)] { return pins.release(); },
                          [](const core::Status&) {});
}

// The guard comes first: the engine starts the container even if the agent dies meanwhile.
void ContainerTask::begin(CallId call, const life::Start& request) {
  const auto go = [this, call, id = request.id] {
    if (const auto guarded = guard_.start(id); !guarded.ok()) return reply(call, guarded.error());
    ask(call, {.method = Method::post,
               .target = "/containers/" + id + "/start",
               .timeout = std::chrono::minutes(5)});
  };
  const auto launch = [this, call, go](const core::Status& attached) {
    if (!attached.ok()) return reply(call, attached.error());
    held_start_ = spec_.await_launch(go);
    if (!held_start_) go();
  };
  if (!attaches()) return launch(core::ok_status());
  open_logs(request.id, options_.spec.process.terminal, call_lifetime_.guard(launch));
}

void ContainerTask::begin(CallId call, const life::Inspect& request) {
  ask(call, {.target = "/containers/" + request.id + "/json"},
      [this](const core::Bytes& answer) -> Result<life::Response> {
        TRY(auto found, core::from_json<life::Inspection>(answer));
        if (!kept_ && "/" + found.config.labels[kKeptLabel] == found.name)
          return Error{Errc::not_found, "the container has gone to a later allocation"};
        if (const auto& mode = found.host.network_mode;
            kept_ && !holder_.empty() && mode.starts_with("container:"))
          hub_.holders.set_address(holder_, mode.substr(mode.find(':') + 1));
        if (auto& state = found.state; state.exit_code == 128 + SIGKILL && !state.oom_killed) {
          const auto report = last_oom_kill(kernel_log(), found.id);
          state.oom_killed = !report.empty() && report != mark_.oom_kill;
        }
        return life::Response(std::move(found));
      });
}

void ContainerTask::begin(CallId call, const life::Wait& request) {
  // A second wait means that the container has outlasted a restart of the engine.
  if (std::exchange(waited_, true) && attaches() && running() && logs_ && logs_->has_ended())
    follow_logs(*running());
  ask(call, {.method = Method::post,
             .target = "/containers/" + request.id + "/wait?condition=not-running",
             .timeout = {}});
}

void ContainerTask::begin(CallId call, const life::Ping&) {
  ask(call, {.target = "/_ping", .connect_anew = true});
}

void ContainerTask::begin(CallId call, const life::Remove& request) {
  ask(call, {.method = Method::delete_, .target = "/containers/" + request.id + "?force=1&v=1"});
}

void ContainerTask::begin(CallId call, const life::RecordExit& request) {
  reply(call, without_value(keep_end(spec_, request.result)));
}

void ContainerTask::begin(CallId call, const life::ReadExit&) {
  const auto recorded = kept_end(spec_);
  recorded ? reply(call, life::Response(*recorded))
           : reply(call, Error{Errc::not_found, "the container's exit status was not recorded"});
}

bool ContainerTask::keeps_logs() const {
  const auto& limits = spec_.task->log_config;
  return hub_.settings.collect_logs && options_.spec.engine.logging.type != "none" &&
         !(limits && limits->disabled.value_or(false));
}

bool ContainerTask::attaches() const {
  return keeps_logs() && core::container::attaches_to_output(*spec_.alloc->job, hub_.podman);
}

void ContainerTask::follow_logs(const life::Inspection& found) {
  if (!keeps_logs()) return;
  if (!attaches()) return open_logs(found.id, found.config.terminal);
  tell_client(
      cc::TaskRemark{spec_.id, core::logs::kOutputLost,
                     "Output may be missing, because the agent or the container engine has restarted"});
  if (found.state.running) open_logs(found.id, found.config.terminal, [](const core::Status&) {});
}

void ContainerTask::open_logs(const std::string& id, bool terminal,
                              std::function<void(const core::Status&)> on_attached) {
  const auto limits = spec_.task->log_config.value_or(core::model::LogConfig{});
  logs_.emplace(
      hub_.loop, hub_.engine, hub_.files,
      LogStream::Options{
          .container = id,
          .directory = spec_.dirs.place(spec_.dirs.logs),
          .task = spec_.task->name,
          .limits = {static_cast<std::uint64_t>(std::max<std::int64_t>(limits.max_file_size_mb, 1)) << 20,
                     static_cast<std::uint32_t>(std::max<std::int64_t>(limits.max_files, 1))},
          .terminal = terminal,
          .goes_on = attached_,
          .control_dir = spec_.dirs.control,
          .on_attached = std::move(on_attached),
          .after = mark_.time},
      hub_.log);
}

void ContainerTask::begin(CallId call, const life::DrainLogs&) {
  if (!logs_) return reply(call, life::Response());
  (void)logs_->take_progress();
  drain_timeout_.emplace(hub_.loop, [this, call] {
    if (logs_->take_progress()) return drain_timeout_->arm(hub_.loop.now() + kLogDrainTimeout);
    logs_.reset();
    reply(call, life::Response());
  });
  drain_timeout_->arm(hub_.loop.now() + kLogDrainTimeout);
  logs_->finish([this] { drain_timeout_->arm(hub_.loop.now()); });
}

// ---- the running container -----------------------------------------------------------------------

void ContainerTask::send_signal(const std::string& id, const std::string& name) {
  hub_.engine.ask(
      {.method = Method::post,
       .target = "/containers/" + id + "/kill?signal=" + net::http::percent_encode(name)},
      [log = hub_.log, id](const Result<core::Bytes>& answer) {
        if (!answer.ok() && is_worth_logging(answer.error()))
          LOG(log, warn, "cannot signal a container", {"container", id}, {"error", answer.error()});
      });
}

// If the task sets cpuset_cpus, that value is kept.
void ContainerTask::confine(const std::string& cores) {
  if (!running() || !options_.cpuset.empty()) return;
  core::json::Writer w;
  w.begin_object();
  w.key("CpusetCpus");
  w.string(cores);
  w.end_object();
  hub_.engine.ask(
      {.method = Method::post, .target = "/containers/" + running()->id + "/update", .body = w.take()},
      [log = hub_.log, id = running()->id](const Result<core::Bytes>& answer) {
        if (!answer.ok() && is_worth_logging(answer.error()))
          LOG(log, warn, "cannot move a container to other cores", {"container", id},
              {"error", answer.error()});
      });
}

core::Status ContainerTask::signal(int signal) {
  if (!running()) return Error{Errc::not_found, "task is not running"};
  send_signal(running()->id, std::to_string(signal));
  return core::ok_status();
}

// Addresses in the engine's default bridge work only on this host, so services do not advertise them.
std::optional<TaskAddress> ContainerTask::address() const {
  if (!running()) return std::nullopt;
  if (options_.spec.network.kind == Network::Kind::host)
    return TaskAddress{.ip = spec_.env.replace("${attr.unique.network.ip-address}")};
  for (const auto& [name, network] : running()->network.networks) {
    const auto& ip = options_.advertise_ipv6 ? network.ipv6 : network.ip;
    if (ip.empty()) continue;
    TaskAddress out{
        .ip = ip,
        .advertised = options_.advertise_ipv6 || (name != "bridge" && name != "podman" && name != "nat")};
    out.ports = ports_inside(spec_, options_);
    return out;
  }
  return std::nullopt;
}

core::Result<std::unique_ptr<CommandRun>> ContainerTask::run_inside(const InsideCommand& command,
                                                                    std::function<void(CommandEnd)> done) {
  return SessionRun::start(hub_.loop, command, std::move(done), [&](SessionOutlets outlets) {
    return open_inside(command, false, std::move(outlets));
  });
}

core::oci::Healthcheck ContainerTask::healthcheck() const {
  return running() ? running()->config.healthcheck : core::oci::Healthcheck();
}

core::Result<std::unique_ptr<CommandSession>> ContainerTask::open_inside(const InsideCommand& command,
                                                                         bool terminal,
                                                                         SessionOutlets outlets) {
  if (!running()) return Error{Errc::not_found, "the task is not running"};
  const auto& config = running()->config;
  TRY(const auto words, command.from_image ? command_of(config.healthcheck, config.shell) : command.words);
  return std::unique_ptr<CommandSession>(std::make_unique<ContainerSession>(
      hub_.loop, hub_.engine,
      ContainerSession::Options{running()->id, words, terminal, command.changes, running()->image},
      std::move(outlets)));
}

std::string ContainerTask::control_group() const {
  return running() ? cgroup_of(running()->id, running()->state.pid) : std::string();
}

ReadUse ContainerTask::use() const {
  return running() ? use_reader(hub_.engine, running()->id, running()->state.pid) : nullptr;
}

}  // namespace agent::client::docker
