// SPDX-License-Identifier: MPL-2.0
// Vault for tasks with a `vault` block: gets a token before the task starts, renews it while the task runs,
// and reads secrets for its templates. To get the token it logs in with the task's identity. If the servers
// sign no identity for Vault, it asks them to create a token.
//
//   identity or servers ─> token ─┬─> VAULT_TOKEN, secrets/vault_token
//                                 └─> secrets for templates, each with its lease
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/client/identities/vault_health.h"
#include "agent/client/identities/vault_secrets.h"
#include "agent/client/link/server_link.h"
#include "agent/client/node_driver.h"
#include "agent/client/task_start.h"
#include "agent/vault/vault_api.h"
#include "core/model/job/identity.h"

namespace agent::client {

class VaultRole {
 public:
  // `api` null: this node has no Vault. `link` must outlive the object.
  VaultRole(net::uv::Loop& loop, std::unique_ptr<vault::Api> api, ServerLink& link,
            const core::Logger& logger);
  ~VaultRole();

  // A setup step that ends when the task has its token. The VaultRole must outlive it.
  MakeStep step();
  // `node` must outlive the object, and reports changes of allocations from now on.
  void serve(NodeDriver& node);
  // Reads a secret for the templates of the task that `need` names (see TemplateSources::Ask).
  void read(const core::tmpl::Need& need, net::uv::Done<SourceAnswer> done) {
    secrets_.read(need, std::move(done));
  }

 private:
  class Obtaining;
  using TaskId = core::client::TaskId;
  struct Held {
    core::model::VaultAccess access;
    std::string token;
    core::Instant due = core::Instant::max();  // when to renew or replace it
    core::Duration lease{};                    // the longest that it had
    bool renewable = true;
    bool earlier = false;  // an earlier agent gave the task its token, which is not known yet
    unsigned failures = 0;
    bool asked = false;
  };

  std::optional<vault::Ask> ask_as(const TaskId& task) const;
  void look_at(const core::AllocId& id);
  // Gets a new token for the task, even if it has one.
  void obtain(const TaskId& task, const core::model::VaultAccess& access,
              net::uv::Done<core::server::VaultGrant> done);
  void log_in(const core::model::VaultAccess& access, const std::string& identity,
              net::uv::Done<core::server::VaultGrant> done);
  // Finds the token that an earlier agent gave to the task. Errc::unavailable: Vault cannot say whether it is
  // valid; other errors: there is none, or it is no longer valid.
  void recover(const TaskId& task, const core::model::VaultAccess& access,
               net::uv::Done<core::server::VaultGrant> done);
  void take_over(const TaskId& task);
  // Writes the token to where the task expects it, and renews it from now on.
  void hand_over(const TaskId& task, const core::model::VaultAccess& access,
                 const core::server::VaultGrant& grant, net::uv::Done<core::Unit> done);
  void keep(const TaskId& task, const core::model::VaultAccess& access,
            const core::server::VaultGrant& grant);
  void renew_due();
  void renewed(const TaskId& task, const core::Result<core::server::VaultGrant>& answer);
  void later(const TaskId& task);  // Vault did not answer
  void replace(const TaskId& task);
  void react(const TaskId& task, const core::model::VaultAccess& access);
  void arm();

  net::uv::Loop& loop_;
  std::unique_ptr<vault::Api> api_;
  ServerLink& link_;
  core::Logger log_;
  NodeDriver* node_ = nullptr;
  std::unique_ptr<net::uv::Worker> worker_;  // created for the first token
  std::map<TaskId, Held> held_;
  VaultSecrets secrets_;
  std::optional<VaultHealth> health_;  // from serve() on
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
