// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/container_task.h"

#include <signal.h>

#include <algorithm>
#include <utility>

#include "agent/client/drivers/docker/container.h"
#include "agent/client/drivers/docker/container_end.h"
#include "agent/client/drivers/docker/container_session.h"
#include "agent/client/drivers/docker/engine_trouble.h"
#include "agent/client/drivers/docker/policy.h"
#include "agent/client/drivers/docker/use.h"
#include "agent/client/drivers/session_run.h"
#include "agent/client/posix.h"
#include "agent/client/templates/place.h"

namespace agent::client::docker {
namespace {

namespace cc = core::client;
using core::Errc;
using core::Error;
using core::Result;
using net::http::Method;

constexpr core::Duration kLookAgain = std::chrono::seconds(1);   // retry interval when no engine answers
constexpr core::Duration kLastWords = std::chrono::seconds(10);  // for remaining output
constexpr core::Duration kPatience =
    std::chrono::minutes(2);  // for an engine that is away when a task starts
constexpr core::Duration kSecondThought = std::chrono::seconds(2);
constexpr int kNamesTakenMax = 5;

struct ContainerHandle {
  std::string container, image, image_name, boot;
  bool fetched = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ContainerID", &ContainerHandle::container);
    visit("ImageID", &ContainerHandle::image);
    visit("Image", &ContainerHandle::image_name);
    visit("ImageFetched", &ContainerHandle::fetched);
    visit("Boot", &ContainerHandle::boot);
  }
};

struct Created {
  std::string id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Id", &Created::id);
  }
};

// Errors that only say that the container has ended are not logged.
bool worth_telling(const Error& error) {
  return error.code != Errc::not_found && error.code != Errc::conflict && error.code != Errc::invalid;
}

}  // namespace

ContainerTask::ContainerTask(Hub& hub, TaskSpec spec, Tell tell)
    : hub_(hub), spec_(std::move(spec)), tell_(std::move(tell)), id_(container_name(spec_.id)) {
  hub_.known.insert(container_name(spec_.id));
  if (spec_.network.name_space.empty() || hub_.podman) return;
  hub_.known.insert(Holders::name_of(spec_.id.alloc));
  hub_.holders.use(spec_.id.alloc);
}

ContainerTask::~ContainerTask() {
  if (const auto holder = hub_.known.find(Holders::name_of(spec_.id.alloc)); holder != hub_.known.end()) {
    hub_.known.erase(holder);
    hub_.holders.release(spec_.id.alloc);
  }
  hub_.known.erase(hub_.known.find(container_name(spec_.id)));  // its next start may have added it again
  if (call_) hub_.engine.cancel(*call_);
  if (ticket_) hub_.images.give_up(*ticket_);
}

void ContainerTask::ask(Engine::Asked asked, Engine::Answered answered) {
  call_ = hub_.engine.ask(std::move(asked), [this, answered = std::move(answered)](const Answer& answer) {
    call_.reset();
    const auto next = answered;  // a copy: the call may destroy this object
    next(answer);
  });
}

void ContainerTask::after(core::Duration delay, std::function<void()> fn) {
  timer_.emplace(hub_.loop, std::move(fn));
  timer_->arm(hub_.loop.now() + delay);
}

// Must be the last call of its caller: `tell` may destroy this object.
void ContainerTask::say(cc::Input input) {
  const auto tell = tell_;
  tell(std::move(input));
}

// ---- start ---------------------------------------------------------------------------------------

std::unique_ptr<RunningTask> ContainerTask::start(Hub& hub, TaskSpec spec, Options options, Tell tell) {
  std::unique_ptr<ContainerTask> task(new ContainerTask(hub, std::move(spec), std::move(tell)));
  task->options_ = std::move(options);
  task->starting_ = true;
  task->after({}, [self = task.get()] { self->fetch_image(); });
  return task;
}

