// SPDX-License-Identifier: MPL-2.0
#include "agent/server/cluster/formation.h"

#include <utility>

#include "agent/config/ports.h"
#include "agent/server/to_leader.h"
#include "core/base/fields.h"
#include "core/base/text/url.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/cluster/diagnosis.h"
#include "core/server/retries.h"
#include "core/server/rpc/methods.h"
#include "core/server/server_levels.h"
#include "net/uv/addresses/interfaces.h"

namespace agent::server {
namespace {

using namespace std::chrono_literals;
using core::server::Greeting;
using core::server::JoinCluster;

// Asking again does no harm. The wait must end, since the member we asked may have forwarded the request to
// an address where the leader no longer is.
constexpr core::Duration kGreetTimeout = 5s, kJoinTimeout = 5s;
// Missing servers are first logged kTellFirst after the start, then every kTellAgain.
constexpr core::Duration kTellFirst = 3s, kTellAgain = 10s;

}  // namespace

std::string foreign_address(const std::string& advertised) {
  const auto address = core::parse_host_port(advertised, 0);
  if (!address.ok() || !net::uv::is_ip(address->host) || net::uv::is_own_address(address->host)) return "";
  return "this server has no leader, and advertises " + address->host +
         ", which is not an address of its machine; that has " + net::uv::reachable("0.0.0.0").ip;
}

Formation::Formation(net::uv::Loop& loop, ServerDriver& driver, net::rpc::ClientPool& pool, RaftWire& wire,
                     Options options, core::Logger logger)
    : loop_(loop),
      driver_(driver),
      pool_(pool),
      wire_(wire),
      log_(logger),
      forming_(std::move(options), loop.now()),
      refusals_(logger, "a server is refused"),
      timer_(loop, [this] { act_on_due(); }),
      tell_timer_(loop, [this] { tell_who_is_missing(); }) {
  arm();
  tell_timer_.arm(loop_.now() + kTellFirst);
}

void Formation::arm() {
  if (const auto next = forming_.next_wake()) timer_.arm(*next);
}

void Formation::move(std::string address) {
  forming_.move(std::move(address), known(), loop_.now());
  arm();
}

void Formation::look() {
  forming_.look(known(), loop_.now());
  arm();
}

void Formation::add(const std::string& peer) {
  if (forming_.add(peer, known(), loop_.now())) greet(peer);
  arm();
}

void Formation::serve(net::rpc::Dispatcher& dispatcher) {
  dispatcher.on_request(Greeting::kMethod, net::rpc::kServers,
                        lifetime_.guard([this](net::rpc::Inbound inbound) {
                          const auto asker = core::from_json<Greeting>(inbound.body);
                          if (!asker.ok()) return inbound.reply.fail(asker.error());
                          if (judge(*asker, inbound.peer.address).ok()) note(*asker, inbound.peer.hello);
                          inbound.reply.ok(core::to_compact_json(forming_.answer_to(*asker, known())));
                        }));
  dispatcher.on_request(JoinCluster::kMethod, net::rpc::kServers,
                        lifetime_.guard([this](net::rpc::Inbound inbound) {
                          const auto who = core::from_json<JoinCluster>(inbound.body);
                          if (who.ok())
                            take_in(*who, inbound.reply);
                          else
                            inbound.reply.fail(who.error());
                        }));
}

void Formation::act_on_due() {
  auto round = forming_.take_due(known(), loop_.now());
  if (round) {
    if (round->correction) correct(std::move(*round->correction));
    lookups_.clear();
    for (const auto& peer : round->greet) greet(peer);
    // Peers of the configuration may have moved too; wire_ has the addresses they announced since.
    for (const auto& peer : driver_.configuration().peers)
      if (const auto address = wire_.find(peer.id); address && peer.id != driver_.self()) greet(*address);
  }
  arm();
}

void Formation::greet(const std::string& peer) {
  if (const auto numeric = net::uv::parse_address(peer); numeric.ok()) return greet(*numeric);
  const auto name = net::uv::parse_host_port(peer, config::kRpcPort);
  if (!name.ok()) return;  // configuration was checked
  lookups_.try_emplace(peer, loop_, *name, [this, peer](core::Result<std::vector<net::uv::Address>> found) {
    if (!found.ok())
      LOG(log_, warn, "a server's name does not resolve", {"peer", peer}, {"error", found.error()});
    else
      for (const auto& address : *found) greet(address);
  });
}

void Formation::greet(const net::uv::Address& address) {
  pool_.request({address}, Greeting::kMethod, core::to_compact_json(forming_.greeting(known())),
                {.timeout = kGreetTimeout, .repeatable = true},
                lifetime_.guard([this, address](core::Result<core::Bytes> body) {
                  if (!body.ok()) return;  // it will be greeted again
                  const auto greeting = core::from_json<Greeting>(*body);
                  if (!greeting.ok())
                    LOG(log_, warn, "unexpected answer from a server", {"peer", net::uv::to_string(address)},
                        {"error", greeting.error()});
                  else if (judge(*greeting, address).ok())
                    met(*greeting, address);
                }));
}

void Formation::met(const Greeting& greeting, const net::uv::Address& address) {
  auto move = forming_.met(greeting, known(), loop_.now());
  if (std::holds_alternative<Forming::Join>(move)) {
    ask_to_join(address);
  } else if (auto* begin = std::get_if<Forming::Begin>(&move)) {
    LOG(log_, info, "bootstrapping a cluster", {"servers", begin->servers.peers.size()});
    driver_.bootstrap(std::move(begin->servers));
  } else if (const auto* crowd = std::get_if<Forming::Crowd>(&move)) {
    LOG(log_, error, "more servers than bootstrap_expect: not bootstrapping", {"servers", crowd->servers},
        {"expect", crowd->expect});
  }
  arm();
}

// Only errors of the connection count as failure. If the server answers with anything but a greeting, it is
// repairing its data: accept it.
void Formation::vet(net::rpc::Connection& server, net::uv::Done<core::Unit> done) {
  server.request(Greeting::kMethod, core::to_compact_json(forming_.greeting(known())), kGreetTimeout,
                 lifetime_.guard([this, done = std::move(done),
                                  peer = server.peer()](const core::Result<core::Bytes>& body) mutable {
                   if (!body.ok() && core::server::unanswered(body.error().code)) return done(body.error());
                   const auto greeting =
                       body.ok() ? core::from_json<Greeting>(*body) : core::Result<Greeting>(body.error());
                   if (!greeting.ok()) return done(core::Unit{});
                   const auto fit = judge(*greeting, peer.address);
                   if (fit.ok()) note(*greeting, peer.hello);
                   done(fit);
                 }));
}

void Formation::note(const Greeting& greeting, const net::rpc::Hello& hello) {
  wire_.heard(greeting.id, greeting.address);
  driver_.server_announced({.id = greeting.id, .name = hello.name, .level = greeting.level});
}

core::Status Formation::judge(const Greeting& greeting, const net::uv::Address& address) {
  auto fit = Forming::judge(greeting, net::uv::to_string(address), known());
  if (!fit.ok()) refusals_.note(address.ip, fit.error(), loop_.now());
  return fit;
}

void Formation::correct(core::raft::UpdateAddress correction) {
  LOG(log_, info, "this server's address changed", {"address", correction.address});
  driver_.change_peers(std::move(correction), lifetime_.guard([this](const core::Status& changed) {
    forming_.corrected();
    if (!changed.ok()) LOG(log_, warn, "cannot announce the new address yet", {"error", changed.error()});
  }));
}

void Formation::ask_to_join(const net::uv::Address& member) {
  pool_.request({member}, JoinCluster::kMethod, core::to_compact_json(forming_.join_request()),
                {.timeout = kJoinTimeout, .repeatable = true},
                lifetime_.guard([this](core::Result<core::Bytes> answer) {
                  forming_.joined(answer.ok());
                  if (!answer.ok())
                    LOG(log_, warn, "not added to the cluster yet", {"error", answer.error()});
                }));
}

void Formation::take_in(const JoinCluster& who, const net::rpc::Reply& reply) {
  if (!driver_.leads()) return pass_on(who, reply);
  const auto in_force = core::model::cluster_level(*driver_.view());
  if (const auto admitted = core::server::check_admission(in_force, who.address, who.level); !admitted.ok())
    return reply.fail(admitted.error());
  auto change = Forming::taking_in(who, known());
  if (!change) return reply.ok("{}");
  const bool is_new = std::holds_alternative<core::raft::AddPeer>(*change);
  LOG(log_, info, is_new ? "adding a server" : "a server's address changed", {"id", who.id},
      {"address", who.address});
  driver_.change_peers(std::move(*change), [reply](const core::Status& status) {
    if (status.ok())
      reply.ok("{}");
    else
      reply.fail(status.error());
  });
}

void Formation::pass_on(JoinCluster who, const net::rpc::Reply& reply) {
  pass_to_leader(driver_, wire_, pool_, std::move(who), {.timeout = kJoinTimeout, .repeatable = true},
                 [reply](core::Result<core::Bytes> answer) {
                   if (answer.ok())
                     reply.ok(*answer);
                   else
                     reply.fail(answer.error());
                 });
}

void Formation::tell_who_is_missing() {
  tell_timer_.arm(loop_.now() + kTellAgain);
  if (driver_.has_leader()) return;
  const auto sentence = forming_.missing(known(), voters_reached());
  if (!sentence.empty()) LOG(log_, info, sentence);
  if (const auto wrong = foreign_address(forming_.address());
      !wrong.empty() && !known().configuration.peers.empty())
    LOG(log_, warn, wrong, {"remedy", core::server::kAddressAdvice});
}

std::size_t Formation::voters_reached() {
  std::size_t reached = 0;
  for (const auto& peer : driver_.configuration().peers) {
    const auto address = wire_.find(peer.id);
    if (peer.voter && (peer.id == driver_.self() || (address && pool_.connected(*address)))) ++reached;
  }
  return reached;
}

}  // namespace agent::server
