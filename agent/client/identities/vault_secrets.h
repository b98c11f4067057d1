// SPDX-License-Identifier: MPL-2.0
// Reads secrets from Vault for templates, with the token of the task that asks. A secret whose lease can be
// renewed is renewed instead of being read again, so that its credentials stay the same.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "agent/client/identities/vault_answers.h"
#include "agent/client/node_driver.h"
#include "agent/vault/vault_api.h"

namespace agent::client {

class VaultSecrets {
 public:
  // Returns a request that has only the task's token and namespace; nothing if the task has no token.
  using AskAs = std::function<std::optional<vault::Ask>(const core::client::TaskId&)>;

  // `api` must outlive the object. It may be null if no task ever has a token.
  VaultSecrets(net::uv::Loop& loop, vault::Api* api, AskAs ask_as);

  // For the task that `need` names (see TemplateSources::Ask).
  void read(const core::tmpl::Need& need, net::uv::Done<SourceAnswer> done);
  // Forgets the task's leases, which end with its token.
  void forget(const core::client::TaskId& task);

 private:
  // Sends `what` with the token of the task that `need` names. Errc::unavailable if it has none.
  void ask(const core::tmpl::Need& need, vault::Ask what, net::uv::Done<std::string> done);
  void renew(const core::tmpl::Need& need, const core::tmpl::Lease& lease, net::uv::Done<SourceAnswer> done);
  // Asks which engine has the path, and reads from there.
  void locate(const core::tmpl::Need& need, net::uv::Done<SourceAnswer> done);
  void fetch(const core::tmpl::Need& need, const std::string& path, net::uv::Done<SourceAnswer> done);
  core::Result<SourceAnswer> fetched(const core::tmpl::Need& need, const core::Result<std::string>& answer);

  net::uv::Loop& loop_;
  vault::Api* api_;
  AskAs ask_as_;
  std::map<core::tmpl::Need, LeasedSecret> leased_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