void ContainerTask::fetch_image() {
  const auto name = parse_image_name(options_.image);
  if (!name.ok()) return fail(name.error());
  std::shared_ptr<paths::Descriptor> archive;
  if (!options_.load.empty()) {
    auto opened = open_archive(options_.load, spec_.dirs);
    if (!opened.ok()) return fail(core::within("Failed to load " + name->text(), opened.error()));
    archive = std::make_shared<paths::Descriptor>(std::move(*opened));
  }
  ticket_ = hub_.images.get(
      {.name = *name,
       .archive = std::move(archive),
       .force_pull = options_.force_pull,
       .timeout = options_.image_pull_timeout > core::Duration::zero() ? options_.image_pull_timeout
                                                                       : hub_.settings.image_pull_timeout,
       .login = options_.auth,
       .may_lack_login = options_.auth_soft_fail},
      [this](const std::string& text) {
        say(cc::TaskRemark{spec_.id, "Driver", text});
      },
      [this](const Result<Images::Found>& found) {
        ticket_.reset();
        if (!found.ok()) return on_no_image(found.error());
        image_ = *found;
        join_group();
      });
}

// While the engine is being restarted, the start waits instead of failing, so that it does not use up the
// task's restarts.
void ContainerTask::on_no_image(const Error& error) {
  const auto now = hub_.loop.now();
  if (error.code != Errc::unavailable || (patience_ends_ && now >= *patience_ends_)) return fail(error);
  after(kLookAgain, [this] { fetch_image(); });
  if (patience_ends_) return;
  patience_ends_ = now + kPatience;
  say(cc::TaskRemark{spec_.id, "Driver", "Waiting for the container engine, which does not answer"});
}

// The group's hosts file is shared, so a task with extra hosts gets a copy.
core::Status ContainerTask::add_hosts() {
  auto& file = spec_.network.hosts_file;
  if (options_.extra_hosts.empty() || file.empty()) return core::ok_status();
  TRY(auto text, read_from({file, ""}));
  for (const auto& host : options_.extra_hosts) {
    const auto colon = host.find(':');
    if (colon == std::string::npos)
      return core::invalid("extra_hosts must say \"name:address\", not " + core::quoted(host));
    text += host.substr(colon + 1) + " " + host.substr(0, colon) + "\n";
  }
  TRY(posix::make_directories(spec_.dirs.control, 0700));
  // The container's user must be able to read it.
  TRY(write_to({spec_.dirs.control, "hosts"}, text, {.mode = 0644, .uid = {}, .gid = {}}));
  file = spec_.dirs.control + "/hosts";
  return core::ok_status();
}

void ContainerTask::join_group() {
  if (!is_in_group_network(spec_, options_)) return create();
  if (const auto added = add_hosts(); !added.ok()) return fail(added.error());
  if (!options_.hostname.empty() || !options_.dns_servers.empty() || !options_.dns_search.empty() ||
      !options_.dns_options.empty())
    say(cc::TaskRemark{
        spec_.id, "Driver",
        "hostname and dns_* have no effect in a group's network: its network block says them"});
  if (hub_.podman) {
    joins_ = "ns:" + spec_.network.name_space;
    return create();
  }
  joins_ = "container:" + Holders::name_of(spec_.id.alloc);
  const auto held = [this](const core::Status& status) { status.ok() ? create() : fail(status.error()); };
  hub_.holders.hold({.alloc = spec_.id.alloc,
                     .name_space = spec_.network.name_space,
                     .hostname = spec_.network.hostname,
                     .node_id = spec_.env.replace("${node.unique.id}")},
                    lifetime_.guard(held));
}

void ContainerTask::create() {
  Pins pins(spec_.dirs.alloc(), spec_.id.task);
  auto body = create_body({.spec = spec_,
                           .options = options_,
                           .settings = hub_.settings,
                           .image = image_.name,
                           .joins = joins_,
                           .podman = hub_.podman,
                           .pins = pins});
  if (!body.ok()) return fail(body.error());
  const auto pinned = [this, body = std::move(*body)](const core::Status& mounted) {
    mounted.ok() ? send_creation(body) : fail(mounted.error());
  };
  const auto submitted = hub_.files.submit([pins] { return pins.mount(); }, lifetime_.guard(pinned));
  if (!submitted.ok()) fail(submitted.error());
}

// What cannot be released now is released with the allocation's directory.
void ContainerTask::release_pins() {
  (void)hub_.files.submit([pins = Pins(spec_.dirs.alloc(), spec_.id.task)] { return pins.release(); },
                          [](const core::Status&) {});
}

