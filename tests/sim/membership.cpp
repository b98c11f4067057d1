// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/membership.h"

#include <algorithm>
#include <map>
#include <utility>

#include "agent/server/cluster/departed.h"
#include "agent/server/cluster/server_tags.h"
#include "core/server/rpc/passing_on.h"

namespace sim {
namespace {

using namespace std::chrono_literals;
using core::Error;
using core::Status;
using core::server::Greeting;
using core::server::JoinCluster;

// How often a server's process is looked at: whether it has ended or is paused, and what forming has to do.
constexpr core::Duration kMembershipPoll = 20ms;
constexpr core::Duration kLookForOthers = 1s, kLookAfterServers = 1s, kJoinTimeout = 5s;
// Short, so that servers are promoted and removed while there are faults.
constexpr core::Duration kStable = 1s;

test::GossipNetwork network_for(const NetworkOptions& options) {
  test::GossipNetwork out;
  out.loss_per_mille = options.lost_per_mille;
  out.duplicate_per_mille = options.doubled_per_mille;
  out.delay_max = std::max(out.delay_max, options.delay);
  return out;
}

std::string address_of(const Node& node) { return node.name() + ":4647"; }

}  // namespace

Membership::Membership(World& world, Network& network, const Options& options)
    : world_(world),
      network_(network),
      options_(options),
      gossip_(world, *this, network_for(options.network), core::gossip::lan()) {
  gossip_.watch(*this);
}

void Membership::calm() { gossip_.set_network(network_for({.delay = options_.network.delay})); }

// ---- the network ---------------------------------------------------------------------------------

// Servers choose their ids when they start for the first time, so there is no member before that.
Membership::Member Membership::member_of(Node& node) {
  if (const auto known = find(node.id())) return *known;
  const agent::server::ServerTags tags{.region = "global",
                                       .datacenter = "dc1",
                                       .build = "1",
                                       .id = node.id(),
                                       .rpc_host = node.name(),
                                       .rpc_port = 4647};
  servers_.emplace_back().node = &node;
  return gossip_.add({.name = node.name(),
                      .tags = agent::server::to_tags(tags),
                      .region = 0,
                      .drift_per_mille = node.drift_per_mille()});
}

std::optional<Membership::Member> Membership::find(const core::ServerId& id) const {
  for (Member i = 0; i < servers_.size(); ++i)
    if (servers_[i].node->id() == id) return i;
  return std::nullopt;
}

bool Membership::reaches(const core::gossip::Endpoint& from, Member to) const {
  for (Member i = 0; i < servers_.size(); ++i)
    if (gossip_.endpoint(i) == from) return network_.carries(servers_[i].node->id(), servers_[to].node->id());
  return false;
}

core::Result<std::vector<core::gossip::Message>> Membership::open_packet(Member to,
                                                                         const core::gossip::Endpoint& from,
                                                                         core::ByteView bytes) {
  if (!reaches(from, to)) return Error{core::Errc::unavailable, "the link is cut"};
  return GossipWire::open_packet(to, from, bytes);
}

core::Result<core::gossip::Exchanged> Membership::open_exchange(Member to, const core::gossip::Endpoint& from,
                                                                core::ByteView bytes) {
  if (!reaches(from, to)) return Error{core::Errc::unavailable, "the link is cut"};
  return GossipWire::open_exchange(to, from, bytes);
}

// Asks another server. The question gets the function that answers it; neither may arrive.
template <class Answer>
void Membership::ask(Member from, Member to, std::function<void(Reply<Answer>)> question,
                     Reply<Answer> answered) {
  const auto asker = servers_[from].node->id(), asked = servers_[to].node->id();
  const Reply<Answer> reply = [=, this, life = servers_[from].life](const Answer& answer) {
    network_.carry(asked, asker, [=, this] {
      auto& self = servers_[from];
      if (self.life == life && self.runs()) self.node->when_awake([=] { answered(answer); }, asked.text);
    });
  };
  network_.carry(asker, asked, [=, this] {
    if (auto& other = servers_[to]; other.runs())
      other.node->when_awake([=] { question(reply); }, asker.text);
  });
}

// ---- a server's process --------------------------------------------------------------------------

void Membership::start(Node& node, std::size_t expect) {
  const auto number = member_of(node);
  auto& self = servers_[number];
  self.life = node.life();
  self.forming.emplace(
      Forming::Options{.self = node.id(), .address = address_of(node), .expect = expect, .peers = {}},
      node.clock());
  self.autopilot.emplace(core::server::AutopilotSettings{
      .cleanup_dead_servers = !options_.faults.rot,  // another server must keep what rots
      .last_contact_threshold = 2 * (options_.heartbeat_interval() + options_.network.delay),
      .stabilization_time = kStable});
  self.leader.reset();
  self.changing = false;
  if (expect == 1) {
    core::raft::Configuration alone;
    alone.put({.id = node.id(), .address = address_of(node), .voter = true});
    node.bootstrap(alone);
  }
  gossip_.restart(number, {.elsewhere = false, .clock = self.clock, .as_another = false});
  follow(number);
  look_for_others(number);
  repeat(number, kLookForOthers, [this, number] { look_for_others(number); });
  repeat(number, kLookAfterServers, [this, number] { look_after_servers(number); });
}

void Membership::repeat(Member number, core::Duration pause, std::function<void()> work) {
  world_.after(pause, [this, number, pause, work = std::move(work), life = servers_[number].life] {
    const auto& self = servers_[number];
    if (self.life != life || !self.runs()) return;
    if (!self.node->paused()) work();
    repeat(number, pause, work);
  });
}

void Membership::follow(Member number) {
  world_.after(kMembershipPoll, [this, number, life = servers_[number].life] {
    const auto& self = servers_[number];
    if (self.life != life) return;
    if (!self.runs()) return gossip_.crash(number);
    if (self.node->paused()) {
      gossip_.pause(number);
    } else {
      gossip_.resume(number);
      look_for_cluster(number);
    }
    follow(number);
  });
}

void Membership::look_for_others(Member number) {
  if (gossip_.gossip(number).members().size() > 1) return;
  std::vector<core::gossip::Endpoint> others;
  for (Member i = 0; i < servers_.size(); ++i)
    if (i != number) others.push_back(gossip_.endpoint(i));
  if (!others.empty()) gossip_.feed(number, core::gossip::JoinAsked{++tickets_, std::move(others)});
}

void Membership::after_step(Member member, const core::gossip::Output& out) {
  using core::gossip::Change;
  auto& self = servers_[member];
  if (!self.runs()) return;
  self.clock = gossip_.gossip(member).counts().clock;
  for (const auto& event : out.events) {
    const auto other = agent::server::server_in(event.member);
    if (!other || other->id == self.node->id()) continue;
    const auto address = other->rpc_address();
    if (event.change == Change::left || event.change == Change::reaped) self.forming->forget(address);
    if (event.change != Change::joined && event.change != Change::updated) continue;
    if (self.forming->add(address, known(member), self.node->clock())) greet(member, address);
  }
}

// ---- beginning and joining a cluster -------------------------------------------------------------

Membership::Forming::Known Membership::known(Member number) {
  auto& self = servers_[number];
  auto status = self.node->server().status();
  self.configuration = std::move(status.configuration);
  return {self.configuration, self.node->machine().cluster_id(), self.node->server().leads(), !status.leader};
}

void Membership::look_for_cluster(Member number) {
  auto& self = servers_[number];
  const auto now = self.node->clock();
  if (auto leader = self.node->server().status().leader; leader != self.leader) {
    self.leader = std::move(leader);
    self.forming->look(known(number), now);
  }
  const auto round = self.forming->take_due(known(number), now);
  if (!round) return;
  if (round->correction) world_.fail(self.node->name() + " corrects an address that never changed");
  for (const auto& address : round->greet) greet(number, address);
  for (const auto& peer : std::vector(self.configuration.peers)) greet(number, peer.address);
}

void Membership::greet(Member number, const std::string& address) {
  const auto other = std::find_if(servers_.begin(), servers_.end(),
                                  [&](const Server& one) { return address_of(*one.node) == address; });
  if (other == servers_.end() || other->node == servers_[number].node) return;
  const auto to = static_cast<Member>(other - servers_.begin());
  ask<Greeting>(
      number, to,
      [this, to, greeting = servers_[number].forming->greeting(known(number))](const Reply<Greeting>& reply) {
        reply(servers_[to].forming->answer_to(greeting, known(to)));
      },
      [this, number, to](const Greeting& answer) { met(number, to, answer); });
}

void Membership::met(Member number, Member other, const Greeting& greeting) {
  auto& self = servers_[number];
  if (const auto fit = Forming::judge(greeting, greeting.address, known(number)); !fit.ok())
    return world_.fail(self.node->name() + " refuses " + greeting.address + ": " + fit.error().detail);
  auto move = self.forming->met(greeting, known(number), self.node->clock());
  if (std::holds_alternative<Forming::Join>(move)) return ask_to_join(number, other);
  if (std::holds_alternative<Forming::Crowd>(move))
    return world_.fail(self.node->name() + " meets more servers than there are");
  if (const auto* begin = std::get_if<Forming::Begin>(&move)) self.node->bootstrap(begin->servers);
}

void Membership::ask_to_join(Member number, Member other) {
  const auto attempt = ++servers_[number].joins;
  const Reply<Status> answered = [this, number, attempt](const Status& taken_in) {
    auto& self = servers_[number];
    if (self.joins != attempt || !self.runs()) return;
    ++self.joins;
    self.forming->joined(taken_in.ok());
  };
  world_.after(kJoinTimeout, [answered] { answered(Error{core::Errc::timeout, "no answer"}); });
  ask<Status>(
      number, other,
      [this, other, who = servers_[number].forming->join_request()](const Reply<Status>& reply) {
        take_in(other, who, reply);
      },
      answered);
}

void Membership::take_in(Member number, JoinCluster who, const Reply<Status>& reply) {
  auto& node = *servers_[number].node;
  if (!node.server().leads()) {
    const auto id = node.server().status().leader;
    const auto leader = id ? find(*id) : std::nullopt;
    const auto passed = core::server::for_leader(std::move(who), leader.has_value());
    if (!passed.ok()) return reply(passed.error());
    return ask<Status>(
        number, *leader,
        [this, leader = *leader, who = *passed](const Reply<Status>& back) { take_in(leader, who, back); },
        reply);
  }
  if (auto change = Forming::taking_in(who, known(number)))
    node.change_peers(std::move(*change), reply);
  else
    reply(core::ok_status());
}

// ---- who votes, and who is gone ------------------------------------------------------------------

void Membership::look_after_servers(Member number) {
  auto& self = servers_[number];
  if (!self.node->server().leads()) return self.autopilot->rest();
  const auto status = self.node->server().status();
  const auto& members = gossip_.gossip(number).members();
  std::map<core::ServerId, core::server::Autopilot::Heard> heard;
  members.for_each([&](const core::gossip::Member& member) {
    if (const auto server = agent::server::server_in(member))
      heard.insert_or_assign(server->id, core::server::Autopilot::Heard{member.lives(), member.changed_at});
  });
  const auto advice = self.autopilot->look(status, heard, self.node->clock());
  for (const auto& id : advice.take_out) {
    world_.say(self.node->name() + " gives up " + servers_[*find(id)].node->name());
    gossip_.force_leave(number, *find(id));
  }
  if (self.changing) return;
  if (const auto gone = agent::server::departed(members, status.configuration))
    change(number, core::raft::RemovePeer{*gone});
  else if (!advice.promote.empty())
    change(number, core::raft::PromotePeer{advice.promote.front()});
}

void Membership::change(Member number, core::raft::PeerChange change) {
  auto& self = servers_[number];
  self.changing = true;
  self.node->change_peers(std::move(change), [this, number, life = self.life](const Status&) {
    if (servers_[number].life == life) servers_[number].changing = false;
  });
}

}  // namespace sim
