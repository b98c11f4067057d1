// SPDX-License-Identifier: MPL-2.0
#include "agent/server/cluster/membership.h"

#include <algorithm>
#include <utility>

#include "agent/server/to_leader.h"
#include "core/base/fields.h"
#include "core/server/methods.h"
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
void Membership::pass_on(Ask ask, net::uv::Done<Answer> done) {
  pass_to_leader(driver_, wire_, pool_, std::move(ask), {.timeout = kTimeout},
                 lifetime_.guard([done = std::move(done)](const core::Result<core::Bytes>& body) {
                   done(net::rpc::decoded<Answer>(body));
                 }));
}

void Membership::remove(RemoveServer which, net::uv::Done<core::Unit> done) {
  if (!driver_.leads()) return pass_on<core::Unit>(std::move(which), std::move(done));
  const auto peer = find(which.which);
  if (!peer.ok()) return done(peer.error());
  driver_.change_peers(core::raft::RemovePeer{peer->id}, [done = std::move(done)](core::Status status) {
    if (status.ok())
      done(core::Unit{});
    else
      done(status.error());
  });
}

void Membership::hand_over(HandOver ask, net::uv::Done<HandedOver> done) {
  if (!driver_.leads()) return pass_on<HandedOver>(std::move(ask), std::move(done));
  HandedOver out;
  const auto self = find({.id = self_, .address = {}});
  if (self.ok()) out.from = name_of(*self);
  std::optional<core::ServerId> target;
  if (!ask.to.id.text.empty() || !ask.to.address.empty()) {
    const auto peer = find(ask.to);
    if (!peer.ok()) return done(peer.error());
    target = peer->id;
    out.to = name_of(*peer);
    out.noop = peer->id == self_;
  }
  driver_.transfer(target, lifetime_.guard([this, out = std::move(out),
                                            done = std::move(done)](core::Status status) mutable {
    if (!status.ok()) return done(status.error());
    if (out.to.id.text.empty() && driver_.leader())
      if (const auto now = find({.id = *driver_.leader(), .address = {}}); now.ok()) out.to = name_of(*now);
    done(std::move(out));
  }));
}

void Membership::report(AskAutopilot ask, net::uv::Done<AutopilotReport> done) {
  if (!driver_.leads() || !report_) return pass_on<AutopilotReport>(ask, std::move(done));
  done(report_());
}

void Membership::serve(net::rpc::Dispatcher& dispatcher) {
  dispatcher.on_request(core::server::kMethodOf<RemoveServer>, net::rpc::kServers,
                        lifetime_.guard([this](net::rpc::Inbound inbound) {
                          auto ask = core::from_json<RemoveServer>(inbound.body);
                          if (ask.ok())
                            remove(std::move(*ask), answer_to<core::Unit>(inbound.reply));
                          else
                            inbound.reply.fail(ask.error());
                        }));
  dispatcher.on_request(core::server::kMethodOf<HandOver>, net::rpc::kServers,
                        lifetime_.guard([this](net::rpc::Inbound inbound) {
                          auto ask = core::from_json<HandOver>(inbound.body);
                          if (ask.ok())
                            hand_over(std::move(*ask), answer_to<HandedOver>(inbound.reply));
                          else
                            inbound.reply.fail(ask.error());
                        }));
  dispatcher.on_request(core::server::kMethodOf<AskAutopilot>, net::rpc::kServers,
                        lifetime_.guard([this](net::rpc::Inbound inbound) {
                          const auto ask = core::from_json<AskAutopilot>(inbound.body);
                          if (ask.ok())
                            report(*ask, answer_to<AutopilotReport>(inbound.reply));
                          else
                            inbound.reply.fail(ask.error());
                        }));
}

}  // namespace agent::server
