// SPDX-License-Identifier: MPL-2.0
// Carries out what core::client decides: the output of a step goes to the servers, the disk, the directories
// and the task drivers; their results are the input of the next step.
//
//   assignments ─┐                          ┌─> ServerLink: register, heartbeat, watch, report
//   exits       ─┼─> core::client::step ────┤
//   timer       ─┘                          └─> client db, and only then: directories, drivers
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/client/alloc_dir/alloc_dir.h"
#include "agent/client/alloc_dir/alloc_volumes.h"
#include "agent/client/copy/copy_source.h"
#include "agent/client/core_shares.h"
#include "agent/client/driver.h"
#include "agent/client/launch_gate.h"
#include "agent/client/link/server_link.h"
#include "agent/client/local_node.h"
#include "agent/client/migration.h"
#include "agent/client/networks/network_manager.h"
#include "agent/client/prefetcher.h"
#include "agent/client/state/save_queue.h"
#include "agent/client/task_start.h"
#include "agent/client/templates/hook_env.h"
#include "core/client/alloc_setup.h"
#include "core/client/client.h"
#include "net/uv/lazy_worker.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/step_driver.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"
#include "store/client_state/client_db.h"

namespace agent::client {

class NodeDriver final : public LocalNode {
 public:
  struct Options {
    core::client::Config client;
    std::string region;
    core::model::Node node;
    NodeMeta meta = {};
    std::uint64_t seed = 0;
    std::string state_dir;     // has the database
    std::string alloc_root;    // directories of allocations
    std::string control_root;  // directory for files about tasks that tasks cannot see
    // Agent variables that are not passed on to tasks; unset: only the agent's credentials are withheld.
    std::optional<std::set<std::string>> env_denied = {};
    core::model::CoreSet cores = {};                     // cores that tasks may use; empty: no restrictions
    std::shared_ptr<const GroupNetworks> networks = {};  // null: groups can only use the node's network
    images::ImageStore* images = nullptr;                // must outlive the driver
    images::Supply* image_supply = nullptr;              // likewise
    std::span<const std::unique_ptr<FeatureRole>> roles = {};  // likewise
    std::shared_ptr<KeptLogs> kept_logs = {};                  // null: logs go with their allocation
    AllocVolumes* volumes = nullptr;                           // must outlive the driver; null: no volumes
    std::function<net::tls::ContextPtr()> other_agents = {};   // for requests to those that speak https
    bool remote_commands = true;                               // users may run commands in tasks
    StartSteps steps = {};                                     // before a driver starts a task
    StartSteps rehearsed = {};                                 // this and the next are for prefetching
    Prefetcher::ReadJob read_job = {};
    std::function<void(const core::Error&)> on_failed;  // called when the client cannot continue
  };

  // `link` must pass its inputs to tell().
  NodeDriver(net::uv::Loop& loop, Options options, store::client_state::ClientDb db,
             core::client::Restored restored, std::vector<std::unique_ptr<Driver>> drivers, ServerLink& link,
             core::Logger logger);
  ~NodeDriver() override;

