// SPDX-License-Identifier: MPL-2.0
#include "agent/server/cluster/membership.h"

#include <algorithm>
#include <utility>

#include "core/base/fields.h"
#include "core/server/cluster/problems.h"
#include "core/server/rpc/methods.h"
#include "net/rpc/answer.h"

namespace agent::server {
namespace {

using namespace std::chrono_literals;
using core::Errc;
using core::Error;
using core::server::AskAutopilot;
using core::server::AutopilotReport;
using core::server::HandedOver;
using core::server::HandOver;
using core::server::RemoveServer;
using core::server::ServerName;

// A change must be committed by a majority, possibly after an election.
constexpr core::Duration kTimeout = 30s;

ServerName name_of(const core::raft::Peer& peer) { return {.id = peer.id, .address = peer.address}; }

// Sends the result to the server that forwarded the request.
template <class Answer>
net::uv::Done<Answer> answer_to(const net::rpc::Reply& reply) {
  return [reply](core::Result<Answer> answer) {
    if (!answer.ok()) return reply.fail(answer.error());
    if constexpr (std::is_same_v<Answer, core::Unit>)
      reply.ok("{}");
    else
      reply.ok(core::to_compact_json(*answer));
  };
}

}  // namespace

core::Result<core::raft::Peer> Membership::find(const ServerName& name) const {
  const auto& peers = driver_.configuration().peers;
  const auto at = std::find_if(peers.begin(), peers.end(), [&](const core::raft::Peer& peer) {
    return name.id.text.empty() ? peer.address == name.address : peer.id == name.id;
  });
  if (at != peers.end()) return *at;
  const auto what = name.id.text.empty() ? "address \"" + name.address : "id \"" + name.id.text;
  return Error{Errc::not_found, what + "\" was not found in the Raft configuration"};
}

template <class Answer, class Ask>
void Membership::on_leader(Ask ask, net::uv::Done<Answer> done) {
  const bool passed_on = std::exchange(ask.passed_on, true);
  const net::uv::SharedDone answer(std::move(done));  // for whichever server turns out to lead
  requests_.submit(
      {.passed_on = passed_on,
       .method = Ask::kMethod,
       .body = core::to_compact_json(ask),
       .options = {.timeout = kTimeout, .repeatable = std::is_same_v<Ask, AskAutopilot>},
       .carry_out = [this, ask, answer] { carry_out(ask, answer); },
       .answered =
           [answer](const core::Result<core::Bytes>& body) { answer(net::rpc::decoded<Answer>(body)); }});
}

void Membership::remove(RemoveServer which, net::uv::Done<core::Unit> done) {
  on_leader<core::Unit>(std::move(which), std::move(done));
}

void Membership::hand_over(HandOver ask, net::uv::Done<HandedOver> done) {
  on_leader<HandedOver>(std::move(ask), std::move(done));
}

void Membership::report(AskAutopilot ask, net::uv::Done<AutopilotReport> done) {
  on_leader<AutopilotReport>(ask, std::move(done));
}

void Membership::carry_out(const RemoveServer& which, net::uv::Done<core::Unit> done) {
  const auto peer = find(which.which);
  const auto& id = peer.ok() ? peer->id : which.which.id;
  // Autopilot may have removed it already, and then only its problem is left.
  const bool missed = std::ranges::any_of(core::server::missed_servers(*driver_.view()),
                                          [&](const auto& server) { return server.id == id; });
  if (!id.empty()) driver_.server_dismissed(id);
  if (!peer.ok()) return missed ? done(core::Unit{}) : done(peer.error());
  driver_.change_peers(core::raft::RemovePeer{peer->id},
                       [done = std::move(done)](core::Status status) mutable {
                         if (status.ok())
                           done(core::Unit{});
                         else
                           done(status.error());
                       });
}

void Membership::carry_out(const HandOver& ask, net::uv::Done<HandedOver> done) {
  HandedOver out;
  const auto self = find({.id = driver_.self(), .address = {}});
  if (self.ok()) out.from = name_of(*self);
  std::optional<core::ServerId> target;
  if (!ask.to.id.text.empty() || !ask.to.address.empty()) {
    const auto peer = find(ask.to);
    if (!peer.ok()) return done(peer.error());
    target = peer->id;
    out.to = name_of(*peer);
    out.noop = peer->id == driver_.self();
  }
  driver_.transfer(target, lifetime_.guard([this, out = std::move(out),
                                            done = std::move(done)](core::Status status) mutable {
    if (!status.ok()) return done(status.error());
    if (out.to.id.text.empty() && driver_.leader())
      if (const auto now = find({.id = *driver_.leader(), .address = {}}); now.ok()) out.to = name_of(*now);
    done(std::move(out));
  }));
}

void Membership::carry_out(const AskAutopilot&, net::uv::Done<AutopilotReport> done) {
  if (!report_) return done(Error{Errc::unavailable, "this server is still starting"});
  done(report_());
}

template <class Answer, class Ask>
void Membership::serve(net::rpc::Dispatcher& dispatcher) {
  dispatcher.on_request(Ask::kMethod, net::rpc::kServers,
                        lifetime_.guard([this](const net::rpc::Inbound& inbound) {
                          auto ask = core::from_json<Ask>(inbound.body);
                          if (!ask.ok()) return inbound.reply.fail(ask.error());
                          on_leader<Answer>(std::move(*ask), answer_to<Answer>(inbound.reply));
                        }));
}

void Membership::serve(net::rpc::Dispatcher& dispatcher) {
  serve<core::Unit, RemoveServer>(dispatcher);
  serve<HandedOver, HandOver>(dispatcher);
  serve<AutopilotReport, AskAutopilot>(dispatcher);
}

}  // namespace agent::server
