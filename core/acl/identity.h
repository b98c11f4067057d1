// SPDX-License-Identifier: MPL-2.0
// Finds the token of a secret, by its digest, and what it may do. A Report is the part of the state about a
// token, in a form that can be sent to agents without the state; identify() turns it into an Identity, which
// answers questions about rights.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/acl/proof.h"
#include "core/acl/rights.h"
#include "core/model/access/acl.h"
#include "core/model/view.h"

namespace core::acl {

struct Report {
  std::string accessor, name;  // empty: anonymous
  bool manages = false;
  Timestamp expires;                         // unset: never expires
  std::vector<model::AclPolicy> policies;    // of the token and of its roles
  std::optional<model::Workload> task = {};  // that the token was signed for
  std::vector<std::string> roles = {};       // their ids
  std::optional<ProofScope> proof = {};      // a proof was shown in the token's place
  bool servers_prove = false;                // without it, a client of release 0.6 gives tokens to nodes
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AccessorID", &Report::accessor);
    visit("Name", &Report::name);
    visit("Management", &Report::manages);
    visit("ExpirationTime", &Report::expires);
    visit("Policies", &Report::policies);
    visit("Task", &Report::task);
    visit("Roles", &Report::roles);
    visit("Proof", &Report::proof);
    visit("ServersProve", &Report::servers_prove);
  }
};

struct Identity {
  std::string accessor, name;
  std::vector<std::string> policies;  // their names
  std::vector<std::string> roles;     // their ids
  Timestamp expires;
  Rights rights;
  std::string stamp;                     // changes whenever the token's report does, and with it its rights
  std::optional<ProofScope> proof = {};  // as in the Report: the rights hold for that request only
  bool expired(WallTime now) const { return expires.at.set() && expires.at <= now; }
};
using IdentityPtr = std::shared_ptr<const Identity>;

// An empty `secret_digest` means a request without a token: it has the rights of the policy "anonymous", if
// that exists. Errc::denied if the token does not exist, or if it or one of its roles or policies cannot be
// read.
Result<Report> look_up(const model::StateView& view, const std::string& secret_digest);
// A task has the policies that are attached to it, and those too damaged to tell whom they are attached to.
Report look_up(const model::StateView& view, const model::Workload& task);
// If one of the policies cannot be parsed, the identity has no rights at all: that policy may deny what the
// others allow.
IdentityPtr identify(const Report& report);

}  // namespace core::acl
