// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/clients.h"

#include <deque>
#include <utility>

#include "agent/client/link/server_rounds.h"
#include "core/base/backoff.h"
#include "core/base/limits.h"
#include "core/features/network/model/peer_news.h"
#include "core/features/network/model/update.h"
#include "core/server/rpc/methods.h"
#include "net/rpc/tls.h"
#include "tests/bench/load/played_tasks.h"
#include "tests/bench/load/players.h"

namespace bench {
namespace {

namespace cs = core::server;
namespace model = core::model;
using namespace std::chrono_literals;
using agent::client::ServerRounds;

constexpr core::Duration kRetry = 1s;
constexpr std::uint64_t kRegisteringAtOnce = 32;
// The pause of core/features/network/client/names/names.cpp after a change.
constexpr core::Duration kNamesPause = 10ms, kNamesPausePerEntry = 5us;

// How far a client knows the cluster network.
struct NetworkPlace {
  model::PeerPosition peers;
  model::NamesPlace names;
  std::int64_t entries = 0;  // in the whole list of names and members
  bool known() const {
    return peers.index != core::Index{} && names.index != core::Index{} && names.after.empty();
  }
};

// Of a NamesUpdate and of PeerNews, only the place.
struct NetworkNews {
  model::PeerPosition peers;
  model::NamesPlace names;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Position", &NetworkNews::peers);
    visit("Place", &NetworkNews::names);
  }
};

template <class T>
T decoded(core::ByteView body) {
  return core::from_json<T>(body, {.bytes = body.size()}).value();
}

// A machine with 8 GB that offers a tunnel.
model::Node small_node(std::uint64_t number, const model::Ipv4Range& subnet) {
  auto out = node(number);
  const auto ip = node_ip(number);
  out.http_addr = ip + ":4646";
  out.resources.cpu = 11600;
  out.resources.memory_mb = 8000;
  out.resources.networks[0].ip = ip;
  out.resources.networks[0].cidr = ip + "/32";
  auto key = core::sha256(out.id.text);
  key.back() = 0;
  auto attributes = out.attributes.to_map();
  const auto set = [&](std::string_view name, std::string value) {
    attributes[std::string(name)] = std::move(value);
  };
  set("unique.network.ip-address", ip);
  set("network.modes", "host,bridge");
  set(model::kClusterNetworkAttribute, "true");
  set(model::kPeerKeyAttribute, core::to_base64(key));
  set(model::kPeerEndpointsAttribute, ip + ":4649");
  set(model::kPeerHostAttribute, out.id.text.substr(0, 16));
  set(model::kPeerMtuAttribute, "1420");
  set(model::kPeerSubnetAttribute, subnet.text());
  set(model::kPeerWireGuardAttribute, "kernel");
  out.attributes = model::StringMap(attributes);
  return out;
}

std::optional<PlayedTasks::Lifelike> lifelike(const Clients::Options& options, std::uint64_t number) {
  if (!options.network) return std::nullopt;
  return PlayedTasks::Lifelike{node_ip(number),
                               model::subnet_at(*options.network, static_cast<std::uint32_t>(number))};
}

class Player {
 public:
  Player(net::uv::Loop& loop, const Clients::Options& options, std::uint64_t number, Clients::Counts& counts)
      : loop_(loop),
        options_(options),
        number_(number),
        counts_(counts),
        rng_(number),
        tasks_(lifelike(options, number), options.tasks_end),
        beat_timer_(loop, [this] { beat(); }),
        search_timer_(loop, [this] { search(); }),
        watch_timer_(loop, [this] { watch(); }),
        tasks_timer_(loop, [this] { work(); }),
        names_timer_(loop, [this] { fetch_names(); }) {
    const auto self = node(number);
    id_ = self.id;
    secret_ = self.secret_id;
    for (const int port : options.rpc_ports)
      servers_.push_back({"127.0.0.1", static_cast<std::uint16_t>(port)});
    rng_.shuffle(servers_);
    if (!options.tls.empty())
      tls_ = std::make_shared<const net::rpc::Tls>(
          net::rpc::Tls{{.dialing = options.tls[number - options.first], .verify_names = true}});
  }

  // Closes the connection, and opens a new one at that time.
  void connect(core::Instant at) {
    rounds_.reset();
    pool_.reset();
    watch_ended();
    peers_ended();
    working_ = fetching_names_ = false;
    beat_timer_.arm(at);
  }

  // The first client goes through the whole lists, whether it has groups in the network or not.
  void follow(NetworkPlace from) {
    place_ = std::move(from);
    watch();
    fetch_names();
  }
  const std::optional<NetworkPlace>& place() const { return place_; }

