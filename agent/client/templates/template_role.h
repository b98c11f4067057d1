// SPDX-License-Identifier: MPL-2.0
// Templates of all tasks on this node: a setup step before each start, and updates while the task runs.
#pragma once

#include <map>
#include <memory>

#include "agent/client/identities/vault_role.h"
#include "agent/client/node_driver.h"
#include "agent/client/task_start.h"
#include "agent/client/templates/change_scripts.h"
#include "agent/client/templates/restart_turns.h"
#include "agent/client/templates/task_templates.h"
#include "agent/config/config.h"
#include "agent/gateway.h"
#include "net/http/client.h"

namespace agent::client {

class TemplateRole {
 public:
  // `cluster` and `vault` must outlive the object.
  TemplateRole(net::uv::Loop& loop, const config::Config& config, Gateway& cluster, VaultRole& vault,
               core::Rng rng, const core::Logger& logger);
  ~TemplateRole();

  // A setup step that ends when all files of the task are written. The TemplateRole must outlive it.
  MakeStep step();
  // `node` must outlive the object, and reports changes of allocations from now on.
  void serve(NodeDriver& node);
  // Without Consul, `service` and `services` are answered from the cluster's own catalogue.
  void consul_is(bool there);

 private:
  std::function<void()> ask(const core::tmpl::Need& need, std::uint64_t index,
                            net::uv::Done<SourceAnswer> done);
  std::optional<core::tmpl::Need> meant(const core::client::TaskId& task, core::tmpl::Need need) const;
  TaskTemplates& templates_of(const core::model::AllocPtr& alloc, const core::model::Task& task);
  void look_at(const core::AllocId& alloc);
  void react(const core::client::TaskId& task, const Reaction& reaction);
  RestartTurns::Hooks turn_hooks();
  RestartTurns::Stand stand(const core::AllocId& alloc, core::WallTime restarted) const;

  net::uv::Loop& loop_;
  Gateway& cluster_;
  VaultRole& vault_;
  std::string region_;
  core::Logger log_;
  core::Rng rng_;
  config::TemplateSettings settings_;
  core::Duration news_within_;  // how long a blocking query may wait
  core::Result<net::http::Url> consul_;
  bool has_consul_ = true;
  net::http::Headers consul_headers_;
  net::tls::ContextPtr consul_tls_;
  net::http::Client http_;
  NodeDriver* node_ = nullptr;
  std::unique_ptr<net::uv::Worker> worker_;  // created for the first template
  TemplateSources sources_;
  ChangeScripts scripts_;
  RestartTurns turns_;
  std::map<core::client::TaskId, std::unique_ptr<TaskTemplates>> tasks_;
  std::vector<std::unique_ptr<TaskTemplates>>
      over_;  // destroyed in the next turn of the loop, as they may be executing a callback
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
