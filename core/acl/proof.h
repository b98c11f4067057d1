// SPDX-License-Identifier: MPL-2.0
// Proofs: what a node gets in place of the token of a request that a server forwards to it.
//
//   user --token--> server --proof--> node --ResolveToken--> a server --> the server that made the proof
//
// A proof is a random number and the id of the server that made it. That server remembers the token and the
// scope until the request is over, so a proof needs no key and no clock. It contains dots like a workload
// identity, so a node asks the servers about it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/fields.h"
#include "core/base/id.h"

namespace core::acl {

// The one request for which a proof is valid.
struct ProofScope {
  NodeId node;
  std::string request;  // a digest of its method, target and body
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ProofScope::node);
    visit("Request", &ProofScope::request);
  }
};
ProofScope scope_of(NodeId node, std::string_view method, std::string_view target, std::string_view body);

// REQUIRES: `random` has no dot.
std::string proof_text(std::string_view random, const ServerId& issuer);
// Unset if the text is not a proof.
std::optional<ServerId> issuer_of(std::string_view text);

// The only refusal of a proof, whatever is wrong with it.
Error proof_refused();
// Errc::denied unless the request that has `arrived` is the one in the proof, and is not being served yet.
Status check_proof(const ProofScope& proven, const ProofScope& arrived, bool in_use);

// What an agent sends to a node in place of a request's token.
enum class Credential {
  none,
  proof,
  by_server,  // nothing: only servers make proofs, so the request goes to one
  unchanged,
};
struct Forwarded {
  std::string_view token;
  bool checked = false;    // the token was looked up: ACLs are enforced, and the route is not public
  bool on_server = false;  // the agent that forwards
};
Credential credential_for(const Forwarded& request);

}  // namespace core::acl
