// SPDX-License-Identifier: MPL-2.0
// How the servers find each other, form a cluster and stay in it. Each has a member of gossip,
// core/server/cluster/forming and core/server/cluster/autopilot, and this does for them what
// agent/server/cluster does. Gossip takes the same links as Raft's messages.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/server/cluster/autopilot.h"
#include "core/server/cluster/forming.h"
#include "tests/sim/network.h"
#include "tests/sim/server/node.h"
#include "tests/support/gossip_world.h"

namespace sim {

class Membership : public test::GossipWire, public test::GossipWatcher {
 public:
  // Both outlive it.
  Membership(World& world, Network& network, const Options& options);

  // The server has just started. `expect`: as bootstrap_expect.
  void start(Node& node, std::size_t expect);
  using test::GossipWire::start;  // not hidden by the above
  // From now on no packet is lost.
  void calm();

  core::Result<std::vector<core::gossip::Message>> open_packet(Member to, const core::gossip::Endpoint& from,
                                                               core::ByteView bytes) override;
  core::Result<core::gossip::Exchanged> open_exchange(Member to, const core::gossip::Endpoint& from,
                                                      core::ByteView bytes) override;
  void after_step(Member member, const core::gossip::Output& out) override;

 private:
  using Forming = core::server::Forming;
  struct Server {
    Node* node = nullptr;
    std::uint64_t life = 0;  // of the node, which the rest is of
    core::gossip::LamportTime clock;
    std::optional<Forming> forming;
    std::optional<core::server::Autopilot> autopilot;
    core::raft::Configuration configuration;  // see known()
    std::optional<core::ServerId> leader;
    std::uint64_t joins = 0;  // requests to join; only the last one's answer counts
    bool changing = false;    // it has asked Raft to change the configuration
    bool runs() const { return node->alive() && node->life() == life; }
  };
  template <class Answer>
  using Reply = std::function<void(const Answer&)>;

  Member member_of(Node& node);
  std::optional<Member> find(const core::ServerId& id) const;
  bool reaches(const core::gossip::Endpoint& from, Member to) const;
  Forming::Known known(Member number);
  void repeat(Member number, core::Duration pause, std::function<void()> work);
  template <class Answer>
  void ask(Member from, Member to, std::function<void(Reply<Answer>)> question, Reply<Answer> answered);

  void follow(Member number);
  void look_for_others(Member number);
  void look_for_cluster(Member number);
  void greet(Member number, const std::string& address);
  void met(Member number, Member other, const core::server::Greeting& greeting);
  void ask_to_join(Member number, Member other);
  void take_in(Member number, core::server::JoinCluster who, const Reply<core::Status>& reply);
  void look_after_servers(Member number);
  void change(Member number, core::raft::PeerChange change);

  World& world_;
  Network& network_;
  Options options_;
  test::GossipWorld gossip_;
  core::gossip::Ticket tickets_ = 0;
  std::vector<Server> servers_;  // by member
};

}  // namespace sim
