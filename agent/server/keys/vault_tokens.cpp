// SPDX-License-Identifier: MPL-2.0
#include "agent/server/keys/vault_tokens.h"

#include <algorithm>
#include <utility>

#include "net/http/message.h"

namespace agent::server {
namespace {

using core::Errc;
using core::Error;

constexpr core::Duration kRenewSoonest = std::chrono::seconds(10), kRenewLatest = std::chrono::hours(24);

}  // namespace

VaultTokens::VaultTokens(net::uv::Loop& loop, std::unique_ptr<vault::Api> api, core::Logger logger)
    : loop_(loop), api_(std::move(api)), log_(std::move(logger)), renew_at_(loop, [this] { renew(); }) {
  if (api_ && !api_->config().token.empty()) renew_at_.arm(loop_.now());
}

void VaultTokens::renew() {
  api_->send({.method = vault::Request::Method::post,
              .path = "auth/token/renew-self",
              .token = api_->config().token.text,
              .body = "{}"},
             lifetime_.guard([this](const core::Result<std::string>& answer) {
               const auto grant = answer.ok() ? core::vault::parse_grant(*answer)
                                              : core::Result<core::vault::Grant>(answer.error());
               if (grant.ok()) {
                 retry_.reset();
                 // A root token, or one that does not expire, needs no renewal.
                 if (grant->renewable && grant->lease > core::Duration::zero())
                   renew_at_.arm(loop_.now() + std::clamp(grant->lease / 2, kRenewSoonest, kRenewLatest));
                 return;
               }
               const auto code = grant.error().code;
               if (retry_.failures() == 0)
                 LOG(log_, warn, "cannot renew the agent's Vault token", {"error", grant.error()});
               if (code == Errc::unavailable) renew_at_.arm(loop_.now() + retry_.next());
             }));
}

void VaultTokens::make(const core::model::Allocation& alloc, const std::string& task,
                       const core::model::VaultAccess& access, net::uv::Done<core::vault::Grant> done) {
  if (!api_ || api_->config().token.empty())
    return loop_.defer([done = std::move(done)]() mutable {
      done(Error{Errc::unsupported,
                 "the servers have no Vault token (vault.token) and sign no identities for it "
                 "(vault.default_identity)"});
    });
  const auto& role = access.role.empty() ? api_->config().create_from_role : access.role;
  core::json::Writer w;
  const auto text = [&](const char* name, std::string_view value) {
    w.key(name);
    w.string(value);
  };
  w.begin_object();
  if (!access.policies.empty()) {
    w.key("policies");
    w.begin_array();
    for (const auto& policy : access.policies) w.string(policy);
    w.end_array();
  }
  text("ttl", std::to_string(
                  std::chrono::duration_cast<std::chrono::seconds>(api_->config().task_token_ttl).count()) +
                  "s");
  text("display_name", alloc.id.text + "-" + task);
  w.key("renewable");
  w.boolean(true);
  w.key("meta");
  w.begin_object();
  text("AllocationID", alloc.id.text);
  text("JobID", alloc.job_id.text);
  text("TaskGroup", alloc.task_group);
  text("Task", task);
  text("Namespace", alloc.ns);
  text("NodeID", alloc.node_id.text);
  w.end_object();
  w.end_object();
  api_->send({.method = vault::Request::Method::post,
              .path = "auth/token/create" + (role.empty() ? "" : "/" + net::http::percent_encode(role)),
              .token = api_->config().token.text,
              .body = w.take(),
              .ns = access.ns},
             [done = std::move(done)](const core::Result<std::string>& answer) mutable {
               answer.ok() ? done(core::vault::parse_grant(*answer)) : done(answer.error());
             });
}

}  // namespace agent::server