void ContainerTask::send_creation(std::string body) {
  ask({.method = Method::post,
       .target = "/containers/create?name=" + container_name(spec_.id),
       .body = std::move(body)},
      [this](const Answer& answer) {
        if (!answer.ok() && answer.error().code == Errc::conflict) return on_name_taken();
        if (!answer.ok())
          return fail(answer.error().code == Errc::not_found ? Error{Errc::unavailable, answer.error().detail}
                                                             : answer.error());
        const auto created = core::from_json<Created>(*answer);
        if (!created.ok()) return fail(created.error());
        id_ = created->id;
        hub_.images.use(id_, image_);
        begin();
      });
}

// Usually by a container of an earlier start, left by an agent that crashed or a removal that failed.
void ContainerTask::on_name_taken() {
  if (++names_taken_ > kNamesTakenMax)
    return fail({Errc::rejected, "a container named " + container_name(spec_.id) + " cannot be removed"});
  id_ = container_name(spec_.id);
  remove([this] { after(std::chrono::milliseconds(50) * names_taken_, [this] { create(); }); });
}

void ContainerTask::begin() {
  ask({.method = Method::post, .target = "/containers/" + id_ + "/start", .timeout = std::chrono::minutes(5)},
      [this](const Answer& answer) {
        if (answer.ok() || is_lost(answer.error())) return look();
        const auto error = start_error(answer.error());
        remove([this, error] {
          hub_.images.release(id_);
          fail(error);
        });
      });
}

void ContainerTask::fail(const Error& error) {
  release_pins();
  over_ = true;
  say(cc::TaskStartFailed{spec_.id, spec_.run, error, error.code == Errc::invalid, may_help_again(error)});
}

// ---- attach --------------------------------------------------------------------------------------

std::unique_ptr<RunningTask> ContainerTask::attach(Hub& hub, TaskSpec spec, Options options,
                                                   const core::json::Raw& handle, Tell tell) {
  std::unique_ptr<ContainerTask> task(new ContainerTask(hub, std::move(spec), std::move(tell)));
  task->options_ = std::move(options);
  const auto known = core::from_json<ContainerHandle>(handle.given() ? handle.text : "{}");
  if (known.ok() && !known->container.empty()) {
    task->was_started_ = true;
    task->id_ = known->container;
    task->image_ = {known->image, known->image_name, known->fetched};
    task->engine_left_ = !known->boot.empty() && known->boot != posix::boot_id();  // the machine was rebooted
    hub.images.use(task->id_, task->image_);
  }
  task->after({}, [self = task.get()] { self->look(); });
  return task;
}

// ---- while it is there ---------------------------------------------------------------------------

void ContainerTask::look() {
  ask({.target = "/containers/" + id_ + "/json"}, [this](const Answer& answer) { on_looked(answer); });
}

bool ContainerTask::is_ours(const Inspection& found) const {
  const auto run = found.config.labels.find(kRunLabel);
  return was_started_ || starting_ || running_ ||
         (run != found.config.labels.end() && run->second == std::to_string(spec_.run));
}

void ContainerTask::on_looked(const Answer& answer) {
  if (!answer.ok() && answer.error().code == Errc::not_found) return on_gone();
  const auto found = answer.ok() ? core::from_json<Inspection>(*answer) : Result<Inspection>(answer.error());
  if (!found.ok()) {
    engine_left_ = true;
    return after(kLookAgain, [this] { look(); });
  }
  id_ = found->id;
  if (!starting_ && !running_ && (!is_ours(*found) || found->state.never_began())) {
    over_ = true;
    return remove([this] { say(cc::TaskNeverStarted{spec_.id, spec_.run}); });
  }
  if (starting_ && found->state.never_began()) return begin();  // the request to start was lost
  if (found->state.running) return on_running(*found);
  if (!running_ && starting_) {  // it has ended before we could see it run
    on_running(*found);
    return;
  }
  if (engine_left_ || force_at_ || found->state.exit_code == 0) return on_exited(*found);
  const auto& state = found->state;
  const bool killed =
      !state.oom_killed && (state.exit_code == 128 + SIGKILL || state.exit_code == 128 + SIGTERM);
  after(killed ? kSecondThought : core::Duration(), [this, ended = *found] { doubt(ended); });
}