  void begin();
  void tell(core::client::Input input);
  void tell_soon(core::client::Input input);  // in the next turn of the loop
  // Calls `change`; if it returns true, sends the changed node to the servers.
  void change_node(const std::function<bool(core::model::Node&)>& change, bool urgent = false);
  // Adds a function that is told the life cycle of every task.
  void follow_tasks(std::function<void(const core::client::TaskTransition&)> follower) {
    task_followers_.push_back(std::move(follower));
  }
  // Adds a function that is called after each step for the allocations that may have changed; `runner` is
  // null for one that is gone.
  using AllocFollower =
      std::function<void(const core::AllocId& alloc, const core::client::AllocRunner* runner)>;
  void follow_allocs(AllocFollower follower) { alloc_followers_.push_back(std::move(follower)); }
  // Asked before each start of a task; an error fails the start. May be unset.
  std::function<core::Status(const core::model::Allocation&)> check_start;
  void use_name_servers(NetworkManager::NameServers servers) {
    networks_.use_name_servers(std::move(servers));
  }
  void use_cluster(NetworkManager::ClusterGate gate) { networks_.use_cluster(std::move(gate)); }
  // Sets the source of check results.
  void know_checks(std::function<core::model::CheckResults(const core::AllocId&)> checks) {
    checks_ = std::move(checks);
  }
  // See RunningTask::run_inside(). The command gets the task's environment.
  core::Result<std::unique_ptr<CommandRun>> run_inside(const core::client::TaskId& task,
                                                       InsideCommand command,
                                                       std::function<void(CommandEnd)> done);
  // The environment of a task; with an empty task name, the variables that are common to the group.
  core::client::TaskEnv env(const core::model::AllocPtr& alloc, const std::string& task);
  // The same without the variables of `env` templates, for the templates themselves.
  core::client::TaskEnv env_for_templates(const core::model::AllocPtr& alloc, const std::string& task);
  bool is_alone() const { return client_.is_alone(); }
  void set_hook_env(const core::client::TaskId& task, HookEnv env) { hook_env_[task] = std::move(env); }
  // See Driver::prefetch(). The image is held as long as the result exists.
  std::unique_ptr<SetupStep> hold_image(const core::model::AllocPtr& alloc, const std::string& task,
                                        SetupOutlets outlets);
  // Runs the step StartStep::seeds for a task that has started. Null if there is nothing to do.
  std::unique_ptr<SetupStep> seed_again(const core::model::AllocPtr& alloc, const std::string& task,
                                        SetupOutlets outlets);
  // Null if this node has no such driver.
  Driver* driver_named(std::string_view name);
  // See Driver::has_own_root().
  bool has_own_root(const core::model::AllocPtr& alloc, const std::string& task);
  // Empty: the task is reached at the node's address.
  std::optional<TaskAddress> address(const core::client::TaskId& task) const;
  // See RunningTask::healthcheck().
  core::oci::Healthcheck healthcheck(const core::client::TaskId& task) const {
    const auto found = tasks_.find(task);
    return found == tasks_.end() ? core::oci::Healthcheck() : found->second->healthcheck();
  }
  // See RunningTask::control_group().
  std::string control_group(const core::client::TaskId& task) const {
    const auto found = tasks_.find(task);
    return found == tasks_.end() ? std::string() : found->second->control_group();
  }
  // From the beginning of its start until its process has ended.
  bool has_task(const core::client::TaskId& task) const { return tasks_.contains(task); }
  // Stops and removes all allocations, then calls `done`.
  void destroy_all(std::function<void()> done);

  // For the HTTP API.
  const core::model::Node& node() const override { return options_.node; }
  const NodeMeta& meta() const override { return options_.meta; }
  void change_meta(MetaChanges changes, net::uv::Done<NodeMeta> done) override;
  core::model::AllocPtr alloc(const core::AllocId& id) const override;
  std::vector<std::pair<core::model::AllocPtr, bool>> allocs_of(
      const core::model::JobKey& job) const override;
  core::model::TaskStates task_states(const core::AllocId& id) const override;
  AllocDir directory(const core::AllocId& id) const override;
  std::map<std::string, ReadUse> use(const core::AllocId& id) const override;
  core::model::CheckResults checks(const core::AllocId& id) const override {
    return checks_ ? checks_(id) : core::model::CheckResults{};
  }
  core::Result<std::unique_ptr<CommandSession>> open_inside(const RemoteCommand& command,
                                                            SessionOutlets outlets) override;
  images::ImageStore* image_store() override { return options_.images; }
  std::span<const std::unique_ptr<FeatureRole>> roles() const override { return options_.roles; }
  copy::CopySource* copy_source() override { return &copies_; }
  const KeptLogs* kept_logs() const override { return options_.kept_logs.get(); }
  const std::string& alloc_root() const override { return options_.alloc_root; }
  void ask(core::client::Input wish, std::function<void()> done) override;
  void collect(const core::AllocId& only, std::function<void()> done) override;

  const std::map<core::AllocId, core::client::AllocRunner>& runners() const { return client_.allocs(); }
  const core::client::AllocRunner* runner(const core::AllocId& id) const { return client_.alloc(id); }
  // For work that may wait for a disk and is not urgent.
  net::uv::Worker& slow_worker() { return removals_; }
  net::tls::ContextPtr other_agents() const {
    return options_.other_agents ? options_.other_agents() : nullptr;
  }
  std::size_t allocations() const { return client_.allocs().size(); }
  std::optional<core::Instant> heard_at() const { return client_.heard_at(); }
  // The heartbeat TTL in the last answer of a server.
  core::Duration heartbeat_ttl() const { return ttl_; }

