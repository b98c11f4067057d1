// SPDX-License-Identifier: MPL-2.0
#include "agent/client/server_link.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/base/version.h"
#include "core/server/assignment_stream.h"
#include "core/server/methods.h"
#include "core/server/retries.h"
#include "core/server/tunnel_api.h"
#include "net/rpc/answer.h"

namespace agent::client {
namespace {

namespace cc = core::client;
namespace cs = core::server;

constexpr core::Duration kRequestTimeout = std::chrono::seconds(30);
constexpr core::Duration kTunnelTimeout = std::chrono::seconds(10);
// After a server failed and came back, its clients return to it: they look for it about this often.
constexpr core::Duration kMove = std::chrono::minutes(2);

bool contains(const std::vector<net::uv::Address>& all, const net::uv::Address& one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

void add(const std::vector<net::uv::Address>& more, std::vector<net::uv::Address>& all) {
  for (const auto& address : more)
    if (!contains(all, address)) all.push_back(address);
}

net::rpc::PoolOptions pool_options(const std::string& region,
                                   std::shared_ptr<const net::secure::Credentials> credentials,
                                   const net::rpc::Dispatcher& dispatcher, net::rpc::Vet vet) {
  net::rpc::PoolOptions options;
  options.vet = std::move(vet);
  options.dispatcher = &dispatcher;
  options.credentials = std::move(credentials);
  // Often there is only one server, so reconnect soon after it returns. core::client spreads the requests of
  // many clients.
  options.backoff_max = std::chrono::seconds(3);
  options.hello = {.role = net::rpc::Role::client,
                   .cluster = region,
                   .name = "client",
                   .version = std::string(core::kVersion)};
  return options;
}

}  // namespace

ServerLink::ServerLink(net::uv::Loop& loop, std::string region,
                       std::shared_ptr<const net::secure::Credentials> credentials, HomeCluster home,
                       core::Rng rng, Tell tell, core::Logger logger)
    : loop_(loop),
      rng_(rng.fork()),
      tell_(std::move(tell)),
      names_(loop, logger),
      learned_(loop, logger),
      found_(loop, logger),
      home_(std::move(home)),
      vetted_for_(home_.id()),
      pool_(loop,
            pool_options(region, std::move(credentials), dispatcher_,
                         [this](net::rpc::Connection& server, const auto& done) { vet(server, done); }),
            rng) {
  dispatcher_.on_notice(
      cs::kServersNotice, net::rpc::kServers,
      [this](core::ByteView notice, const net::rpc::Peer& peer) { learn(notice, peer.address); });
  names_.on_known([this] {
    for (const auto& send_now : std::exchange(unsent_, {})) send_now();
  });
}

// Asks a new server for its cluster. A lost connection is returned as an error. Any other failure or an
// unreadable answer means that the server's release does not know about clusters; it is accepted.
void ServerLink::vet(net::rpc::Connection& server, const net::uv::Done<core::Unit>& done) {
  server.request(cs::kMethodOf<cs::AskStatus>, core::to_compact_json(cs::AskStatus{true}), kRequestTimeout,
                 [this, done, address = server.peer().address](const core::Result<core::Bytes>& body) {
                   if (!body.ok() && cs::unanswered(body.error().code)) return done(body.error());
                   const auto said = net::rpc::decoded<cs::ClusterStatus>(body);
                   const auto fit = home_.judge(address, said.ok() ? said->cluster_id : "", loop_.now());
                   look_home();
                   done(fit);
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
  moving_ = true;
  if (watch_ != 0) on(cc::Watch{});
}

// Handles a server's notice about the cluster's servers. An empty list comes from a server that was removed
// from the cluster and is ignored, as are notices from servers that we refuse.
void ServerLink::learn(core::ByteView notice, const net::uv::Address& from) {
  if (!contains(known(), from)) return;
  auto cluster = core::from_json<cs::ClusterStatus>(notice);
  if (!cluster.ok() || cluster->peers.empty() || cluster->peers == told_) return;
  told_ = cluster->peers;
  auto order = std::move(cluster->peers);
  rng_.shuffle(order);
  if (learned_.set(order).ok()) moving_ = true;
}

// Called when a heartbeat was answered. If the client was moving to the first server, the watch moves there
// too, and connections to other servers are closed once they have no pending requests.
void ServerLink::settle() {
  const auto known = this->known();
  if (std::any_of(known.begin(), known.end(),
                  [this](const auto& server) { return pool_.connected(server); }) &&
      !replaced_.empty())
    left_ = std::exchange(replaced_, {});
  std::erase_if(left_, [&](const net::uv::Address& server) {
    if (!contains(known, server)) pool_.drop_idle(server);
    return contains(known, server) || !pool_.connected(server);
  });
  if (told_.empty()) return;
  if (moving_) {
    if (watch_ != 0) on(cc::Watch{});
    moving_ = false;
    move_at_ = loop_.now() + kMove + rng_.jitter(kMove);
    return;
  }
  for (std::size_t at = 1; at < known.size(); ++at) pool_.drop_idle(known[at]);
  const auto wanted = learned_.addresses();
  moving_ = loop_.now() >= move_at_ && !wanted.empty() && known.front() != wanted.front();
}

std::vector<net::uv::Address> ServerLink::known() const {
  auto servers = learned_.addresses();
  add(names_.addresses(), servers);
  add(found_.addresses(), servers);
  // Connected servers come first, so that one that does not answer delays nothing.
  if (!moving_)
    std::stable_partition(servers.begin(), servers.end(),
                          [this](const net::uv::Address& server) { return pool_.connected(server); });
  return servers;
}

std::vector<net::uv::Address> ServerLink::servers() const {
  auto servers = known();
  add(replaced_, servers);
  return servers;
}

template <class Request>
void ServerLink::call(const Request& request, net::uv::Done<core::Bytes> done) {
  // All these requests report the current state, so sending them twice is safe.
  ask(cs::kMethodOf<Request>, core::to_compact_json(request), kRequestTimeout, std::move(done));
}

void ServerLink::ask(std::uint16_t method, core::Bytes body, core::Duration timeout,
                     net::uv::Done<core::Bytes> done) {
  if (names_.looking())
    return unsent_.push_back([this, method, body = std::move(body), timeout, done = std::move(done)] {
      ask(method, body, timeout, done);
    });
  pool_.request(servers(), method, std::move(body), {.timeout = timeout, .repeatable = true},
                std::move(done));
}

void ServerLink::sign(std::vector<cs::IdentityWanted> identities, net::uv::Done<cs::SignedIdentities> done) {
  call(
      cs::SignIdentities{.node = node_.id, .secret_id = node_.secret_id, .identities = std::move(identities)},
      [done = std::move(done)](const core::Result<core::Bytes>& body) {
        done(net::rpc::decoded<cs::SignedIdentities>(body));
      });
}

void ServerLink::derive(const cc::TaskId& task, net::uv::Done<cs::VaultGrant> done) {
  call(
      cs::DeriveVaultToken{
          .node = node_.id, .secret_id = node_.secret_id, .alloc = task.alloc, .task = task.task},
      [done = std::move(done)](const core::Result<core::Bytes>& body) {
        done(net::rpc::decoded<cs::VaultGrant>(body));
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

void ServerLink::send(const cc::Request& request) {
  std::visit([this](const auto& r) { on(r); }, request);
}

void ServerLink::on(const cc::Register&) {
  call(cs::RegisterNode{node_}, [this](core::Result<core::Bytes> body) {
    auto answer = net::rpc::decoded<cs::Answer>(body);
    if (!answer.ok()) return tell_(cc::RegisterFailed{answer.error()});
    joined(answer->cluster_id);
    tell_(cc::Registered{.ttl = answer->heartbeat_ttl, .cluster_id = std::move(answer->cluster_id)});
  });
}

void ServerLink::on(const cc::Heartbeat&) {
  call(
      cs::UpdateNodeStatus{
          .node = node_.id, .secret_id = node_.secret_id, .status = core::model::NodeStatus::ready},
      [this](core::Result<core::Bytes> body) {
        auto answer = net::rpc::decoded<cs::Answer>(body);
        if (!answer.ok()) return tell_(cc::HeartbeatFailed{answer.error()});
        joined(answer->cluster_id);
        settle();
        tell_(cc::HeartbeatAnswered{answer->heartbeat_ttl});
      });
}

void ServerLink::on(const cc::Watch&) {
  if (watch_ != 0) pool_.cancel(watch_);
  const cs::WatchAssignment request{.node = node_.id, .secret_id = node_.secret_id, .additions = true};
  watch_ = pool_.open(
      servers(), cs::kMethodOf<cs::WatchAssignment>, core::to_compact_json(request),
      {.timeout = core::Duration::zero()},
      [this, whole = std::make_shared<std::map<core::AllocId, core::Index>>()](core::ByteView item) {
        auto assignment = core::from_json<cs::Assignment>(item, {.bytes = core::limits::kFrameBytesMax});
        if (!assignment.ok()) return;
        cs::complete(*assignment, *whole);
        if (volumes_changed_) volumes_changed_(assignment->host_volumes);
        tell_(cc::Assigned{.index = assignment->index, .allocs = std::move(assignment->allocs)});
      },
      [this](core::Result<core::Unit> ended) {
        watch_ = 0;
        tell_(cc::WatchEnded{ended.ok()
                                 ? core::Error{core::Errc::unavailable, "the server ended the subscription"}
                                 : ended.error()});
      });
}

void ServerLink::on(const cc::Fetch& request) {
  call(cs::FetchAllocs{.node = node_.id, .secret_id = node_.secret_id, .allocs = request.allocs},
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
  call(
      cs::UpdateNodeStatus{
          .node = node_.id, .secret_id = node_.secret_id, .status = core::model::NodeStatus::down},
      [done = std::move(done)](core::Result<core::Bytes> body) {
        if (body.ok())
          done(core::Unit{});
        else
          done(body.error());
      });
}

}  // namespace agent::client
