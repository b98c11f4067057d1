// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/certificates.h"

#include <algorithm>
#include <utility>

#include "core/features/machines/membership/ca_commands.h"
#include "core/features/machines/membership/ca_rotation.h"
#include "core/features/machines/membership/member_commands.h"
#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

// A machine that is away for half of the short one has to join again.
constexpr core::Duration kShortLifetime = 70s, kLongLifetime = 8760h;
constexpr core::Duration kRepairedWithin = 5s;

}  // namespace

bool Certificate::trusts(const std::string& authority) const {
  return std::ranges::find(authorities, authority) != authorities.end();
}

Renewer::Renewer(Fleet& fleet, Certificate& held, Call call)
    : fleet_(fleet),
      held_(held),
      call_(std::move(call)),
      timers_(fleet.world),
      renewal_(
          fleet.world,
          [this](Renewal::Output& out) {
            for (const auto& one : out.started)
              carry_out(one.request, renewal_.reply_to<Renewal::Replied>(one.id));
          },
          [&held]() -> core::Result<core::server::HeldCertificate> {
            return core::server::HeldCertificate{
                .valid_from = held.issued,
                .issued = held.issued,
                .expires = held.expires,
                .signs = held.member.role == core::model::MemberRole::server,
                .by_signer = held.issuer == held.authorities.front(),
                .authorities = held.authorities,
                .address = held.member.address,
                .server = held.member.role == core::model::MemberRole::server};
          },
          core::Logger{}) {
  renewal_.tell(Renewal::Changed{});
}

void Renewer::carry_out(const Renewal::Request& request, const Done<Response>& done) {
  if (std::holds_alternative<Renewal::Ask>(request)) return ask(done);
  if (const auto* asked = std::get_if<core::server::AskStanding>(&request))
    return ask_standing(asked->completed, done);
  if (const auto* step = std::get_if<Renewal::Adopt>(&request)) return adopt(*step, done);
  fleet_.authority.sign(held_, held_.authorities.front());
  done(Response());
}

void Renewer::adopt(const Renewal::Adopt& adopt, const Done<Response>& done) {
  using Step = core::server::AdoptionStep;
  const bool server = held_.member.role == core::model::MemberRole::server;
  if (server && timers_.rng().chance(adopt.step == Step::fetch_key ? 300 : 20))
    return done(core::Error{core::Errc::io, "the step has failed"});
  auto& keys = held_.keys;
  const auto& next = adopt.standing.new_authority;
  const auto require = [&](bool holds, const char* fault) {
    if (!holds) fleet_.require(held_.member.id + " " + fault);
  };
  if (adopt.step == Step::fetch_key) keys.of_authorities.insert(next);
  if (adopt.step == Step::install_gossip_key) keys.of_gossip.insert(next);
  if (adopt.step == Step::use_gossip_key) keys.gossips_with = next;
  if (adopt.step == Step::drop_old_gossip_keys) keys.of_gossip = {next};
  if (adopt.step == Step::use_wrapping_key) keys.wraps_with = next;
  if (adopt.step == Step::trust) held_.authorities = adopt.authorities;
  if (adopt.step == Step::drop_old_ca_key) keys.of_authorities = {next};
  if (adopt.step == Step::seal_kit) keys.sealed_in_kit = keys.wraps_with;
  if (adopt.step == Step::replace_root_key)
    require(keys.sealed_in_kit == next, "makes a root key that the recovery key does not open (I25)");
  require(keys.of_gossip.contains(keys.gossips_with), "has dropped the gossip key that it uses");
  done(Response());
}

void Renewer::ask(const Done<Response>& done) {
  if (!held_.valid(fleet_.world.wall()))
    return done(core::Error{core::Errc::denied, "the certificate is not valid"});
  auto member = held_.member;
  member.expires = {fleet_.world.wall() + fleet_.authority.lifetime()};
  call_([member](Node& server,
                 const Done<Answer>& reply) { server.submit(core::server::RenewMember{member}, reply); },
        timers_.guard([this, done](const core::Result<const Node*>& server) {
          if (!server.ok()) return done(server.error());
          fleet_.authority.sign(held_, fleet_.authority.of(**server).authorities.front());
          done(Response());
        }));
}

// Both the command and the barrier prove that the newest state is a leader's.
void Renewer::ask_standing(std::uint64_t completed, const Done<Response>& done) {
  const auto serve = [id = held_.member.id, completed](Node& server, const Done<Answer>& reply) {
    completed == 0 ? server.barrier(reply)
                   : server.submit(core::server::CompleteCaStep{id, completed}, reply);
  };
  call_(serve, timers_.guard([this, done](const core::Result<const Node*>& server) {
    if (!server.ok()) return done(server.error());
    const auto* leader = fleet_.cluster.leader();
    const bool leads = leader != nullptr && &fleet_.authority.of(*leader) == &held_;
    done(Response(core::server::standing_of(fleet_.observed.state(), held_.member.id, leads)));
  }));
}

