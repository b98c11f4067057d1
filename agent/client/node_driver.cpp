// SPDX-License-Identifier: MPL-2.0
#include "agent/client/node_driver.h"

#include <algorithm>
#include <utility>

#include "agent/client/alloc_dir/task_result.h"
#include "agent/client/alloc_dir/volumes.h"
#include "agent/client/attachments/attached.h"
#include "agent/client/drivers/signals.h"
#include "agent/client/executor/lease/lease_socket.h"
#include "agent/client/fingerprint/fingerprint.h"
#include "agent/client/networks/port_session.h"
#include "agent/client/users.h"
#include "core/client/disks/local_data.h"
#include "core/client/env/host_env.h"

extern char** environ;

namespace agent::client {
namespace {

namespace cc = core::client;

// Enough for one job per allocation that is added or removed, plus one save.
constexpr std::size_t kDiskJobsMax = 65536;

bool ends_task(const cc::Input& input) {
  return std::holds_alternative<cc::TaskExited>(input) ||
         std::holds_alternative<cc::TaskStartFailed>(input) || std::holds_alternative<cc::TaskLost>(input) ||
         std::holds_alternative<cc::TaskNeverStarted>(input);
}

}  // namespace

NodeDriver::NodeDriver(net::uv::Loop& loop, Options options, store::client_state::ClientDb db,
                       cc::Restored restored, std::vector<std::unique_ptr<Driver>> drivers, ServerLink& link,
                       core::Logger logger)
    : loop_(loop),
      options_(std::move(options)),
      log_(logger.named("client")),
      db_(std::make_shared<store::client_state::ClientDb>(std::move(db))),
      host_env_(cc::host_env(environ, options_.env_denied)),
      link_(link),
      client_(options_.client, std::move(restored), core::Rng(options_.seed), log_, now()),
      gate_([this](const cc::TaskId& task) { return client_.may_launch(task, now()); }),
      timer_(loop, [this] { tell(cc::Woke{}); }),
      disk_(loop, {.name = "client-disk", .queue_max = kDiskJobsMax}),
      saves_(loop, disk_, db_, DiskReserve(options_.state_dir), log_, save_outlets()),
      removals_(loop, {.name = "client-remove", .queue_max = kDiskJobsMax, .threads = 2}),
      log_keeper_(loop, {.name = "kept-logs", .queue_max = kDiskJobsMax}),
      networks_(loop, options_.networks, log_),
      cores_(options_.cores),
      setup_(
          loop, [this](AllocSetup::Output& out) { carry_out(out); }, log_),
      prefetcher_(loop, prefetch_parts()) {
  for (auto& driver : drivers) {
    const std::string name(driver->name());
    drivers_.emplace(name, std::move(driver));
  }
  options_.steps[cc::StartStep::permission] = std::bind_front(&NetworkManager::before_launch, &networks_);
  link_.set_node(options_.node);
}

cc::Now NodeDriver::now() const {
  const auto since_boot = boot_time();  // read first: a pause between the two must not look like a suspension
  const auto at = loop_.now();
  return {at, loop_.wall(), since_boot - at};
}

NodeDriver::~NodeDriver() = default;

void NodeDriver::begin() {
  std::set<core::AllocId> going_on;
  for (const auto& [id, runner] : client_.allocs())
    if (!runner.done()) going_on.insert(id);
  networks_.begin(going_on);
  if (options_.volumes != nullptr) options_.volumes->begin(going_on);
  for (const auto& [name, driver] : drivers_) {
    const auto renew = [this, changed = driver.get()] {
      change_node([&](core::model::Node& node) {
        renew_driver(*changed, loop_.wall(), node);
        return true;
      });
    };
    driver->begin(options_.node.id, renew);
    const auto probed = [this, renew] {
      renew();
      link_.release();
    };
    // A node that registered without one of its drivers would lose the system jobs that need it.
    if (driver->probe(removals_, probed)) link_.hold();
  }
  tell(cc::Woke{});
}

void NodeDriver::change_node(const std::function<bool(core::model::Node&)>& change, bool urgent) {
  if (!change(options_.node)) return;
  link_.set_node(options_.node);
  tell(cc::NodeChanged{.urgent = urgent});
}

void NodeDriver::change_meta(MetaChanges changes, net::uv::Done<NodeMeta> done) {
  disk_.submit_or_refuse(
      [db = db_, configured = options_.meta.configured, changes = std::move(changes)] {
        return store_meta(*db, configured, changes);
      },
      lifetime_.guard([this, done = std::move(done)](core::Result<NodeMeta> stored) mutable {
        if (stored.ok()) {
          options_.meta = *stored;
          change_node([&](core::model::Node& node) {
            node.meta = core::model::StringMap(stored->merged());
            return true;
          });
        }
        done(std::move(stored));
      }));
}

// Steps never nest: an input that arrives during a step is queued.
void NodeDriver::tell(cc::Input input) {
  if (const auto* registered = std::get_if<cc::Registered>(&input)) ttl_ = registered->ttl;
  if (const auto* answered = std::get_if<cc::HeartbeatAnswered>(&input)) ttl_ = answered->ttl;
  inputs_.push_back(std::move(input));
  if (stepping_) return;
  stepping_ = true;
  while (!inputs_.empty()) {
    const auto next = std::move(inputs_.front());
    inputs_.pop_front();
    auto out = client_.step(next, now());
    for (const auto& transition : out.transitions) {
      if (transition.kind == cc::TaskTransition::Kind::stopped) hook_env_.erase(transition.task);
      for (const auto& follower : task_followers_) follower(transition);
    }
    carry_out(out);
    for (const auto& id : out.looked_at)
      if (const auto* runner = client_.alloc(id);
          runner != nullptr && runner->preparing() && runner->stopping())
        setup_.tell(AllocSetup::Stopping{id, runner->hands_data_on()});
    share_cores(out.looked_at);
    for (const auto& id : out.looked_at) pass_stop_rules(id);
    for (const auto& id : out.looked_at)
      for (const auto& follower : alloc_followers_) follower(id, client_.alloc(id));
  }
  stepping_ = false;
  if (const auto deadline = client_.next_deadline())
    timer_.arm(*deadline);
  else
    timer_.disarm();
  gate_.look();
  end_collections();
  if (when_empty_ && client_.allocs().empty()) std::exchange(when_empty_, {})();
}

void NodeDriver::tell_soon(cc::Input input) {
  loop_.defer(lifetime_.guard([this, input = std::move(input)] { tell(input); }));
}

void NodeDriver::carry_out(cc::Output& out) {
  link_.set_leased(client_.has_leases());
  for (const auto& request : out.send) link_.send(request);
  for (const auto& renewed : out.leases) hand_over(renewed);
  saves_.add(std::move(out.save));
}

// A task that is not launched yet gets its lease with the launch.
void NodeDriver::hand_over(const cc::TaskLease& renewed) {
  const auto sent = send_lease_note(directory(renewed.task.alloc).dirs_of(renewed.task.task).control,
                                    LeaseNote::of(renewed.lease));
  if (sent.ok() || !renewed.lease) return;
  if (sent.error().code != core::Errc::not_found)
    LOG(log_, warn, "cannot renew the lease of a task", {"alloc_id", renewed.task.alloc},
        {"task", renewed.task.task}, {"error", sent.error()});
  else if (const auto it = tasks_.find(renewed.task); it != tasks_.end())
    it->second->guard_lease();
}

void NodeDriver::ask(cc::Input wish, std::function<void()> done) {
  tell(std::move(wish));
  saves_.after(std::move(done));
}

// Keeps other tasks off cores that are reserved for one task, including tasks that run already.
void NodeDriver::share_cores(const std::vector<core::AllocId>& looked_at) {
  bool changed = false;
  for (const auto& id : looked_at) {
    const auto* runner = client_.alloc(id);
    const bool here = runner != nullptr && !runner->done();
    changed = cores_.look_at(id, here ? runner->alloc().get() : nullptr) || changed;
  }
  if (!changed) return;
  for (const auto& [id, task] : tasks_)
    if (const auto placed = alloc(id.alloc)) task->confine(cores_.of(*placed, id.task));
}

cc::TaskEnv NodeDriver::base_env(const core::model::AllocPtr& alloc, const std::string& name) {
  static const core::model::Task kNone;
  const auto* task = cc::task_of(*alloc, name);
  const auto* driver = driver_of(alloc, name);
  const bool own_root = driver != nullptr && driver->has_own_root();
  const auto dirs = directory(alloc->id).dirs_of(name);
  const auto* network = networks_.find(alloc->id);
  const std::string shared = own_root ? "/alloc" : dirs.shared, local = own_root ? "/local" : dirs.local,
                    secrets = own_root ? "/secrets" : dirs.secrets;
  return cc::TaskEnv({.alloc = *alloc,
                      .task = task == nullptr ? kNone : *task,
                      .node = options_.node,
                      .region = options_.region,
                      .alloc_dir = shared,
                      .task_dir = local,
                      .secrets_dir = secrets,
                      .host_env = driver != nullptr && driver->has_own_image() ? nullptr : &host_env_,
                      .group_ip = network == nullptr ? std::string_view() : network->ip,
                      .group_interface = network == nullptr ? std::string_view() : network->interface});
}

cc::TaskEnv NodeDriver::env(const core::model::AllocPtr& alloc, const std::string& task) {
  auto out = base_env(alloc, task);
  if (const auto added = hook_env_.find({alloc->id, task}); added != hook_env_.end())
    for (const auto& [name, value] : added->second) out.set(name, value);
  return out;
}

cc::TaskEnv NodeDriver::env_for_templates(const core::model::AllocPtr& alloc, const std::string& task) {
  auto out = base_env(alloc, task);
  const auto& attached = cc::task_of(*alloc, task)->attachments;
  if (const auto added = hook_env_.find({alloc->id, task}); added != hook_env_.end())
    for (const auto& [name, value] : added->second)
      if (cc::is_token_variable(name) || std::ranges::count(attached, name, &core::model::Attach::env) > 0)
        out.set(name, value);
  return out;
}

cc::TaskEnv NodeDriver::process_env(const core::model::AllocPtr& alloc, const std::string& task) {
  auto out = env(alloc, task);
  const auto* driver = driver_of(alloc, task);
  if (driver == nullptr || driver->has_own_image() || !driver->has_own_root()) return out;
  const auto user = out.replace(cc::task_of(*alloc, task)->user);
  for (auto& [name, value] : user_variables(user.empty() ? "nobody" : user))
    out.set_default(name, std::move(value));
  return out;
}

bool NodeDriver::has_own_root(const core::model::AllocPtr& alloc, const std::string& task) {
  const auto* driver = driver_of(alloc, task);
  return driver != nullptr && driver->has_own_root();
}

core::Result<std::unique_ptr<CommandRun>> NodeDriver::run_inside(const cc::TaskId& task,
                                                                 InsideCommand command,
                                                                 std::function<void(CommandEnd)> done) {
  const auto it = tasks_.find(task);
  const auto placed = alloc(task.alloc);
  if (it == tasks_.end() || !placed)
    return core::Error{core::Errc::not_found, "task " + core::quoted(task.task) + " does not run"};
  command.env = process_env(placed, task.task).variables();
  return it->second->run_inside(command, std::move(done));
}

core::Result<std::unique_ptr<CommandSession>> NodeDriver::open_inside(const RemoteCommand& wanted,
                                                                      SessionOutlets outlets) {
  if (!options_.remote_commands)
    return core::Error{core::Errc::denied,
                       "Permission denied: client.disable_remote_exec is set on this node"};
  const auto it = tasks_.find(wanted.task);
  const auto placed = alloc(wanted.task.alloc);
  if (it == tasks_.end() || !placed)
    return core::Error{core::Errc::not_found, "task " + core::quoted(wanted.task.task) + " is not running."};
  if (wanted.port) {
    const auto* network = networks_.find(placed->id);
    LOG(log_, info, "forwarding a port of a task", {"alloc_id", placed->id}, {"task", wanted.task.task},
        {"port", std::int64_t{*wanted.port}}, {"from", wanted.from});
    return open_port(loop_,
                     {.network = core::forward::network_of(*placed, wanted.task.task),
                      .group_name_space = network == nullptr ? "" : network->name_space,
                      .control_group = control_group(wanted.task),
                      .ip = address(wanted.task).value_or(TaskAddress()).ip,
                      .port = *wanted.port},
                     std::move(outlets));
  }
  const auto task_env = process_env(placed, wanted.task.task);
  TRY(auto words, wanted.has_secrets ? task_env.with_secrets(wanted.words) : wanted.words);
  const InsideCommand command{
      .words = std::move(words), .env = task_env.variables(), .timeout = {}, .changes = wanted.changes};
  auto session = it->second->open_inside(command, wanted.terminal, std::move(outlets));
  if (session.ok())
    LOG(log_, info, "running a command in a task", {"alloc_id", wanted.task.alloc},
        {"task", wanted.task.task}, {"command", core::to_json(wanted.words)}, {"from", wanted.from});
  return session;
}

std::optional<TaskAddress> NodeDriver::address(const cc::TaskId& task) const {
  const auto it = tasks_.find(task);
  if (auto own = it == tasks_.end() ? std::nullopt : it->second->address()) return own;
  const auto* network = networks_.find(task.alloc);
  if (network == nullptr || network->ip.empty()) return std::nullopt;
  return TaskAddress{.ip = network->ip, .ipv6 = network->ipv6};  // ports are mapped for the group
}

TaskSpec NodeDriver::spec(const cc::TaskId& id, std::uint64_t run, const core::model::AllocPtr& alloc) {
  const auto* task = cc::task_of(*alloc, id.task);
  ASSERT(task != nullptr);
  const auto* driver = driver_of(alloc, id.task);
  const auto* network = networks_.find(alloc->id);
  const auto placed = alloc->task_resources->find(id.task);
  return {.id = id,
          .run = run,
          .alloc = alloc,
          .task = task,
          .resources = placed == alloc->task_resources->end()
                           ? task->resources.value_or(core::model::Resources{})
                           : placed->second,
          .env = process_env(alloc, id.task),
          .dirs = directory(alloc->id).dirs_of(id.task),
          .own_root = driver != nullptr && driver->has_own_root(),
          .volumes = {},
          .network = network == nullptr ? TaskNetwork{} : *network,
          .cores = cores_.idle() ? "" : cores_.of(*alloc, id.task),
          .stop = stop_rules(*task),
          .current_lease = [this, id] { return client_.lease(id); },
          .await_launch = [this, id](std::function<void()> go) { return gate_.await(id, std::move(go)); },
          .image_supply = options_.image_supply};
}

Driver* NodeDriver::driver_of(const core::model::AllocPtr& alloc, const std::string& task_name) {
  const auto* task = cc::task_of(*alloc, task_name);
  return task == nullptr ? nullptr : driver_named(task->driver);
}

Driver* NodeDriver::driver_named(std::string_view name) {
  const auto it = drivers_.find(name);
  return it == drivers_.end() ? nullptr : it->second.get();
}

void NodeDriver::on(cc::StartTask& action) {
  auto* driver = driver_of(action.alloc, action.task.task);
  if (driver == nullptr)
    return tell(
        cc::TaskStartFailed{.task = action.task,
                            .run = action.run,
                            .error = {core::Errc::unsupported, "this node does not have the task's driver"},
                            .invalid = true,
                            .recoverable = false});
  hook_env_.erase(action.task);  // of the last run
  auto spec = this->spec(action.task, action.run, action.alloc);
  const auto mounted = volumes_.find(action.task.alloc);
  auto sound =
      cc::check_host_volumes(*action.alloc, options_.node);  // a task without mounts may use the path
  if (sound.ok() && check_start) sound = check_start(*action.alloc);
  auto volumes = !sound.ok() ? sound.error()
                             : volumes_of(*action.alloc, *spec.task, spec.env, options_.node,
                                          mounted == volumes_.end() ? MountedVolumes{} : mounted->second);
  if (!volumes.ok())
    return tell(cc::TaskStartFailed{.task = action.task,
                                    .run = action.run,
                                    .error = volumes.error(),
                                    .invalid = false,
                                    .recoverable = false});
  spec.volumes = std::move(*volumes);
  if (!spec.task->attachments.empty()) spec.seedable = seedable_volumes(*action.alloc, options_.node);
  if (driver->has_own_image()) spec.network.cluster_dns = networks_.cluster_dns();
  if (alloc(*action.alloc->previous_allocation))
    spec.previous_control = directory(*action.alloc->previous_allocation).dirs_of(action.task.task).control;
  tasks_[action.task] = std::make_unique<TaskStart>(
      loop_, options_.steps, *driver, std::move(spec),
      lifetime_.guard([this](cc::Input input) { told_by_task(std::move(input)); }));
}

std::unique_ptr<SetupStep> NodeDriver::seed_again(const core::model::AllocPtr& alloc, const std::string& task,
                                                  SetupOutlets outlets) {
  auto spec = this->spec({alloc->id, task}, 0, alloc);
  spec.seedable = seedable_volumes(*alloc, options_.node);
  return options_.steps.at(cc::StartStep::seeds)(spec, std::move(outlets));
}

void NodeDriver::on(cc::GiveUpStart& action) {
  if (const auto it = tasks_.find(action.task); it != tasks_.end()) it->second->give_up_start();
}

void NodeDriver::on(cc::AttachTask& action) {
  auto* driver = driver_of(action.alloc, action.task.task);
  if (driver == nullptr)
    return tell(cc::TaskLost{
        .task = action.task,
        .run = action.run,
        .error = {core::Errc::unsupported, "this node does not have the task's driver any more"}});
  auto spec = this->spec(action.task, action.run, action.alloc);
  (hook_env_[action.task] = load_hook_env(spec)).merge(kept_attached_variables(*spec.task, spec.dirs));
  tasks_[action.task] =
      driver->attach(std::move(spec), action.handle,
                     lifetime_.guard([this](cc::Input input) { told_by_task(std::move(input)); }));
}

// The task's object is still executing this call, so it is destroyed in the next turn of the loop.
void NodeDriver::told_by_task(cc::Input input) {
  // The division of cores may have changed while the task was starting, or while no agent was running.
  const auto settle = [&](const cc::TaskId& id) {
    const auto task = tasks_.find(id);
    const auto placed = alloc(id.alloc);
    if (task != tasks_.end() && placed) task->second->confine(cores_.of(*placed, id.task));
  };
  if (const auto* started = std::get_if<cc::TaskStarted>(&input); started != nullptr && !cores_.idle())
    settle(started->task);
  if (const auto* attached = std::get_if<cc::TaskAttached>(&input);
      attached != nullptr && !options_.cores.empty())
    settle(attached->task);
  if (ends_task(input)) {
    const auto id = std::visit(
        [](const auto& in) -> cc::TaskId {
          if constexpr (requires { in.task.alloc; })
            return in.task;
          else
            return {};
        },
        input);
    if (auto ended = tasks_.extract(id)) loop_.defer([last = std::move(ended.mapped())] {});
  }
  if (auto* exited = std::get_if<cc::TaskExited>(&input)) return tell_exit(std::move(*exited));
  tell(std::move(input));
}

// The result is a part of the same input, so that no report shows the task as complete without it.
void NodeDriver::tell_exit(cc::TaskExited exited) {
  const auto placed = alloc(exited.task.alloc);
  if (!placed || exited.result.exit_code != 0 || !may_have_result(*placed)) return tell(std::move(exited));
  const auto submitted = disk_.submit(
      [exited, dirs = directory(placed->id).dirs_of(exited.task.task),
       now = loop_.wall()]() -> core::Result<cc::TaskExited> {
        auto out = exited;
        out.passed_on = read_result(dirs.place(dirs.local), now);
        return out;
      },
      lifetime_.guard(
          [this, exited](const core::Result<cc::TaskExited>& read) { tell(read.ok() ? *read : exited); }));
  if (!submitted.ok()) tell(std::move(exited));
}

void NodeDriver::on(cc::KillTask& action) {
  const auto it = tasks_.find(action.task);
  if (it == tasks_.end()) return;      // the task has ended meanwhile
  pass_stop_rules(action.task.alloc);  // the step that stops a task may also have updated it
  it->second->kill(signal_number(action.signal).value_or(2), action.timeout);
}

void NodeDriver::on(cc::SignalTask& action) {
  const auto it = tasks_.find(action.task);
  const auto number = signal_number(action.signal);
  if (it == tasks_.end() || !number) return;
  if (const auto sent = it->second->signal(*number); !sent.ok())
    LOG(log_, warn, "cannot signal task", {"alloc_id", action.task.alloc}, {"task", action.task.task},
        {"error", sent.error()});
}

void NodeDriver::on(cc::Report& action) { link_.send(action); }

core::model::AllocPtr NodeDriver::alloc(const core::AllocId& id) const {
  const auto* runner = client_.alloc(id);
  return runner == nullptr ? nullptr : runner->alloc();
}

core::model::TaskStates NodeDriver::task_states(const core::AllocId& id) const {
  const auto* runner = client_.alloc(id);
  if (runner == nullptr) return {};
  return runner->report().task_states;
}

std::map<std::string, ReadUse> NodeDriver::use(const core::AllocId& id) const {
  std::map<std::string, ReadUse> out;
  for (auto it = tasks_.lower_bound({id, ""}); it != tasks_.end() && it->first.alloc == id; ++it)
    if (auto read = it->second->use()) out.emplace(it->first.task, std::move(read));
  return out;
}

void NodeDriver::destroy_all(std::function<void()> done) {
  if (client_.allocs().empty()) return done();
  when_empty_ = std::move(done);
  tell(cc::LeaveAsked{});
}

}  // namespace agent::client
