// SPDX-License-Identifier: MPL-2.0
// Creates Vault tokens for tasks, with the policies that their jobs name. It uses the agent's own token
// (vault.token), which it keeps renewing. The tasks' tokens are children of that one, so Vault revokes them
// when it ends.
#pragma once

#include <memory>
#include <string>

#include "agent/vault/vault_api.h"
#include "core/base/backoff.h"
#include "core/base/log.h"
#include "core/model/alloc/alloc.h"
#include "core/model/job/identity.h"
#include "core/server/rpc/vault_grant.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace agent::server {

class VaultTokens {
 public:
  VaultTokens(net::uv::Loop& loop, std::unique_ptr<vault::Api> api, core::Logger logger);

  // Errors: those of Vault; unsupported: this server has no Vault token.
  void make(const core::model::Allocation& alloc, const std::string& task,
            const core::model::VaultAccess& access, net::uv::Done<core::vault::Grant> done);

 private:
  void renew();

  net::uv::Loop& loop_;
  std::unique_ptr<vault::Api> api_;  // null: no Vault is configured
  core::Logger log_;
  net::uv::Timer renew_at_;
  core::Backoff retry_{std::chrono::seconds(10), std::chrono::minutes(5)};
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
