// SPDX-License-Identifier: MPL-2.0
// Carries out the requests of core::client::hooks: tokens from the servers and from Vault, their files, and
// templates with their data.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "agent/client/identities/vault_health.h"
#include "agent/client/link/server_link.h"
#include "agent/client/node_driver.h"
#include "agent/client/services/consul_tokens.h"
#include "agent/client/task_start.h"
#include "agent/client/templates/hook_env.h"
#include "agent/client/templates/source_queries.h"
#include "agent/config/config.h"
#include "agent/vault/vault_api.h"
#include "core/client/hooks/task_hooks.h"
#include "net/uv/lazy_worker.h"
#include "net/uv/step_driver.h"

namespace agent::client {

namespace hooks = core::client::hooks;

class TaskHookDriver {
 public:
  // `vault` null: this node has none; `consul` null: it has no access control. `consul`, `link` and `servers`
  // must outlive the object. `rehearsal`: see hooks::Settings.
  TaskHookDriver(net::uv::Loop& loop, const config::Config& config, std::unique_ptr<vault::Api> vault,
                 services::ConsulTokens* consul, ServerLink& link, Gateway& servers, core::Rng rng,
                 const core::Logger& logger, bool rehearsal = false);
  ~TaskHookDriver();

  // The object must outlive them. What a rehearsed step has obtained is valid until it is destroyed.
  StartSteps steps();
  // `node` must outlive the object.
  void serve(NodeDriver& node);
  // Ends what uses the node and its roles.
  void end_work() {
    scripts_.clear();
    seedings_.clear();
  }
  void on_consul(bool present);
  void on_silent_peers(const std::vector<core::model::Ipv4Range>& subnets) {
    machine_.tell(hooks::PeersSilent{subnets});
  }

 private:
  class Step;
  using CallId = core::CallId;

  MakeStep step(hooks::Stage stage);
  void keep_env(const TaskSpec& spec, const HookEnv& env);
  void carry_out(hooks::Output& out);
  void start(CallId call, const hooks::SignIdentity& request);
  void start(CallId call, const hooks::DeriveVaultToken& request);
  void start(CallId call, const hooks::CallVault& request);
  void start(CallId call, const hooks::LogInToConsul& request);
  void start(CallId call, const hooks::WriteToken& request);
  void start(CallId call, const hooks::SaveState& request);
  void start(CallId call, const hooks::LoadState& request);
  void start(CallId call, const hooks::NotifyClient& request);
  void start(CallId call, const hooks::QuerySource& request);
  void start(CallId call, const hooks::RenderTemplates& request);
  void start(CallId call, const hooks::RunScript& request);
  void start(CallId call, const hooks::TakeTurn& request);
  void start(CallId call, const hooks::FetchAttachments& request);
  void start(CallId call, const hooks::PlaceAttachments& request);
  void deliver(CallId call, const hooks::PlaceAttachments& request);
  void end_delivery(CallId call, const hooks::PlaceAttachments& request, const core::Status& outcome);
  // The callback for a call's result.
  template <class T>
  net::uv::Done<T> reply(CallId call);
  TaskDirs dirs_of(const core::client::TaskId& task) const {
    return node_->directory(task.alloc).dirs_of(task.task);
  }

  net::uv::Loop& loop_;
  std::unique_ptr<vault::Api> vault_;
  services::ConsulTokens* consul_;
  ServerLink& link_;
  Gateway& servers_;
  std::set<std::string, std::less<>> denied_functions_;
  core::Logger log_;
  bool rehearsal_;
  std::map<core::client::TaskId, core::client::TaskEnv> rehearsed_env_;
  NodeDriver* node_ = nullptr;
  SourceQueries sources_;
  std::optional<VaultHealth> vault_health_;
  net::uv::LazyWorker token_files_, renderings_;
  // Handles of calls in flight that can be cancelled. A rendering is abandoned when its entry is destroyed.
  std::map<CallId, std::function<void()>> cancels_;
  std::map<CallId, std::unique_ptr<CommandRun>> scripts_;
  std::map<CallId, std::unique_ptr<SetupStep>> seedings_;  // of running tasks
  std::map<core::client::TaskId, std::function<void(hooks::Readiness)>> starting_;
  net::uv::StepDriver<hooks::TaskHooks> machine_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
