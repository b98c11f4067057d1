// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/plugin_role.h"

#include <unistd.h>

#include <algorithm>
#include <set>
#include <utility>

#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"

namespace agent::client::csi {
namespace {

namespace cc = core::client;
using core::model::CsiPluginConfig;
using core::model::CsiPlugins;

constexpr const char* kHealthyEvent = "Plugin became healthy";
constexpr const char* kUnhealthyEvent = "Plugin became unhealthy";
constexpr const char* kMountsInTask = "/local/csi";  // default path in the task
constexpr unsigned kSocketMode = 0755, kMountsMode = 0711;

// Plugins by the name of their task.
std::vector<std::pair<std::string, CsiPluginConfig>> plugins_in(const core::model::AllocPtr& alloc) {
  std::vector<std::pair<std::string, CsiPluginConfig>> out;
  const auto* group = alloc->job == nullptr ? nullptr : alloc->job->group(alloc->task_group);
  if (group == nullptr) return out;
  for (const auto& task : group->tasks)
    if (auto config = core::model::csi_plugin_of(task); config.ok() && *config)
      out.emplace_back(task.name, std::move(**config));
  return out;
}

std::string mounts_in_task(const CsiPluginConfig& config) {
  return config.stage_publish_base_dir.empty() ? kMountsInTask : config.stage_publish_base_dir;
}

bool has_halves(const core::model::CsiPluginInfo& info, bool controller) {
  return controller ? info.controller.has_value() : info.node.has_value();
}

// Controller and node plugins are reported separately: keeps only one of the two parts.
core::model::CsiPluginInfo half_of(core::model::CsiPluginInfo info, bool controller) {
  if (controller)
    info.node.reset();
  else
    info.controller.reset();
  return info;
}

// Whether two reports differ only in their update time.
bool same_plugins(const CsiPlugins& a, CsiPlugins b) {
  for (auto& [id, info] : b)
    if (const auto before = a.find(id); before != a.end()) info.update_time = before->second.update_time;
  return a == b;
}

}  // namespace

// Creates the directories before the task starts.
class PluginRole::Preparation final : public SetupStep {
 public:
  Preparation(PluginRole& role, std::vector<std::pair<std::string, unsigned>> directories, std::string socket,
              std::optional<core::Error> refusal, SetupOutlets outlets)
      : outlets_(std::move(outlets)) {
    net::uv::Done<core::Unit> ready = lifetime_.guard([this](const core::Status& made) { end(made); });
    if (refusal) {
      role.loop_.defer([ready = std::move(ready), error = *refusal]() mutable { ready(error); });
      return;
    }
    role.on_disk(
        [directories = std::move(directories), socket = std::move(socket)]() -> core::Status {
          for (const auto& [path, mode] : directories) TRY(posix::make_directories(path, mode));
          if (::unlink(socket.c_str()) != 0 && posix::exists(socket))  // left by the previous run
            return posix::failure("remove " + socket);
          return core::ok_status();
        },
        std::move(ready));
  }

 private:
  void end(const core::Status& made) {
    if (made.ok()) return outlets_.done(std::nullopt);
    outlets_.done(SetupFailure{.error = core::within("csi_plugin", made.error()), .recoverable = false});
  }

