// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/oci_task.h"

#include <unistd.h>

#include <array>
#include <csignal>
#include <utility>

#include "agent/client/drivers/inside_session.h"
#include "agent/client/drivers/processes.h"
#include "agent/client/drivers/session_run.h"
#include "agent/client/drivers/signals.h"
#include "agent/client/executor/inside.h"

namespace agent::client::oci {
namespace {

std::string node_hostname() {
  std::array<char, 256> name{};
  (void)::gethostname(name.data(), name.size() - 1);
  return name.data();
}

}  // namespace

OciTask::OciTask(Hub& hub, const config::DockerSettings& settings, TaskSpec spec, docker::Options options,
                 Tell tell)
    : hub_(hub),
      settings_(settings),
      spec_(std::move(spec)),
      options_(std::move(options)),
      tell_(std::move(tell)),
      id_(Containers::id_of(spec_.id)),
      machine_(
          hub.loop(), [this](Run::Output& out) { carry_out(out); }, spec_.id, spec_.run) {
  hub_.claim(id_);
}

OciTask::~OciTask() { hub_.give_up(id_); }

void OciTask::start() {
  const auto& runtime = *hub_.runtime();
  if (spec_.run <= 1) {
    remark("Runs without a container engine, with " + runtime.name + " " + runtime.version);
    for (const auto& text : options_.remarks) remark(text);
  }
  kept_ = hub_.kept().take(spec_, "");
  machine_.tell(Run::StartAsked{});
}

void OciTask::attach(const core::json::Raw& handle) {
  handle_ = handle;
  kept_ = hub_.kept().resume(spec_, "");
  record_ = hub_.containers().record(id_);
  if (record_) hub_.images().adopt(record_->image, spec_.alloc->ns);
  machine_.tell(Run::AttachAsked{});
}

void OciTask::kill(int signal, core::Duration grace) { machine_.tell(Run::KillAsked{signal, grace}); }

void OciTask::stop_with(const StopRules& rules) {
  spec_.stop = rules;
  if (supervised_) supervised_->stop_with(stop_rules());
}

void OciTask::give_up_start() { machine_.tell(Run::AbortStart{}); }

// ---- carrying out

void OciTask::carry_out(Run::Output& out) {
  if (!out.calls.cancelled.empty()) step_.reset();
  for (const auto& call : out.calls.started) {
    if (call.request == Run::Request::fetch_image) fetch_image(call.id);
    if (call.request == Run::Request::prepare) prepare(call.id);
    if (call.request == Run::Request::release) release(call.id);
  }
  if (out.launch) launch();
  if (out.attach)
    supervised_ = Supervised::attach(hub_.loop(), spec_.id, spec_.run, spec_.dirs.control,
                                     cgroup_name(spec_.id), handle_, to_machine());
  if (out.kill)
    supervised_->kill(out.kill->signal == SIGKILL ? SIGKILL : ending_of(stop_rules()).kill_signal,
                      out.kill->grace);
  if (out.began_to_run) release_pins();
  for (auto& input : out.to_client) tell_client(std::move(input));
}

StopRules OciTask::stop_rules() const {
  if (!spec_.stop.signal.empty()) return spec_.stop;
  const bool of_image = record_ && signal_number(record_->image.config.stop_signal);
  return {of_image ? record_->image.config.stop_signal : "SIGTERM", spec_.stop.timeout};
}

Tell OciTask::to_machine() {
  return [this](core::client::Input report) { machine_.tell(Run::SupervisorEvent{std::move(report)}); };
}

// Delivers the input in the next turn of the loop: the client may destroy this object.
void OciTask::tell_client(core::client::Input input) {
  hub_.loop().defer(lifetime_.guard([tell = tell_, input = std::move(input)] { tell(input); }));
}

void OciTask::remark(const std::string& text) {
  tell_client(core::client::TaskRemark{spec_.id, "Driver", text});
}

void OciTask::fetch_image(core::CallId call) {
  auto wanted = docker::wanted_image(spec_, options_, settings_);
  if (!wanted.ok()) return machine_.tell_soon(Run::Replied{call, wanted.error()});
  step_ = hub_.images().get(
      std::move(*wanted), [this](const std::string& text) { remark(text); },
      [this, call](const core::Result<images::ImageStore::Held>& image) {
        step_.reset();
        if (!image.ok()) return machine_.tell(Run::Replied{call, image.error()});
        image_ = *image;
        machine_.tell(Run::Replied{call, core::ok_status()});
      });
}

core::Result<Preparation> OciTask::preparation() {
  using Kind = core::container::Network::Kind;
  Preparation out{id_,
                  {*image_, hub_.runtime()->program, spec_.dirs.control},
                  {},
                  *hub_.runtime(),
                  cgroup_name(spec_.id),
                  Pins(spec_.dirs.alloc(), spec_.id.task),
                  {},
                  {},
                  {}};
  if (kept_) out.kept = kept_->directory;
  for (const auto& digest : image_->layers) out.layers.push_back(hub_.images().files().layer(digest));
  TRY(out.spec, docker::container_spec(spec_, options_, settings_, out.pins));
  auto& network = out.spec.network;
  if (network.kind == Kind::other)
    return core::Error{core::Errc::unsupported,
                       "network_mode " + core::quoted(network.mode) + " needs a container engine"};
  if (network.kind == Kind::group) {
    out.ip = spec_.network.ip;
    out.gateway = spec_.network.gateway;
  }
  if (network.hostname.empty())
    network.hostname = network.kind == Kind::host || out.spec.rights.uts_mode == "host" ? node_hostname()
                                                                                        : id_.substr(0, 12);
  return out;
}

void OciTask::prepare(core::CallId call) {
  auto wanted = preparation();
  const auto prepared = [this, call](core::Result<Prepared> container) {
    if (!container.ok()) return machine_.tell_soon(Run::Replied{call, container.error()});
    for (const auto& text : container->remarks) remark(text);
    prepared_ = std::move(container->launch);
    const auto attached = [this, call](const core::Status& rules) {
      if (!rules.ok()) return machine_.tell_soon(Run::Replied{call, rules});
      const auto go = [this, call] { machine_.tell(Run::Replied{call, core::ok_status()}); };
      step_ = spec_.await_launch(go);
      if (!step_) go();
    };
    if (!container->endpoint) return attached(core::ok_status());
    hub_.containers().firewall()->attach(container->endpoint, lifetime_.guard(attached));
  };
  if (!wanted.ok()) return prepared(wanted.error());
  const auto submitted = hub_.worker(id_).submit(
      [&containers = hub_.containers(), wanted = std::move(*wanted)]() mutable {
        return containers.prepare(std::move(wanted));
      },
      lifetime_.guard(prepared));
  if (!submitted.ok()) prepared(submitted.error());
}

void OciTask::launch() {
  auto order = supervision_of(spec_);
  order.cgroup = cgroup_name(spec_.id);
  order.container = std::exchange(prepared_, std::nullopt);
  if (!settings_.collect_logs || options_.spec.engine.logging.type == "none") order.log_files_max = 0;
  record_ = hub_.containers().record(id_);
  order.end_with(ending_of(stop_rules()));
  supervised_ = Supervised::start(hub_.loop(), hub_.launcher(), spec_.id, std::move(order), to_machine());
}

// Pins that cannot be released now are released with the allocation's directory.
void OciTask::release_pins() {
  (void)hub_.worker(id_).submit([pins = Pins(spec_.dirs.alloc(), spec_.id.task)] { return pins.release(); },
                                {});
}

// The image counts as unused from now on.
void OciTask::release(core::CallId call) {
  release_pins();
  if (record_) hub_.images().files().touch(record_->image.name);
  hub_.release(id_, lifetime_.guard([this, call] {
    image_.reset();
    kept_.reset();
    machine_.tell(Run::Replied{call, core::ok_status()});
  }));
}

// ---- the running container

core::Status OciTask::signal(int signal) {
  return running() ? supervised_->signal(signal) : core::Error{core::Errc::not_found, "task is not running"};
}

void OciTask::confine(const std::string& cores) {
  if (running() && options_.cpuset.empty()) supervised_->confine(cores);
}

std::string OciTask::control_group() const {
  return running() ? supervised_->control_group() : std::string();
}

ReadUse OciTask::use() const { return running() ? supervised_->use() : nullptr; }

// Addresses on the bridge work only on this node, so services do not advertise them.
std::optional<TaskAddress> OciTask::address() const {
  if (!running() || !record_) return std::nullopt;
  if (options_.spec.network.kind == core::container::Network::Kind::host)
    return TaskAddress{.ip = spec_.env.replace("${attr.unique.network.ip-address}")};
  if (record_->ip.empty()) return std::nullopt;
  TaskAddress out{.ip = record_->ip};
  out.ports = docker::ports_inside(spec_, options_);
  return out;
}

core::Result<std::unique_ptr<CommandRun>> OciTask::run_inside(const InsideCommand& command,
                                                              std::function<void(CommandEnd)> done) {
  return SessionRun::start(hub_.loop(), command, std::move(done), [&](SessionOutlets outlets) {
    return open_inside(command, false, std::move(outlets));
  });
}

core::oci::Healthcheck OciTask::healthcheck() const {
  return record_ ? record_->image.config.healthcheck : core::oci::Healthcheck();
}

core::Result<std::unique_ptr<CommandSession>> OciTask::open_inside(const InsideCommand& command,
                                                                   bool terminal, SessionOutlets outlets) {
  if (!running() || !record_) return core::Error{core::Errc::not_found, "the task is not running"};
  InsideCommand exec{hub_.containers().command(record_->runtime), {}};
  exec.words.push_back(hub_.containers().bundle(id_));
  const auto& config = record_->image.config;
  exec.words.push_back(core::to_json(command.changes));
  TRY(auto words, command.from_image ? command_of(config.healthcheck, config.shell) : command.words);
  if (command.changes.entrypoint)
    words = core::container::with_entrypoint(config.entrypoint, config.cmd, words);
  exec.words.insert(exec.words.end(), words.begin(), words.end());
  return InsideSession::start(hub_.loop(), {kOnNode, "", std::nullopt}, exec, terminal, std::move(outlets));
}

}  // namespace agent::client::oci