// An engine that is being shut down stops its containers, but still answers until they have ended. So check
// that the engine is still there before the exit is counted as the task's own.
void ContainerTask::doubt(const Inspection& ended) {
  ask({.target = "/_ping", .connect_anew = true}, [this, ended](const Answer& engine) {
    if (engine.ok()) return on_exited(ended);
    engine_left_ = true;
    after(kLookAgain, [this] { look(); });
  });
}

void ContainerTask::on_exited(const Inspection& found) {
  auto result = result_of(found.state);
  result.interrupted = engine_left_ && !force_at_ && result.exit_code != 0;
  end(std::move(result));
}

void ContainerTask::on_running(const Inspection& found) {
  const bool first = !std::exchange(running_, true);
  if (first) release_pins();
  engine_left_ = false;
  pid_ = found.state.pid;
  stop_signal_ = found.config.stop_signal;
  networks_ = found.network.networks;
  const auto limits = spec_.task->log_config.value_or(core::model::LogConfig{});
  if (first && hub_.settings.collect_logs && !options_.logging.given() && !limits.disabled.value_or(false)) {
    logs_.emplace(
        hub_.loop, hub_.engine, hub_.files,
        LogStream::Options{
            .container = id_,
            .directory = spec_.dirs.place(spec_.dirs.logs),
            .task = spec_.task->name,
            .limits = {static_cast<std::uint64_t>(std::max<std::int64_t>(limits.max_file_size_mb, 1)) << 20,
                       static_cast<std::uint32_t>(std::max<std::int64_t>(limits.max_files, 1))},
            .terminal = found.config.terminal,
            .goes_on = !starting_},
        hub_.log);
  }
  wait();
  if (first && kill_wanted_) kill(kill_wanted_->first, kill_wanted_->second);
  if (!first) return;
  const auto handle = core::json::Raw{
      core::to_json(ContainerHandle{id_, image_.id, image_.name, posix::boot_id(), image_.fetched})};
  if (starting_) return say(cc::TaskStarted{spec_.id, spec_.run, handle});
  say(cc::TaskAttached{spec_.id, spec_.run, handle});
}

void ContainerTask::wait() {
  ask({.method = Method::post, .target = "/containers/" + id_ + "/wait?condition=not-running", .timeout = {}},
      [this](const Answer& answer) {
        if (answer.ok()) return look();
        engine_left_ = engine_left_ || is_lost(answer.error());
        after(answer.error().code == Errc::not_found ? core::Duration() : kLookAgain, [this] { look(); });
      });
}

void ContainerTask::on_gone() {
  if (running_)
    return end({.exit_code = 128 + SIGKILL,
                .signal = SIGKILL,
                .oom_killed = false,
                .error = "somebody removed the container",
                .interrupted = !force_at_});
  if (starting_) return fail({Errc::unavailable, "the container vanished before it began"});
  if (auto result = kept_end(spec_)) return end(std::move(*result));
  over_ = true;
  if (!was_started_) return say(cc::TaskNeverStarted{spec_.id, spec_.run});
  hub_.images.release(id_);
  say(cc::TaskLost{spec_.id, spec_.run, Error{Errc::not_found, "its container is gone"}});
}

// ---- the end -------------------------------------------------------------------------------------

// Reports the end after the output is written and the container's name and ports are free again.
void ContainerTask::end(cc::ExitResult result) {
  over_ = true;
  kill_timer_.reset();
  if (const auto kept = keep_end(spec_, result); !kept.ok())
    LOG(hub_.log, warn, "cannot record how a container ended", {"container", id_}, {"error", kept.error()});
  const auto leave = [this, result = std::move(result)] {
    logs_.reset();
    last_words_.reset();
    timer_.reset();
    const auto tell = [this, result] {
      hub_.images.release(id_);
      say(cc::TaskExited{spec_.id, spec_.run, result});
    };
    if (hub_.settings.remove_containers)
      remove(tell);
    else
      tell();
  };
  if (!logs_) return leave();
  last_words_.emplace(hub_.loop, leave);
  last_words_->arm(hub_.loop.now() + kLastWords);
  logs_->finish([this, leave] { after({}, leave); });
}

void ContainerTask::remove(std::function<void()> then) {
  ask({.method = Method::delete_, .target = "/containers/" + id_ + "?force=1&v=1"},
      [this, then = std::move(then)](const Answer& answer) {
        if (!answer.ok() && answer.error().code != Errc::not_found)
          LOG(hub_.log, warn, "cannot remove a container", {"container", id_}, {"error", answer.error()});
        then();
      });
}

