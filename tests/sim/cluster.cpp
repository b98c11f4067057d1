// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/cluster.h"

#include <algorithm>

#include "tests/sim/checks/checkers.h"

namespace sim {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kWatchPause = 100ms;
// The longest pause between two attempts of a server to get lost data from the others.
constexpr core::Duration kRepairPause = 500ms;
// The pause between two attempts to make every server a member again.
constexpr core::Duration kMemberPause = 300ms;
// The ticket of an operator's request whose outcome is not looked at.
constexpr core::server::Ticket kNobody = 0;

core::raft::Peer peer_of(const Node& node) {
  return {.id = node.id(), .address = node.name() + ":4647", .voter = true};
}

}  // namespace

Cluster::Cluster(World& world, Ledger& ledger, const Options& options)
    : world_(world),
      options_(options),
      rng_(world.rng().fork()),
      network_(world, options.network,
               [this](const core::ServerId& to, const core::raft::Received& message) {
                 find(to).receive(message, find(message.from).level());
               }),
      membership_(world, network_, options) {
  for (std::size_t i = 1; i <= options.servers; ++i)
    nodes_.push_back(std::make_unique<Node>(
        world, ledger, "server-" + std::to_string(i), options,
        [this](const core::ServerId& from, const core::raft::Envelope& envelope) {
          network_.send(from, envelope);
        },
        [this](const auto&... write) { pass_on(write...); }));
  for (auto& node : nodes_) node->start_again = [this](Node& ended) { start(ended); };
}

Node& Cluster::find(const core::ServerId& id) const {
  const auto at =
      std::find_if(nodes_.begin(), nodes_.end(), [&](const auto& node) { return node->id() == id; });
  ASSERT(at != nodes_.end());
  return **at;
}

void Cluster::pass_on(const core::ServerId& from, const core::ServerId& to, core::server::Command command,
                      core::RequestId id, const Node::AnswerDone& done) {
  network_.carry(from, to, [this, from, to, command = std::move(command), id, done] {
    find(to).take_over(from, command, id,
                       [this, from, to, done](const core::Result<core::server::Answer>& answer) {
                         network_.carry(to, from, [done, answer] { done(answer); });
                       });
  });
}

void Cluster::start() {
  for (auto& node : nodes_) start(*node);
}

void Cluster::start(Node& node) {
  if (node.server_up() || retired(node)) return;
  const auto started = node.start();
  if (!started.ok()) {
    world_.say(node.name() + " does not start: " + started.error().detail);
    if (node.repairing()) return repair(node);
    // After a failed read SQLite reports the schema as malformed, so corruption counts only if no disk call
    // failed. The next start must then succeed.
    if (started.error().code == core::Errc::corrupt && !node.disk_failed())
      world_.fail(node.name() + " refuses to start: " + started.error().detail);
    return;
  }
  const bool founds =
      std::any_of(nodes_.begin(), nodes_.begin() + static_cast<std::ptrdiff_t>(options_.founders),
                  [&](const auto& one) { return one.get() == &node; });
  membership_.start(node, founds ? options_.founders : 0);
  watch(node, {});
}

void Cluster::retire(Node& node) {
  if (retired_.insert(&node).second && node.server_up()) node.cut_power(test::kCrashes[0]);
}

// Repeats until the server has got all lost data back.
void Cluster::repair(Node& node) {
  world_.after(world_.rng().jitter(kRepairPause), [this, &node, life = node.life()] {
    if (node.life() != life || !node.repairing()) return;
    const bool done = node.repair(nodes_);
    if (!node.repairing()) return;
    if (!done) return repair(node);
    node.leave_repair();
    start(node);
  });
}

void Cluster::break_connections(const Node& node) {
  for (const auto& other : nodes_) {
    if (other.get() == &node || rng_.chance(200)) continue;
    world_.after(rng_.jitter(options_.network.delay),
                 [&other = *other, id = node.id()] { other.operate(core::raft::PeerUnreachable{id}); });
  }
}

void Cluster::change_members(Node& asked) {
  if (!asked.alive()) return;
  const auto& node = *nodes_[rng_.below(nodes_.size())];
  if (node.id().empty()) return;
  core::raft::PeerChange change = core::raft::RemovePeer{node.id()};
  if (!asked.server().status().configuration.is_voter(node.id())) change = core::raft::AddPeer{peer_of(node)};
  asked.operate(core::raft::PeerChangeAsked{std::move(change), kNobody});
}

void Cluster::move_leadership(Node& asked) {
  asked.operate(core::raft::TransferAsked{std::nullopt, kNobody});
}

// A server that operators removed while it ran does not come back by itself.
void Cluster::bring_back_members() {
  auto* const asked = leader();
  bool all = asked != nullptr;
  for (const auto& node : nodes_) {
    if (!asked || node->id().empty() || asked->server().status().configuration.is_voter(node->id())) continue;
    all = false;
    asked->operate(core::raft::PeerChangeAsked{core::raft::AddPeer{peer_of(*node)}, kNobody});
  }
  if (!all) world_.after(kMemberPause, [this] { bring_back_members(); });
}

// Regularly checks the invariants that must hold at any time.
void Cluster::watch(Node& node, core::Index seen) {
  world_.after(kWatchPause, [this, &node, seen, life = node.life()] {
    if (!node.alive() || node.life() != life) return break_connections(node);
    if (node.server().loading()) return watch(node, seen);
    const auto& view = *node.server().view();
    if (view.index() > seen)
      if (auto breach = check_placements(view); !breach.empty())
        return world_.fail(node.name() + ": " + breach);
    watch(node, view.index());
  });
}

void Cluster::heal() {
  network_.heal();
  network_.calm();
  membership_.calm();
  for (auto& node : nodes_) {
    node->calm();
    // A disk operation that has just failed may not have been reported yet. The server ends when it is.
    if (node->server_up() && node->disk_failed())
      world_.after(std::chrono::seconds(1), [this, &node] { start(*node); });
    start(*node);
  }
  if (options_.faults.members) bring_back_members();
}

Node* Cluster::leader() const {
  Node* found = nullptr;
  for (const auto& node : nodes_) {
    if (!node->alive() || !node->server().leads()) continue;
    if (!found || node->server().status().term > found->server().status().term) found = node.get();
  }
  return found;
}

Node* Cluster::any() const {
  std::vector<Node*> up;
  for (const auto& node : nodes_)
    if (node->alive()) up.push_back(node.get());
  return one_of(up);
}

Node* Cluster::claimant() const {
  std::vector<Node*> claim;
  for (const auto& node : nodes_)
    if (node->alive() && node->server().leads()) claim.push_back(node.get());
  return one_of(claim);
}

Node* Cluster::one_of(const std::vector<Node*>& nodes) const {
  return nodes.empty() ? nullptr : nodes[rng_.below(nodes.size())];
}

}  // namespace sim
