// SPDX-License-Identifier: MPL-2.0
// The proofs that this server has made for requests that are still open (core/acl/proof.h), and the way to
// those of other servers.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "agent/server/raft_wire.h"
#include "core/acl/identity.h"
#include "net/rpc/client_pool.h"
#include "net/rpc/dispatcher.h"
#include "net/uv/lifetime.h"

namespace agent::server {

class Proofs {
 public:
  using LookUp = std::function<void(const std::string& shown, net::uv::Done<core::acl::Report>)>;
  // `pool` and `wire` outlive it.
  Proofs(core::ServerId self, net::rpc::ClientPool& pool, RaftWire& wire, LookUp look_up)
      : self_(std::move(self)), pool_(pool), wire_(wire), look_up_(std::move(look_up)) {}

  void serve(net::rpc::Dispatcher& dispatcher);
  // The proof is valid as long as the result lives. `shown` is for LookUp.
  std::shared_ptr<const std::string> issue(std::string shown, core::acl::ProofScope scope);
  // The present report on the token behind the proof, with the proof's scope.
  void resolve(const std::string& proof, net::uv::Done<core::acl::Report> done);

 private:
  struct Issued {
    std::string shown;
    core::acl::ProofScope scope;
  };
  void resolve_own(const std::string& proof, net::uv::Done<core::acl::Report> done);

  core::ServerId self_;
  net::rpc::ClientPool& pool_;
  RaftWire& wire_;
  LookUp look_up_;
  std::map<std::string, Issued> open_;  // by the digest of the proof
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
