// SPDX-License-Identifier: MPL-2.0
// The order of a removal's steps. The leader follows it (removals.h).
#pragma once

#include "core/features/machines/model/removal.h"

namespace core::server {

// The current state of the machine's node, server and certificate.
struct RemovalFacts {
  enum class Node {
    gone,      // purged, or the machine never had a node
    rejoined,  // the node now belongs to a new certificate
    eligible,  // an operator has ended the drain
    busy,      // it has work, and no drain
    draining,
    drained  // drained, or down, so that nothing can move
  };
  enum class Server {
    gone,        // it is not in the Raft configuration
    last,        // the only voter
    needed,      // without it, the voters that answer would be no majority
    leader,      // it is the leader, and the others have a majority without it
    dispensable  // it is not the leader, and the others have a majority without it
  };
  Node node = Node::gone;
  Server server = Server::gone;
  bool certified = false;  // its certificate is not revoked
};

enum class RemovalStep { wait, drain, cancel, abandon, refuse, detach, hand_over, take_vote, revoke, purge };

// `detach` ends the stage `draining`, if no data would be lost. `cancel`, `abandon`, `refuse` and `purge` end
// the removal. REQUIRES: the stage is draining or detaching.
inline RemovalStep next_removal_step(model::RemovalStage stage, const RemovalFacts& facts) {
  using Node = RemovalFacts::Node;
  using Server = RemovalFacts::Server;
  if (facts.server == Server::last) return RemovalStep::refuse;
  if (facts.node == Node::rejoined) return RemovalStep::abandon;
  if (stage == model::RemovalStage::draining) {
    if (facts.node == Node::eligible) return RemovalStep::cancel;
    if (facts.node == Node::busy) return RemovalStep::drain;
    return facts.node == Node::draining ? RemovalStep::wait : RemovalStep::detach;
  }
  // Remove the server from Raft before revoking its certificate: without that, one of two voters could not
  // commit its own removal.
  if (facts.server == Server::needed) return RemovalStep::wait;
  if (facts.server == Server::leader) return RemovalStep::hand_over;
  if (facts.server == Server::dispensable) return RemovalStep::take_vote;
  return facts.certified ? RemovalStep::revoke : RemovalStep::purge;
}

inline constexpr const char* kRemovalCancelled = "the node was made eligible again";
inline constexpr const char* kRemovalOfLastVoter = "it is the last server that votes";

}  // namespace core::server