 private:
  void open_pool() {
    const auto vet = [](net::rpc::Connection& server, net::uv::Done<core::Unit> done) {
      server.request(cs::AskStatus::kMethod, core::to_compact_json(cs::AskStatus{true}), 30s,
                     [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
                       done(body.ok() ? core::ok_status() : body.error());
                     });
    };
    pool_.emplace(
        loop_,
        net::rpc::PoolOptions{
            .hello = {.role = net::rpc::Role::client, .cluster = "global", .name = "load", .version = "0"},
            .vet = vet,
            .backoff_max = 3s,
            .reserved = {cs::UpdateNodeStatus::kMethod, cs::RegisterNode::kMethod},
            .tls = tls_},
        rng_.fork());
    rounds_.emplace(loop_, *pool_, rng_.fork(), core::Logger());
    pool_->on_up([this](const auto&, const auto&) { ++counts_.dialed; });
    pool_->on_failed([this](const net::uv::Address& server, const core::Error& error) {
      if (!rounds_->asking() && server == rounds_->in_use() && error.code != core::Errc::busy &&
          core::client::blames_server(error.code))
        search_timer_.arm(loop_.now());
    });
  }

  std::vector<net::uv::Address> in_use_first() const {
    auto out = servers_;
    std::stable_partition(out.begin(), out.end(), [&](const auto& one) { return one == rounds_->in_use(); });
    std::stable_partition(out.begin(), out.end(), [&](const auto& one) { return pool_->connected(one); });
    return out;
  }

  template <class Request>
  void ask(const Request& request, net::uv::Done<core::Bytes> done, core::Duration timeout = 30s) {
    pool_->request(in_use_first(), Request::kMethod, core::to_compact_json(request),
                   {.timeout = timeout, .repeatable = true}, std::move(done));
  }

  template <class Request>
  void round(const Request& request, std::function<void(const ServerRounds::Outcome&)> done) {
    rounds_->begin({.servers = servers_,
                    .method = Request::kMethod,
                    .body = core::to_compact_json(request),
                    .ttl = ttl_,
                    .grace = grace_},
                   [this, done = std::move(done)](const ServerRounds::Outcome& outcome) {
                     if (outcome.server) settle(*outcome.server);
                     done(outcome);
                   });
  }

  // The watch and the open requests move to the server that has reached a leader.
  void settle(const net::uv::Address& server) {
    pool_->move_calls_to(server);
    if (const auto at = pool_->running_at(watch_); at && *at != server) {
      pool_->cancel(watch_);
      watch_ended();
      watch();
    }
    pool_->drop_idle_except(server);
  }

  void search() {
    if (rounds_ && !rounds_->asking()) round(cs::AskStatus{false}, [](const auto&) {});
  }

  // The first heartbeat is the registration.
  void beat() {
    if (!pool_) open_pool();
    const auto answered = [this](const ServerRounds::Outcome& outcome) {
      ++(outcome.body.ok() ? counts_.beats : counts_.failed);
      if (!outcome.body.ok()) return beat_timer_.arm(loop_.now() + kRetry + rng_.jitter(kRetry));
      const auto answer = decoded<cs::Answer>(*outcome.body);
      if (std::exchange(registered_, true) && answer.index != core::Index{}) ++counts_.revived;
      ttl_ = answer.heartbeat_ttl;
      grace_ = answer.heartbeat_grace;
      beat_timer_.arm(loop_.now() + std::max(outcome.verdict.next_beat(ttl_), kRetry));
      watch();
      work();
    };
    if (registered_) return round(cs::UpdateNodeStatus{id_, secret_, model::NodeStatus::ready}, answered);
    const auto life = lifelike(options_, number_);
    round(cs::RegisterNode{life ? small_node(number_, life->subnet) : node(number_)}, answered);
  }

  // Opens the streams that are missing.
  void watch() {
    if (!pool_) return;
    const auto retry = [this] {
      if (!watch_timer_.armed()) watch_timer_.arm(loop_.now() + watch_retry_.next(rng_));
    };
    if (watch_ == 0)
      watch_ = pool_->open(
          in_use_first(), cs::WatchAssignment::kMethod,
          core::to_compact_json(cs::WatchAssignment{.node = id_, .secret_id = secret_, .additions = true}),
          {.timeout = 0s}, [this](core::ByteView bytes) { on_assignment(decoded<cs::Assignment>(bytes)); },
          [this, retry](auto) {
            watch_ended();
            retry();
          });
    if (place_ && peers_ == 0)
      peers_ = pool_->open(
          in_use_first(), model::WatchPeers::kMethod,
          core::to_compact_json(model::WatchPeers{id_, secret_, place_->peers}), {.timeout = 0s},
          [this](core::ByteView bytes) {
            place_->peers = decoded<NetworkNews>(bytes).peers;
            if (!std::exchange(has_peers_, true)) ++counts_.following;
          },
          [this, retry](auto) {
            peers_ended();
            retry();
          });
  }

  void on_assignment(const cs::Assignment& assignment) {
    if (!watched_at_) {
      const auto& ports = options_.rpc_ports;
      watched_at_ = std::ranges::find(ports, pool_->running_at(watch_)->port) - ports.begin();
      ++counts_.watching[*watched_at_];
      ++counts_.connected;
    }
    watch_retry_.reset();
    tasks_.on_assigned(assignment, loop_.now());
    work();
  }