 private:
  using AllocSetup = core::client::AllocSetup;
  // A user's garbage collection that is not answered yet.
  struct Collection {
    std::vector<core::AllocId> left;
    std::function<void()> done;
  };

  void carry_out(core::client::Output& out);
  void carry_out(SaveQueue::Actions actions);
  SaveQueue::Outlets save_outlets();
  void on_disk_full(bool full);
  void hand_over(const core::client::TaskLease& renewed);
  void on(core::client::PrepareAlloc& action);
  void on(core::client::ReleaseAlloc& action);
  void on(core::client::RemoveAlloc& action);
  void on(core::client::StartTask& action);
  void on(core::client::GiveUpStart& action);
  void on(core::client::AttachTask& action);
  void on(core::client::KillTask& action);
  void on(core::client::SignalTask& action);
  void on(core::client::Report& action);
  void on(core::client::Prefetch& action) { prefetcher_.begin(action); }
  void on(core::client::MeasureDisk& action);
  void carry_out(AllocSetup::Output& out);
  void set_up(const AllocSetup::Request& request, net::uv::Done<core::Unit> done);
  void write_directories(const AllocSetup::Request& request, net::uv::Done<core::Unit> done);
  void migrate(const core::model::AllocPtr& alloc, net::uv::Done<core::Unit> done);
  void mount(const core::model::AllocPtr& alloc, net::uv::Done<core::Unit> done);
  core::client::TaskEnv base_env(const core::model::AllocPtr& alloc, const std::string& task);
  // For the task's own processes: an isolated one has the variables of its user.
  core::client::TaskEnv process_env(const core::model::AllocPtr& alloc, const std::string& task);
  TaskSpec spec(const core::client::TaskId& id, std::uint64_t run, const core::model::AllocPtr& alloc);
  Prefetcher::Parts prefetch_parts();
  Driver* driver_of(const core::model::AllocPtr& alloc, const std::string& task);
  void told_by_task(core::client::Input input);
  void tell_exit(core::client::TaskExited exited);
  bool being_removed(const core::AllocId& id) const;
  void end_collections();
  StopRules stop_rules(const core::model::Task& task) const;
  void pass_stop_rules(const core::AllocId& id);
  void share_cores(const std::vector<core::AllocId>& looked_at);
  core::client::Now now() const;

  net::uv::Loop& loop_;
  Options options_;
  core::Logger log_;
  std::shared_ptr<store::client_state::ClientDb> db_;  // shared with jobs that run on the worker
  std::map<std::string, std::string> host_env_;
  ServerLink& link_;
  core::client::Client client_;
  LaunchGate gate_;
  std::deque<core::client::Input> inputs_;
  bool stepping_ = false;
  core::Duration ttl_{};
  std::vector<Collection> collections_;
  std::function<void()> when_empty_;
  std::vector<std::function<void(const core::client::TaskTransition&)>> task_followers_;
  std::vector<AllocFollower> alloc_followers_;
  std::function<core::model::CheckResults(const core::AllocId&)> checks_;
  std::map<std::string, std::unique_ptr<Driver>, std::less<>> drivers_;
  net::uv::Timer timer_;
  net::uv::Worker disk_;  // saves state and creates directories
  SaveQueue saves_;
  net::uv::Worker removals_;        // separate, because removals may take long
  net::uv::LazyWorker log_keeper_;  // the one thread that may change KeptLogs
  NetworkManager networks_;
  std::map<core::AllocId, MountedVolumes> volumes_;  // only for groups with such volumes
  std::map<core::client::TaskId, std::unique_ptr<RunningTask>> tasks_;
  std::map<core::client::TaskId, HookEnv> hook_env_;
  CoreShares cores_;
  std::map<core::AllocId, std::unique_ptr<Migration>> migrations_;  // by new allocation
  copy::CopySource copies_{loop_};
  net::uv::StepDriver<AllocSetup> setup_;
  Prefetcher prefetcher_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
