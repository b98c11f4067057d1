// SPDX-License-Identifier: MPL-2.0
#include "agent/client/link/server_link.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/base/too_old.h"
#include "core/base/version.h"
#include "core/model/node/instance.h"
#include "core/server/retries.h"
#include "core/server/rpc/assignment_stream.h"
#include "core/server/rpc/cluster_identity.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/tunnel_api.h"
#include "core/watch/machine_watch.h"
#include "net/rpc/answer.h"

namespace agent::client {
namespace {

namespace cc = core::client;
namespace cs = core::server;

constexpr core::Duration kRequestTimeout = std::chrono::seconds(30);
constexpr core::Duration kTunnelTimeout = std::chrono::seconds(10);

bool contains(const std::vector<net::uv::Address>& all, const net::uv::Address& one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

void add(const std::vector<net::uv::Address>& more, std::vector<net::uv::Address>& all) {
  for (const auto& address : more)
    if (!contains(all, address)) all.push_back(address);
}

net::rpc::PoolOptions pool_options(const std::string& region,
                                   std::shared_ptr<const net::secure::Credentials> credentials,
                                   std::shared_ptr<const net::rpc::Tls> tls,
                                   const net::rpc::Dispatcher& dispatcher, net::rpc::Vet vet) {
  net::rpc::PoolOptions options;
  options.vet = std::move(vet);
  options.dispatcher = &dispatcher;
  options.credentials = std::move(credentials);
  options.tls = std::move(tls);
  // Often there is only one server, so reconnect soon after it returns. core::client spreads the requests of
  // many clients.
  options.backoff_max = std::chrono::seconds(3);
  options.reserved = {cs::UpdateNodeStatus::kMethod, cs::RegisterNode::kMethod};
  options.hello = {.role = net::rpc::Role::client,
                   .cluster = region,
                   .name = "client",
                   .version = std::string(core::kVersion)};
  return options;
}

}  // namespace

ServerLink::ServerLink(net::uv::Loop& loop, std::string region,
                       std::shared_ptr<const net::secure::Credentials> credentials,
                       std::shared_ptr<const net::rpc::Tls> tls, HomeCluster home, core::Rng rng, Tell tell,
                       core::Logger logger)
    : loop_(loop),
      rng_(rng.fork()),
      tell_(std::move(tell)),
      names_(loop, logger),
      learned_(loop, logger),
      found_(loop, logger),
      home_(std::move(home)),
      vetted_for_(home_.id()),
      pool_(loop,
            pool_options(region, std::move(credentials), std::move(tls), dispatcher_,
                         [this](net::rpc::Connection& server, auto done) { vet(server, std::move(done)); }),
            rng),
      rounds_(loop, pool_, rng_.fork(), logger) {
  dispatcher_.on_notice(cs::kServersNotice, net::rpc::kServers,
                        [this](core::ByteView notice, const net::rpc::Peer& peer) {
                          const auto cluster = core::from_json<cs::ClusterStatus>(notice);
                          if (cluster.ok() && pool_.connected(peer.address)) learn(*cluster, peer.address);
                        });
  // Only from a server that has shown a certificate.
  dispatcher_.on_notice(net::rpc::kRevokedNotice, net::rpc::kServers,
                        [this](core::ByteView, const net::rpc::Peer& peer) {
                          if (!peer.names.empty())
                            loop_.defer(lifetime_.guard([this] { tell_(cc::MachineRemoved{}); }));
                        });
  names_.on_known([this] {
    for (auto& send_now : std::exchange(unsent_, {})) send_now();
  });
  pool_.on_failed([this](const net::uv::Address& server, const core::Error& error) {
    if (!rounds_.asking() && server == rounds_.in_use() && error.code != core::Errc::busy &&
        cc::blames_server(error.code))
      loop_.defer(lifetime_.guard([this] { search(); }));
  });
}

// Asks a new server for its cluster. A lost connection is returned as an error. After any other failure or an
// unreadable answer, the server counts as one without a cluster.
void ServerLink::vet(net::rpc::Connection& server, net::uv::Done<core::Unit> done) {
  // The connection calls back only while it exists.
  server.request(cs::AskStatus::kMethod, core::to_compact_json(cs::AskStatus{true}), kRequestTimeout,
                 [this, done = std::move(done), &server](const core::Result<core::Bytes>& body) mutable {
                   if (!body.ok() && cs::unanswered(body.error().code)) return done(body.error());
                   const auto said = net::rpc::decoded<cs::ClusterStatus>(body);
                   auto cluster = said.ok() ? *said : cs::ClusterStatus{};
                   if (cluster.cluster_id == cs::kNoClusterYet) cluster.cluster_id.clear();
                   const auto fit = home_.judge(server.peer().address, cluster.cluster_id, loop_.now());
                   look_home();
                   if (fit.ok()) learn(cluster, server.peer().address);
                   if (fit.ok() || cluster.cluster_id.empty() || !rounds_.lost()) return done(fit);
                   ask_for_node(server, cluster, fit.error(), std::move(done));
                 });
}

// A replacement cluster keeps its own id if new nodes joined it before the snapshot was restored. It is ours
// all the same if it knows this node with its secret, while no server with the old id answers.
void ServerLink::ask_for_node(net::rpc::Connection& server, const cs::ClusterStatus& cluster,
                              const core::Error& refusal, net::uv::Done<core::Unit> done) {
  const cs::FetchAllocs nothing{.node = node_.id, .secret_id = node_.secret_id, .allocs = {}};
  server.request(cs::FetchAllocs::kMethod, core::to_compact_json(nothing), kRequestTimeout,
                 [=, this, address = server.peer().address,
                  done = std::move(done)](const core::Result<core::Bytes>& known) mutable {
                   if (!known.ok() || !rounds_.lost()) return done(refusal);
                   home_.move_to(cluster.cluster_id);
                   look_home();
                   learn(cluster, address);
                   done(core::Unit{});
                   tell_(cc::NodeChanged{});  // a registration tells core::client of the other cluster
                 });
}

void ServerLink::joined(const std::string& cluster) {
  home_.joined(cluster);
  look_home();
}

// When the client's cluster changes, connections accepted before must be checked again.
void ServerLink::look_home() {
  if (auto home = home_.id(); home != vetted_for_) {
    vetted_for_ = std::move(home);
    loop_.defer(lifetime_.guard([this] { pool_.vet_again(); }));
  }
}

core::Status ServerLink::set_servers(const std::vector<std::string>& servers) { return names_.set(servers); }

void ServerLink::change_servers(const std::vector<std::string>& servers, net::uv::Done<core::Unit> done) {
  names_.change(
      servers, [this, before = this->servers(), done = std::move(done)](const core::Status& changed) mutable {
        if (changed.ok()) replace(std::move(before));
        done(changed);
      });
}

// Forgets all servers that are not configured. The previous ones stay in use until a new one has answered.
void ServerLink::replace(std::vector<net::uv::Address> before) {
  told_.clear();
  (void)learned_.set({});
  (void)found_.set({});
  replaced_ = std::move(before);
  rounds_.reordered();
  search();
}

// Takes the list of servers from one that we have accepted. An empty list comes from a server that was
// removed from the cluster and is ignored, as are those of servers that an operator has replaced.
void ServerLink::learn(const cs::ClusterStatus& cluster, const net::uv::Address& from) {
  if (!contains(preferred(), from) || cluster.peers.empty() || cluster.peers == told_) return;
  told_ = cluster.peers;
  if (keep_) keep_(told_);
  auto order = told_;
  rng_.shuffle(order);
  if (learned_.set(order).ok()) rounds_.reordered();
}

// Looks for a server with a leader between two heartbeats. A consistent read proves one.
void ServerLink::search() {
  if (rounds_.asking()) return;
  rounds_.begin({.servers = candidates(),
                 .method = cs::AskStatus::kMethod,
                 .body = core::to_compact_json(cs::AskStatus{false}),
                 .ttl = ttl_,
                 .grace = has_leases_ ? core::Duration() : grace_},
                [this](const ServerRounds::Outcome& outcome) {
                  if (outcome.server) settle(*outcome.server);
                });
}

// This server has reached a leader. The watch and the open requests move to it: on a server that is cut off
// they would wait for changes that never arrive there.
void ServerLink::settle(const net::uv::Address& server) {
  if (contains(preferred(), server)) replaced_.clear();
  if (!replaced_.empty()) rounds_.reordered();
  pool_.move_calls_to(server);
  if (const auto at = pool_.running_at(watch_); at && *at != server) on(cc::Watch{});
  pool_.drop_idle_except(server);
}

std::vector<net::uv::Address> ServerLink::preferred() const {
  auto servers = learned_.addresses();
  add(names_.addresses(), servers);
  add(found_.addresses(), servers);
  return servers;
}

std::vector<net::uv::Address> ServerLink::candidates() const {
  auto servers = preferred();
  add(replaced_, servers);
  return servers;
}

// Connected servers come first, so that one that does not answer delays nothing.
std::vector<net::uv::Address> ServerLink::in_use_first(std::vector<net::uv::Address> servers) const {
  std::stable_partition(servers.begin(), servers.end(),
                        [used = rounds_.in_use()](const net::uv::Address& server) { return server == used; });
  std::stable_partition(servers.begin(), servers.end(),
                        [this](const net::uv::Address& server) { return pool_.connected(server); });
  return servers;
}

std::vector<net::uv::Address> ServerLink::known() const { return in_use_first(preferred()); }
std::vector<net::uv::Address> ServerLink::servers() const { return in_use_first(candidates()); }

template <class Request>
void ServerLink::call(const Request& request, net::uv::Done<core::Bytes> done) {
  // All these requests report the current state, so sending them twice is safe.
  ask(Request::kMethod, core::to_compact_json(request), kRequestTimeout, std::move(done));
}

void ServerLink::ask(std::uint16_t method, core::Bytes body, core::Duration timeout,
                     net::uv::Done<core::Bytes> done) {
  if (duplicate_)
    return loop_.defer(
        lifetime_.guard([error = *duplicate_, done = std::move(done)]() mutable { done(error); }));
  if (names_.looking())
    return unsent_.push_back(
        [this, method, body = std::move(body), timeout, done = std::move(done)]() mutable {
          ask(method, body, timeout, std::move(done));
        });
  pool_.request(servers(), method, std::move(body), {.timeout = timeout, .repeatable = true},
                std::move(done));
}

void ServerLink::sign(std::vector<cs::IdentityWanted> identities, net::uv::Done<cs::SignedIdentities> done) {
  call(
      cs::SignIdentities{.node = node_.id, .secret_id = node_.secret_id, .identities = std::move(identities)},
      [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
        done(net::rpc::decoded<cs::SignedIdentities>(body));
      });
}

void ServerLink::derive(const cc::TaskId& task, net::uv::Done<core::vault::Grant> done) {
  call(
      cs::DeriveVaultToken{
          .node = node_.id, .secret_id = node_.secret_id, .alloc = task.alloc, .task = task.task},
      [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
        done(net::rpc::decoded<core::vault::Grant>(body));
      });
}

void ServerLink::tunnel(const core::NodeId& to, net::uv::Done<net::uv::Stream> done) {
  const cs::OpenTunnel request{.to = to, .node = node_.id, .secret_id = node_.secret_id};
  pool_.tunnel(servers(), cs::kOpenTunnel, core::to_compact_json(request),
               {.timeout = kTunnelTimeout, .repeatable = true}, std::move(done));
}

void ServerLink::on_tunnel(OnTunnel serve) {
  dispatcher_.on_request(cs::kOpenTunnel, net::rpc::kServers,
                         [serve = std::move(serve)](const net::rpc::Inbound& inbound) {
                           if (auto stream = inbound.reply.tunnel(); stream.ok())
                             serve(std::move(*stream), inbound.peer.address);
                         });
}

void ServerLink::release() {
  ASSERT(holds_ > 0);
  if (--holds_ > 0) return;
  for (const auto& request : std::exchange(held_, {})) send(request);
}

void ServerLink::send(const cc::Request& request) {
  if (holds_ > 0) return held_.push_back(request);
  std::visit([this](const auto& r) { on(r); }, request);
}

// Sends a registration or a heartbeat. The answer's TTL is the time until the next one.
template <class Request>
void ServerLink::report_life(const Request& request, net::uv::Done<cs::Answer> done) {
  if (names_.looking())
    return unsent_.push_back(
        [this, request, done = std::move(done)]() mutable { report_life(request, std::move(done)); });
  rounds_.begin({.servers = candidates(),
                 .method = Request::kMethod,
                 .body = core::to_compact_json(request),
                 .ttl = ttl_,
                 .grace = has_leases_ ? core::Duration() : grace_},
                [this, done = std::move(done)](const ServerRounds::Outcome& outcome) mutable {
                  if (outcome.server) settle(*outcome.server);
                  auto answer = net::rpc::decoded<cs::Answer>(outcome.body);
                  if (answer.ok()) {
                    joined(answer->cluster_id);
                    ttl_ = answer->heartbeat_ttl;
                    grace_ = answer->heartbeat_grace;
                    answer->heartbeat_ttl = outcome.verdict.next_beat(ttl_);
                  }
                  done(std::move(answer));
                });
}

cc::ServersSay ServerLink::said_in(const cs::Answer& answer, core::Instant asked) const {
  if (!answer.time.set()) return {};
  return {core::watch::clock_lead(answer.time, loop_.wall(), loop_.now() - asked)};
}

void ServerLink::on(const cc::Register& request) {
  report_life(cs::RegisterNode{node_, request.was_duplicate},
              [this, asked = loop_.now()](core::Result<cs::Answer> answer) {
                if (answer.ok()) duplicate_.reset();
                if (!answer.ok() && answer.error().code == core::Errc::in_use) duplicate_ = answer.error();
                if (!answer.ok()) return tell_(cc::RegisterFailed{answer.error()});
                if (auto fit = core::check_not_too_old("the cluster", answer->level); !fit.ok())
                  return tell_(cc::RegisterFailed{std::move(fit).error()});
                tell_(cc::Registered{.ttl = answer->heartbeat_ttl,
                                     .cluster_id = std::move(answer->cluster_id),
                                     .servers = said_in(*answer, asked)});
              });
}

void ServerLink::on(const cc::Heartbeat& request) {
  report_life(cs::UpdateNodeStatus{.node = node_.id,
                                   .secret_id = node_.secret_id,
                                   .status = core::model::NodeStatus::ready,
                                   .settled = request.settled,
                                   .instance = core::model::instance_of(node_)},
              [this, asked = loop_.now()](const core::Result<cs::Answer>& answer) {
                if (!answer.ok()) return tell_(cc::HeartbeatFailed{answer.error()});
                tell_(cc::HeartbeatAnswered{answer->heartbeat_ttl, said_in(*answer, asked)});
              });
}

void ServerLink::on(const cc::Watch&) {
  if (watch_ != 0) pool_.cancel(watch_);
  const cs::WatchAssignment request{.node = node_.id,
                                    .secret_id = node_.secret_id,
                                    .additions = true,
                                    .instance = core::model::instance_of(node_)};
  watch_ = pool_.open(
      servers(), cs::WatchAssignment::kMethod, core::to_compact_json(request),
      {.timeout = core::Duration::zero()},
      [this, whole = std::make_shared<std::map<core::AllocId, core::Index>>()](core::ByteView item) {
        auto assignment = core::from_json<cs::Assignment>(item, {.bytes = core::limits::kFrameBytesMax});
        if (!assignment.ok()) return;
        cs::complete(*assignment, *whole);
        if (volumes_changed_) volumes_changed_(assignment->host_volumes);
        on_epoch(assignment->epoch);
        if (images_told_) images_told_(assignment->images);
        tell_(cc::Assigned{.index = assignment->index,
                           .allocs = std::move(assignment->allocs),
                           .waits = std::move(assignment->waits),
                           .kept = std::move(assignment->kept),
                           .epoch = assignment->epoch});
      },
      [this](core::Result<core::Unit> ended) {
        watch_ = 0;
        tell_(cc::WatchEnded{ended.ok()
                                 ? core::Error{core::Errc::unavailable, "the server ended the subscription"}
                                 : ended.error()});
      });
}

void ServerLink::on_epoch(core::Index epoch) {
  if (epoch_ && epoch <= *epoch_) return;
  if (!std::exchange(epoch_, epoch)) return;  // the first: this agent has just told the servers everything
  tell_(cc::NodeChanged{});
  if (restored_) restored_();
}

void ServerLink::on(const cc::Fetch& request) {
  call(
      cs::FetchAllocs{
          .node = node_.id, .secret_id = node_.secret_id, .allocs = request.allocs, .waits = true},
      [this](core::Result<core::Bytes> body) {
        auto fetched = net::rpc::decoded<cs::FetchedAllocs>(body);
        if (!fetched.ok()) return tell_(cc::FetchFailed{fetched.error()});
        auto allocs = cs::unpack(std::move(*fetched));
        if (allocs.ok())
          tell_(cc::Fetched{std::move(*allocs)});
        else
          tell_(cc::FetchFailed{allocs.error()});
      });
}

void ServerLink::on(const cc::Report& report) {
  call(cs::UpdateAllocs{.node = node_.id, .secret_id = node_.secret_id, .allocs = report.updates},
       [this](core::Result<core::Bytes> body) {
         if (body.ok())
           tell_(cc::ReportAccepted{});
         else
           tell_(cc::ReportFailed{body.error()});
       });
}

void ServerLink::mark_down(net::uv::Done<core::Unit> done) {
  call(cs::UpdateNodeStatus{.node = node_.id,
                            .secret_id = node_.secret_id,
                            .status = core::model::NodeStatus::down,
                            .instance = core::model::instance_of(node_)},
       [done = std::move(done)](core::Result<core::Bytes> body) mutable {
         if (body.ok())
           done(core::Unit{});
         else
           done(body.error());
       });
}

}  // namespace agent::client