  SetupOutlets outlets_;
  net::uv::Lifetime lifetime_;
};

PluginRole::PluginRole(net::uv::Loop& loop, Places places, core::Logger logger)
    : loop_(loop),
      places_(std::move(places)),
      log_(std::move(logger)),
      tell_soon_(loop, [this] { tell_node(); }) {}
PluginRole::~PluginRole() = default;

void PluginRole::on_disk(std::function<core::Status()> job, net::uv::Done<core::Unit> done) {
  if (!worker_)
    worker_ = std::make_unique<net::uv::Worker>(loop_, net::uv::Worker::Options{.name = "plugins"});
  worker_->submit_or_defer(std::move(job), std::move(done));
}

MakeStep PluginRole::step() {
  return [this](TaskSpec& spec, SetupOutlets outlets) -> std::unique_ptr<SetupStep> {
    const auto parsed = core::model::csi_plugin_of(*spec.task);
    if (parsed.ok() && !*parsed) return nullptr;
    std::optional<core::Error> refusal;
    if (!parsed.ok()) refusal = parsed.error();
    const auto config = parsed.ok() ? **parsed : CsiPluginConfig{};
    const auto sockets = places_.socket_directory(*spec.alloc, spec.id.task);
    const auto mounts = places_.mounts_of(config.id);
    const auto socket = sockets + "/" + kSocket;
    if (config.has_node_half() && (spec.task->driver == "exec" || spec.task->driver == "java"))
      refusal = core::invalid("a CSI plugin cannot use driver " + core::quoted(spec.task->driver) +
                              ", whose mounts are hidden from other tasks; use docker, podman or raw_exec");
    spec.env.set("CSI_ENDPOINT", "unix://" + (spec.own_root ? config.mount_dir + "/" + kSocket : socket));
    if (spec.own_root) {
      spec.volumes.push_back({.from = sockets, .to = config.mount_dir});
      if (config.has_node_half()) {
        spec.volumes.push_back(
            {.from = mounts, .to = mounts_in_task(config), .propagation = "bidirectional"});
        spec.volumes.push_back({.from = "/dev", .to = "/dev"});  // also shows disks attached later
      }
    }
    return std::make_unique<Preparation>(
        *this, std::vector<std::pair<std::string, unsigned>>{{sockets, kSocketMode}, {mounts, kMountsMode}},
        socket, std::move(refusal), std::move(outlets));
  };
}

void PluginRole::serve(NodeDriver& node, std::function<void()> changed) {
  node_ = &node;
  changed_ = std::move(changed);
  node.follow_tasks([this](const cc::TaskTransition& transition) { on_transition(transition); });
  node.follow_allocs([this](const auto& alloc, const auto* runner) { on_alloc(alloc, runner); });
  clean_up();
}

// Removes sockets of tasks that ended while no agent was running.
void PluginRole::clean_up() {
  if (!posix::exists(places_.plugins())) return;
  std::set<std::string> known;
  for (const auto& [_, runner] : node_->runners())
    for (const auto& [task, config] : plugins_in(runner.alloc()))
      known.insert(places_.socket_directory(*runner.alloc(), task));
  on_disk(
      [known = std::move(known), all = places_.plugins()]() -> core::Status {
        for (const auto& name : posix::list(all))
          if (!known.contains(all + "/" + name)) TRY(paths::remove_tree(all + "/" + name));
        return core::ok_status();
      },
      [](const core::Status&) {});
}

void PluginRole::on_transition(const cc::TaskTransition& transition) {
  if (transition.kind != cc::TaskTransition::Kind::started) return;
  for (auto& [task, config] : plugins_in(transition.alloc))
    if (task == transition.task.task) watch(transition.task, transition.alloc, std::move(config));
}

// A plugin gets no more calls once its task is asked to stop.
void PluginRole::on_alloc(const core::AllocId& id, const cc::AllocRunner* runner) {
  const auto stopping = [&](const auto& watch) {
    if (watch.first.alloc != id) return false;
    const auto* task = runner == nullptr ? nullptr : runner->task(watch.first.task);
    return task == nullptr || task->phase() != cc::Phase::running;
  };
  if (std::erase_if(watches_, stopping) > 0) tell_soon_.schedule();
  if (runner != nullptr) return;
  if (const auto over = directories_.extract(id))
    for (const auto& directory : over.mapped())
      on_disk([directory] { return paths::remove_tree(directory); }, [](const core::Status&) {});
}

void PluginRole::watch(const cc::TaskId& id, const core::model::AllocPtr& alloc, CsiPluginConfig config) {
  const auto sockets = places_.socket_directory(*alloc, id.task);
  auto& directories = directories_[id.alloc];
  if (std::find(directories.begin(), directories.end(), sockets) == directories.end())
    directories.push_back(sockets);
  const auto base =
      node_->has_own_root(alloc, id.task) ? mounts_in_task(config) : places_.mounts_of(config.id);
  const auto late = [this, id, timeout = config.health_timeout](const std::string& why) {
    const auto reason = "The plugin is not healthy after " + core::format_duration(timeout) + ": " + why;
    LOG(log_, warn, "a storage plugin does not become healthy", {"alloc_id", id.alloc}, {"task", id.task},
        {"error", why});
    loop_.defer(lifetime_.guard(
        [this, id, reason] { node_->tell(cc::TaskUnhealthy{.task = id, .reason = reason}); }));
  };
  const auto changed = [this, id] {
    const auto& watch = *watches_.at(id);
    const auto& info = *watch.info();
    const auto plugin = "plugin: " + info.plugin_id;
    LOG(log_, info, info.healthy ? "a storage plugin is healthy" : "a storage plugin is not healthy",
        {"plugin", info.plugin_id}, {"alloc_id", id.alloc}, {"why", info.health_description});
    loop_.defer(lifetime_.guard([this, id, type = info.healthy ? kHealthyEvent : kUnhealthyEvent,
                                 text = info.healthy ? plugin : plugin + ": " + info.health_description] {
      node_->tell(cc::TaskRemark{.task = id, .type = type, .text = text});
    }));
    tell_soon_.schedule();
  };
  auto socket = sockets + "/" + kSocket;
  watches_[id] = std::make_unique<PluginWatch>(
      loop_, PluginTask{.id = id, .config = std::move(config), .socket = std::move(socket), .base = base},
      PluginWatch::Hooks{.changed = changed, .late = late});
}

// While a job is updated, several tasks may run the same plugin; then a healthy one is reported.
void PluginRole::tell_node() {
  CsiPlugins controllers, nodes;
  for (const auto& [_, watch] : watches_) {
    if (!watch->info()) continue;
    for (const bool controller : {true, false}) {
      if (!has_halves(*watch->info(), controller)) continue;
      auto& told = (controller ? controllers : nodes)[watch->info()->plugin_id];
      if (!told.healthy) told = half_of(*watch->info(), controller);
    }
  }
  node_->change_node([&](core::model::Node& node) {
    if (same_plugins(*node.csi_controllers, controllers) && same_plugins(*node.csi_nodes, nodes))
      return false;
    node.csi_controllers = controllers;
    node.csi_nodes = nodes;
    return true;
  });
  changed_();
}

const PluginWatch* PluginRole::healthy(const std::string& id, bool controller) const {
  for (const auto& [_, watch] : watches_)
    if (watch->healthy() && watch->info()->plugin_id == id && has_halves(*watch->info(), controller))
      return watch.get();
  return nullptr;
}

std::optional<NodePlugin> PluginRole::node_plugin(const std::string& id) const {
  const auto* watch = healthy(id, false);
  if (watch == nullptr) return std::nullopt;
  return NodePlugin{.socket = watch->task().socket,
                    .base = watch->task().base,
                    .requires_stage = watch->info()->node->requires_stage};
}

std::optional<std::string> PluginRole::controller(const std::string& id) const {
  const auto* watch = healthy(id, true);
  return watch == nullptr ? std::nullopt : std::optional(watch->task().socket);
}

bool PluginRole::any_controller() const {
  return std::any_of(watches_.begin(), watches_.end(), [](const auto& entry) {
    return entry.second->healthy() && entry.second->info()->controller;
  });
}

}  // namespace agent::client::csi