  void watch_ended() {
    watch_ = 0;
    if (const auto server = std::exchange(watched_at_, std::nullopt)) --counts_.watching[*server];
  }

  void peers_ended() {
    peers_ = 0;
    if (std::exchange(has_peers_, false)) --counts_.following;
  }

  // Sends one request about the allocations, and calls `then` if it succeeds.
  template <class Request>
  void work_on(const Request& request, std::function<void(const core::Bytes&)> then) {
    working_ = true;
    ask(request, [this, then = std::move(then)](const core::Result<core::Bytes>& body) {
      working_ = false;
      counts_.failed += body.ok() ? 0 : 1;
      if (!body.ok()) return tasks_timer_.arm(loop_.now() + kRetry);
      then(*body);
      work();
    });
  }

  void work() {
    if (!pool_ || working_) return;
    if (!report_.services.empty() || !report_.removed_services.empty())
      return work_on(cs::UpdateServices{id_, secret_, false, report_.services, report_.removed_services},
                     [this](const auto&) {
                       report_.services.clear();
                       report_.removed_services.clear();
                     });
    if (!report_.allocs.empty())
      return work_on(cs::UpdateAllocs{id_, secret_, report_.allocs},
                     [this](const auto&) { counts_.healthy += std::exchange(report_, {}).healthy; });
    report_ = tasks_.take_due(loop_.now(), loop_.wall());
    if (!report_.allocs.empty()) return work();
    if (const auto ids = tasks_.to_fetch(); !ids.empty())
      return work_on(cs::FetchAllocs{id_, secret_, ids, true},
                     [this, ids](const core::Bytes& body) { tasks_.on_fetched(ids, body, loop_.now()); });
    if (const auto next = tasks_.next_deadline()) tasks_timer_.arm(*next);
    if (!names_timer_.armed()) fetch_names();
  }

  void fetch_names() {
    if (!pool_ || !place_ || fetching_names_) return;
    const bool whole = place_->names.index == core::Index{} || !place_->names.after.empty();
    if (!whole && !tasks_.has_mesh_groups()) return;
    fetching_names_ = true;
    const auto fetched = [this, whole](const core::Result<core::Bytes>& body) {
      fetching_names_ = false;
      if (!body.ok()) return names_timer_.arm(loop_.now() + kRetry);
      if (whole && number_ == options_.first)
        place_->entries += static_cast<std::int64_t>(decoded<model::NamesUpdate>(*body).size());
      place_->names = decoded<NetworkNews>(*body).names;
      names_timer_.arm(loop_.now() + kNamesPause + kNamesPausePerEntry * place_->entries);
    };
    ask(model::FetchNames{id_, secret_, place_->names}, fetched, model::kNamesWait + 15s);
  }

  net::uv::Loop& loop_;
  const Clients::Options& options_;
  std::uint64_t number_;
  Clients::Counts& counts_;
  core::Rng rng_;
  core::NodeId id_;
  std::string secret_;
  std::vector<net::uv::Address> servers_;  // in this client's own order
  std::shared_ptr<const net::rpc::Tls> tls_;
  core::Duration ttl_{}, grace_{};
  bool registered_ = false, working_ = false, has_peers_ = false, fetching_names_ = false;
  net::rpc::CallId watch_ = 0, peers_ = 0;
  std::optional<std::size_t> watched_at_;  // the server that has sent an assignment for `watch_`
  core::Backoff watch_retry_{1s, 1min};
  PlayedTasks tasks_;
  PlayedTasks::Report report_;         // what the servers have not accepted yet
  std::optional<NetworkPlace> place_;  // unset: it does not follow the network
  std::optional<net::rpc::ClientPool> pool_;
  std::optional<ServerRounds> rounds_;
  net::uv::Timer beat_timer_, search_timer_, watch_timer_, tasks_timer_, names_timer_;
};

}  // namespace

Clients::Clients(Options options) : options_(std::move(options)) {
  allow_open_files();
  thread_ = std::thread([this] { run(); });
}

Clients::~Clients() {
  over_ = true;
  thread_.join();
}

// The first connections and streams are opened as fast as the servers take them: a real cluster grows slowly.
void Clients::run() {
  net::uv::Loop loop;
  std::deque<Player> players;
  std::uint64_t followers = 0;
  net::uv::Timer orders(loop, [&] {
    if (over_) return loop.stop();
    while (players.size() < std::min(options_.count, counts_.connected + kRegisteringAtOnce))
      players.emplace_back(loop, options_, options_.first + players.size(), counts_).connect(loop.now());
    if (follows_ && followers == 0) players[followers++].follow({});
    if (const auto& place = players.front().place(); place && place->known())
      while (followers < std::min<std::uint64_t>(players.size(), counts_.following + kRegisteringAtOnce))
        players[followers++].follow(*place);
    if (auto at = loop.now(); reconnects_.exchange(false))
      for (auto& player : players) player.connect(at += core::Duration(1s) / std::ssize(players));
    orders.arm(loop.now() + 10ms);
  });
  orders.arm(loop.now());
  loop.run();
}

}  // namespace bench
