// SPDX-License-Identifier: MPL-2.0
// Finds out who a token belongs to, by this server's state. Results are cached while they hold
// (known_tokens.h), and so are verified signatures, so most requests need only one hash lookup.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "agent/server/keys/known_tokens.h"
#include "agent/server/keys/proofs.h"
#include "agent/server/queries/queries.h"
#include "agent/server/server_driver.h"
#include "core/acl/identity.h"
#include "core/server/rpc/identity_claims.h"
#include "net/uv/lifetime.h"

namespace agent::server {

class Identities {
 public:
  // All outlive this.
  Identities(net::uv::Loop& loop, ServerDriver& driver, Queries& queries, Secrets& secrets,
             net::rpc::ClientPool& pool, RaftWire& wire);

  void serve(net::rpc::Dispatcher& dispatcher) { proofs_.serve(dispatcher); }

  // Errc::denied: the token does not exist or has expired. An unknown token is looked up again once this
  // server's state is current, since it may have been created a moment ago on another server.
  void identify(std::string_view secret, net::uv::Done<core::acl::IdentityPtr> done);
  // See Gateway::identity_now().
  core::acl::IdentityPtr now(std::string_view secret);
  // Looks a token up in the state, for agents that have no state. `shown`: the digest of its secret, or
  // the whole identity of a task. Looked up again as by identify().
  void report(const std::string& shown, net::uv::Done<core::acl::Report> done);
  // Answers a client's ResolveToken, which may also show a proof that was made for that client's node.
  void report(const core::server::Query& asked, net::uv::Done<core::acl::Report> done);
  // As identify(), but it accepts proofs too. The caller must check their scope.
  void identify_forwarded(std::string_view secret, net::uv::Done<core::acl::IdentityPtr> done);
  std::shared_ptr<const std::string> prove(std::string_view secret, core::acl::ProofScope scope);
  core::acl::IdentityPtr of_task(const core::model::Workload& task);

 private:
  // A workload identity whose signature is right.
  struct Signed {
    core::server::TaskClaims claims;
    core::acl::IdentityPtr rights;    // of the task, when `identity` was made; null: none was
    core::acl::IdentityPtr identity;  // the same rights, with the task's name
  };
  struct Running {
    Signed* token;
    core::model::Workload task;
  };
  core::Result<core::acl::Report> report(const std::string& shown);
  core::Result<core::acl::IdentityPtr> find(std::string_view secret);
  Signed* verified(std::string_view token);
  // Accepts the workload identity that servers signed for a task, while the task runs.
  core::Result<Running> task_of(std::string_view token);
  core::acl::Report report(const Running& running) const;
  // Whether another server may know more than this one.
  bool may_be_behind() const { return !driver_.leads() || !driver_.alone(); }
  core::Result<core::acl::IdentityPtr> living(const core::acl::IdentityPtr& identity) const;

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  Queries& queries_;
  Secrets& secrets_;
  Proofs proofs_;
  KnownTokens known_;
  std::map<std::string, Signed, std::less<>> signed_;  // by token
  std::vector<core::model::RootKeyPtr> signing_keys_;  // with which those were verified
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