void ContainerTask::send_signal(const std::string& name) {
  hub_.engine.ask(
      {.method = Method::post, .target = "/containers/" + id_ + "/kill?signal=" + name},
      [log = hub_.log, id = id_](const Answer& answer) {
        if (!answer.ok() && worth_telling(answer.error()))
          LOG(log, warn, "cannot signal a container", {"container", id}, {"error", answer.error()});
      });
}

// If the task sets cpuset_cpus, that value is kept.
void ContainerTask::confine(const std::string& cores) {
  if (!running_ || over_ || !options_.cpuset.empty()) return;
  core::json::Writer w;
  w.begin_object();
  w.key("CpusetCpus");
  w.string(cores);
  w.end_object();
  hub_.engine.ask({.method = Method::post, .target = "/containers/" + id_ + "/update", .body = w.take()},
                  [log = hub_.log, id = id_](const Answer& answer) {
                    if (!answer.ok() && worth_telling(answer.error()))
                      LOG(log, warn, "cannot move a container to other cores", {"container", id},
                          {"error", answer.error()});
                  });
}

// If the task has no kill_signal, the stop signal of its image is used.
void ContainerTask::kill(int signal, core::Duration grace) {
  if (over_) return;
  if (!running_) {
    kill_wanted_ = {signal, grace};
    return;
  }
  const auto now = hub_.loop.now();
  force_at_ = now + grace;
  const auto own = stop_signal_.empty() ? std::string("SIGTERM") : stop_signal_;
  send_signal(spec_.task->kill_signal.empty() ? own : std::to_string(signal));
  kill_timer_.emplace(hub_.loop, [this] {
    send_signal("SIGKILL");
    kill_timer_->arm(hub_.loop.now() + std::chrono::seconds(5));  // again: the engine may have been away
  });
  kill_timer_->arm(*force_at_);
}

void ContainerTask::give_up_start() {
  if (!starting_ || running_ || over_) return;
  if (call_) hub_.engine.cancel(*std::exchange(call_, std::nullopt));
  if (ticket_) hub_.images.give_up(*std::exchange(ticket_, std::nullopt));
  lifetime_.renew();
  over_ = true;
  id_ = container_name(spec_.id);  // it may have been created meanwhile
  after({}, [this] {
    remove([this] {
      release_pins();
      say(cc::TaskStartFailed{spec_.id, spec_.run, Error{Errc::unavailable, "its start was given up"}, false,
                              false});
    });
  });
}

core::Status ContainerTask::signal(int signal) {
  if (over_ || !running_) return Error{Errc::not_found, "task is not running"};
  send_signal(std::to_string(signal));
  return core::ok_status();
}

// Addresses in the engine's default bridge work only on this host, so services do not advertise them.
std::optional<TaskAddress> ContainerTask::address() const {
  if (over_ || !running_) return std::nullopt;
  if (options_.network_mode == "host")
    return TaskAddress{.ip = spec_.env.replace("${attr.unique.network.ip-address}")};
  for (const auto& [name, network] : networks_) {
    const auto& ip = options_.advertise_ipv6 ? network.ipv6 : network.ip;
    if (ip.empty()) continue;
    TaskAddress out{
        .ip = ip,
        .advertised = options_.advertise_ipv6 || (name != "bridge" && name != "podman" && name != "nat")};
    if (const auto ports = published_ports(spec_, options_); ports.ok())
      for (const auto& port : *ports) out.ports[port.label] = static_cast<std::uint16_t>(port.inside);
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

core::Result<std::unique_ptr<CommandSession>> ContainerTask::open_inside(const InsideCommand& command,
                                                                         bool terminal,
                                                                         SessionOutlets outlets) {
  if (over_ || !running_) return Error{Errc::not_found, "the task does not run"};
  return std::unique_ptr<CommandSession>(std::make_unique<ContainerSession>(
      hub_.loop, hub_.engine, ContainerSession::Options{id_, command.words, terminal}, std::move(outlets)));
}

ReadUse ContainerTask::use() const {
  return over_ || !running_ ? nullptr : use_reader(hub_.engine, id_, pid_);
}

}  // namespace agent::client::docker