Authority::Authority(Fleet& fleet)
    : fleet_(fleet), lifetime_(fleet.world.rng().chance(250) ? kShortLifetime : kLongLifetime) {
  for (const auto& node : fleet.cluster.nodes()) {
    const auto& name = node->name();
    servers_.push_back({*node, {{name, name, core::model::MemberRole::server, name + ":4646", {}}}});
    sign(servers_.back().certificate, kFirstCa);
  }
}

void Authority::sign(Certificate& held, const std::string& issuer) const {
  held.issued = fleet_.world.wall();
  held.expires = held.issued + lifetime_;
  held.issuer = issuer;
}

const Certificate& Authority::of(const Node& server) const {
  return std::ranges::find_if(servers_, [&](const Server& one) { return &one.node == &server; })->certificate;
}

void Authority::look() {
  for (auto& server : servers_) {
    if (!server.node.alive())
      server.renewer.reset();
    else if (server.life != server.node.life())
      start(server);
    if (!server.renewer || server.certificate.valid(fleet_.world.wall())) server.fine_at = fleet_.world.now();
  }
}

void Authority::start(Server& server) {
  server.life = server.node.life();
  server.renewer = std::make_unique<Renewer>(
      fleet_, server.certificate, [this, &node = server.node](Renewer::Serve serve, Done<const Node*> done) {
        fleet_.ask(&node, std::move(serve), [&node, done](const core::Result<Answer>& answer) {
          answer.ok() ? done(&node) : done(answer.error());
        });
      });
  // Without one it could not reach a leader.
  if (!server.certificate.valid(fleet_.world.wall()))
    fleet_.require(server.node.name() + " starts without signing its certificate");
}

void Authority::spoil(core::Rng& rng) {
  auto& server = servers_[rng.below(servers_.size())];
  if (!server.renewer) return;
  const auto wrong = rng.chance(500) ? 2 * lifetime_ : -2 * lifetime_;
  fleet_.world.say(server.node.name() + " has a certificate of another time");
  server.certificate.issued = fleet_.world.wall() + wrong;
  server.certificate.expires = server.certificate.issued + lifetime_;
  start(server);
}

std::string Authority::check_servers_valid() const {
  for (const auto& server : servers_)
    if (fleet_.world.now() - server.fine_at > kRepairedWithin)
      return server.node.name() + " runs without a valid certificate";
  return "";
}

std::string Authority::check_trust() const {
  const auto& state = fleet_.observed.state();
  const auto phase = core::server::ca_rotation_of(state).phase;
  if (phase == core::model::CaPhase::none) return "";
  std::vector<const Certificate*> members;
  for (const auto& server : servers_)
    if (!fleet_.cluster.retired(server.node)) members.push_back(&server.certificate);
  // A clone that has got the node of a silent machine is that member ("Cloned machines" in
  // docs/internals/client.md).
  for (const auto& machine : fleet_.machines)
    if (std::ranges::none_of(fleet_.clones, [&](const auto& clone) {
          return clone->last_beat.sent != core::Instant::min() &&
                 clone->certificate.member.id == machine->certificate.member.id;
        }))
      members.push_back(&machine->certificate);
  std::erase_if(members, [&](const Certificate* one) {
    const auto standing = core::server::standing_of(state, one->member.id, false);
    return !standing.listed || standing.removed;
  });
  for (const auto* one : members) {
    if (phase == core::model::CaPhase::done && one->trusts(kFirstCa))
      return "I23: the CA is replaced, but " + one->member.id + " trusts the old one";
    const auto& keys = one->keys;
    const auto is_server = [](const Certificate* of) {
      return of->member.role == core::model::MemberRole::server;
    };
    if (is_server(one) && !keys.of_authorities.contains(one->authorities.front()))
      return one->member.id + " lacks the key of the CA that signs";
    if (is_server(one) && phase == core::model::CaPhase::done &&
        (keys.of_authorities.contains(kFirstCa) || keys.of_gossip.contains(kFirstCa) ||
         keys.wraps_with == kFirstCa))
      return "I23: the CA is replaced, but " + one->member.id + " uses a key of the old one";
    for (const auto* other : members)
      if (!one->trusts(other->issuer) ||
          (is_server(one) && is_server(other) && !keys.of_gossip.contains(other->keys.gossips_with)))
        return "the rotation of the CA has made " + one->member.id + " refuse " + other->member.id;
  }
  return "";
}

}  // namespace sim::fleet
