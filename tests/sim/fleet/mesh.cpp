// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/mesh.h"

#include "core/features/network/server/network_command.h"
#include "core/model/stored_record.h"
#include "core/server/rpc/rpc_rights.h"
#include "tests/sim/fleet/agent.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;
namespace mesh = core::client::mesh;

constexpr const char *kMeshRange = "10.224.0.0/20", *kRequestedSubnet = "10.224.3.0/24";
constexpr int kNarrowPath = 1290;
constexpr int kSecondsToCutOff = 5, kSecondsToReport = 25;
// A node may hear of a change as late as its faults last.
constexpr core::Duration kMeshSettles = 150s;

std::vector<core::model::NetworkPeer> stored_peers(const core::model::StateView& view) {
  std::vector<core::model::NetworkPeer> out;
  view.each_record(core::model::RecordKind::cluster, [&](const core::model::RecordPtr& record) {
    if (auto peer = core::model::peer_in(*record)) out.push_back(std::move(*peer));
  });
  return out;
}

bool is_removed_member(const core::model::StateView& view, const std::string& member) {
  const auto record = view.record(core::model::member_key(member));
  return record && core::model::contents_of<core::model::ClusterMember>(*record)->removed;
}

}  // namespace

// The tunnels' part of one life of an agent.
struct Mesh::Running {
  Running(Mesh& of, Site& site)
      : life(site.machine.agents),
        timers(of.fleet_.world),
        tunnels(
            of.fleet_.world, [&of, &site](mesh::Output& out) { of.carry_out(site, out); }, site.host.self,
            site.host.disk,
            site.host.disk.network.enabled ? std::optional(Hosts::look(site.host)) : std::nullopt) {}

  std::uint64_t life;
  client::Timers timers;
  client::Stepper<mesh::Tunnels> tunnels;
  const Node* server = nullptr;  // that has the stream
  std::uint64_t server_life = 0;
  std::deque<core::model::PeerNews> inbox;
  bool look_waits = false, left = false;
};

Mesh::Mesh(Fleet& fleet) : fleet_(fleet) {}
Mesh::~Mesh() = default;

void Mesh::add_site(Machine& machine) {
  const auto number = std::to_string(sites_.size() + 1);
  auto& host = sites_.empty()       ? hosts_.add(machine.node.id, {"198.51.100.1", "198.51.101.1"})
               : sites_.size() == 2 ? hosts_.add(machine.node.id, {"192.168.0.2"}, "203.0.113.9")
                                    : hosts_.add(machine.node.id, {"198.51.100." + number});
  if (fleet_.world.rng().chance(500)) host.disk.subnet = kRequestedSubnet;
  sites_.push_back(std::make_unique<Site>(Site{machine, host, 0, nullptr}));
}

void Mesh::set_up() {
  used_ = fleet_.world.rng().chance(500);
  if (!used_) return;
  for (const auto& machine : fleet_.machines) add_site(*machine);
  hosts_.dead_addresses.insert("198.51.100.1");
  hosts_.narrow[Hosts::pair_of(hosts_.hosts[0], hosts_.hosts[1])] = kNarrowPath;
  for (const auto& server : fleet_.cluster.nodes())
    server->follow([this, &node = *server](const core::server::Applied& applied) { follow(node, applied); });
}

bool Mesh::serves(const Node& server, const Machine& machine) const {
  return server.alive() && !server.paused() && !machine.cut_off &&
         !machine.cut_from.contains(server.name()) && !fleet_.cluster.retired(server) &&
         !is_removed_member(*server.server().view(), machine.certificate.member.id);
}

void Mesh::follow(const Node& server, const core::server::Applied& applied) {
  auto& [life, feed] = feeds_[server.name()];
  if (std::exchange(life, server.life()) != server.life()) feed = {};
  const auto news = feed.news_of(applied, "cluster");
  if (!news) return;
  if (const auto count = stored_peers(*applied.view).size(); news->count != count)
    fleet_.world.fail("network: " + server.name() + " has miscounted its peers");
  // A machine that joins again can be a peer again before the next look.
  for (const auto& site : sites_)
    if (std::ranges::count(news->removed, site->machine.node.id) > 0) site->unsettled_at = fleet_.world.now();
  for (const auto& site : sites_)
    if (site->running && site->running->server == &server && site->running->server_life == server.life())
      deliver(*site, *news);
}

// Items keep their order, and wait while the agent is paused or cut off.
void Mesh::deliver(Site& site, const core::model::PeerNews& news) {
  auto& running = *site.running;
  running.inbox.push_back(news);
  running.timers.soon([&site, &running] {
    while (!running.inbox.empty() && site.machine.answers() && running.life == site.machine.agents) {
      auto next = std::move(running.inbox.front());
      running.inbox.pop_front();
      running.tunnels.tell(std::move(next));
    }
  });
}

void Mesh::open_stream(Site& site, const core::model::PeerPosition& known) {
  auto& running = *site.running;
  const auto* server = fleet_.cluster.any();
  running.server = nullptr;
  running.inbox.clear();
  const auto& node = site.machine.node;
  if (server == nullptr || !serves(*server, site.machine) ||
      !core::server::check_node(*server->server().view(), node.id, node.secret_id).ok())
    return running.timers.soon([&running] {
      if (running.server == nullptr) running.tunnels.tell(mesh::StreamEnded{});
    });
  running.server = server;
  running.server_life = server->life();
  const auto& view = *server->server().view();
  auto& [life, feed] = feeds_[server->name()];
  if (std::exchange(life, server->life()) != server->life()) feed = {};
  auto news = feed.first_news(view, "cluster", known);
  if (core::to_json(news) != core::to_json(core::server::first_peer_news(view, "cluster", known)))
    fleet_.world.fail("network: " + server->name() + " takes a node for up to date that is not");
  news.seen = site.host.nat;
  deliver(site, news);
}

void Mesh::carry_out(Site& site, mesh::Output& out) {
  auto& running = *site.running;
  auto& machine = site.machine;
  if (!machine.agent || running.life != machine.agents) return;
  if (out.subscribe) open_stream(site, *out.subscribe);
  if (out.action && std::holds_alternative<mesh::Look>(*out.action) && machine.agent->paused()) {
    running.look_waits = true;
  } else if (out.action) {
    running.timers.soon([this, &site, &running, action = std::move(*out.action)] {
      if (!site.machine.agent || running.life != site.machine.agents) return;
      site.host.offline = site.machine.cut_off;
      running.tunnels.tell(hosts_.run(site.host, action));
    });
  }
  if (running.tunnels.machine().report().put_into(machine.node)) machine.agent->change_node();
}

void Mesh::look_at(Site& site) {
  auto& machine = site.machine;
  site.host.offline = machine.cut_off;
  if (std::exchange(site.boots, machine.boots) != machine.boots) site.host.lose_device();
  if (site.running && (!machine.agent || site.running->life != machine.agents)) site.running.reset();
  if (!machine.agent || machine.agent->paused()) return;
  if (!site.running) {
    site.running = std::make_unique<Running>(*this, site);
    site.unreported.clear();  // a new agent begins to wait anew
    site.surplus.clear();
  }
  auto& running = *site.running;
  auto& tunnels = running.tunnels;
  if (std::exchange(running.look_waits, false)) tunnels.tell(Hosts::look(site.host));
  if (machine.agent->removed()) {
    running.server = nullptr;
    if (!std::exchange(running.left, true)) tunnels.tell(mesh::Left{});
    return;
  }
  running.left = false;
  // A client moves to a server that reaches the leader.
  const auto* leader = fleet_.cluster.leader();
  const auto* server = running.server;
  if (server != nullptr &&
      (server->life() != running.server_life || !serves(*server, machine) || !running.inbox.empty() ||
       (leader != nullptr && leader != server &&
        !fleet_.cluster.network().carries(leader->id(), server->id())))) {
    running.server = nullptr;
    running.inbox.clear();
    tunnels.tell(mesh::StreamEnded{});
  }
  tunnels.tell(fleet_.observed.founded() ? mesh::Input(mesh::ServerHeard{}) : mesh::Wake{});
}

void Mesh::look() {
  if (!used_) return;
  for (const auto& machine : fleet_.machines)
    if (std::ranges::none_of(sites_, [&](const auto& site) { return &site->machine == machine.get(); }))
      add_site(*machine);
  if (std::exchange(restores_, fleet_.observed.restores()) != fleet_.observed.restores())
    restored_at_ = fleet_.world.now();
  if (fleet_.observed.founded() && !core::model::ClusterNetwork::of(fleet_.observed.state()).enabled)
    fleet_.submit(core::server::SwitchNetwork{true, kMeshRange}, [](const auto&) {});
  for (const auto& site : sites_) look_at(*site);
  fleet_.require(check_peers());
  for (const auto& site : sites_) {
    fleet_.require(check_cut_off(*site));
    fleet_.require(check_reported(*site));
  }
  fleet_.require(check_traffic());
}

void Mesh::strike(core::Rng rng) {
  if (!used_ || !rng.chance(150)) return;
  const auto first = rng.below(sites_.size());
  auto& a = *sites_[first];
  const auto& b = *sites_[(first + 1 + rng.below(sites_.size() - 1)) % sites_.size()];
  if (rng.chance(300)) {
    fleet_.world.say("the WireGuard device of " + a.machine.name + " ends");
    a.host.lose_device();
    a.unreported.clear();
    for (const auto& other : sites_) working_since_.erase(Hosts::pair_of(a.host, other->host));
    return hosts_.exchanged.clear();
  }
  fleet_.world.say("UDP is blocked between " + a.machine.name + " and " + b.machine.name);
  const auto pair = Hosts::pair_of(a.host, b.host);
  hosts_.blocked.insert(pair);
  working_since_.erase(pair);
  hosts_.exchanged.erase(pair);
  fleet_.world.after(rng.jitter(60s), [this, pair] { hosts_.blocked.erase(pair); });
}

// No subnet has two holders, and the peer of a removed member goes as soon as there is a leader.
std::string Mesh::check_peers() {
  const auto& state = fleet_.observed.state();
  std::set<std::string> taken;
  bool revoked = false;
  for (const auto& peer : stored_peers(state)) {
    if (!taken.insert(peer.subnet).second) return "network: two nodes have the subnet " + peer.subnet;
    revoked = revoked || is_removed_member(state, peer.member);
  }
  const auto& servers = fleet_.cluster.nodes();
  const auto* leader = fleet_.cluster.leader();
  const bool writes =
      leader != nullptr && std::ranges::all_of(servers, [&](const auto& server) {
        return server->alive() && !server->paused() &&
               (server.get() == leader || (fleet_.cluster.network().carries(leader->id(), server->id()) &&
                                           fleet_.cluster.network().carries(server->id(), leader->id())));
      });
  revoked_seconds_ = revoked && writes ? revoked_seconds_ + 1 : 0;
  if (revoked_seconds_ > 2 * kSecondsToCutOff) return "network: a removed machine is still a peer";
  for (const auto& site : sites_) {
    const auto peer = core::model::find_peer(state, site->machine.node.id);
    const auto before = std::exchange(site->subnet, peer ? peer->subnet : "");
    if (!peer || before != peer->subnet) site->unsettled_at = fleet_.world.now();
  }
  return "";
}

// A node that follows a server drops a key within seconds after that server has.
std::string Mesh::check_cut_off(Site& site) {
  const auto before = std::exchange(site.surplus, {});
  const auto* server = site.running ? site.running->server : nullptr;
  if (server == nullptr || !server->alive() || !site.machine.answers() || !site.host.device) return "";
  const auto& tunnels = site.running->tunnels.machine();
  const auto view = server->server().view();
  if (view->index() < tunnels.list().position().index || !tunnels.list().lingering().empty()) return "";
  const auto peers = stored_peers(*view);
  for (const auto& [key, entry] : site.host.device->peers) {
    if (std::ranges::find(peers, key, &core::model::NetworkPeer::key) != peers.end()) continue;
    site.surplus[key] = before.contains(key) ? before.at(key) + 1 : 1;
    if (site.surplus[key] > kSecondsToCutOff)
      return "network: " + site.machine.name + " keeps a removed peer";
  }
  return "";
}

std::string Mesh::check_reported(Site& site) {
  const auto before = std::exchange(site.unreported, {});
  if (!site.running || !site.machine.answers() || !site.host.device) return "";
  const auto& tunnels = site.running->tunnels.machine();
  const auto& named = tunnels.report().unreachable;
  for (const auto& other : sites_) {
    const auto& id = other->machine.node.id;
    const auto peer = tunnels.list().peers().find(id);
    if (!hosts_.blocked.contains(Hosts::pair_of(site.host, other->host)) ||
        peer == tunnels.list().peers().end() || peer->second.away ||
        (named && named->subject.find(id.text) != std::string::npos))
      continue;
    site.unreported[id] = before.contains(id) ? before.at(id) + 1 : 1;
    if (site.unreported[id] > kSecondsToReport)
      return "network: " + site.machine.name + " does not say that it cannot reach " + other->machine.name;
  }
  return "";
}

// A tunnel that has worked for a while goes on working, whatever happens to agents and servers.
std::string Mesh::check_traffic() {
  const auto now = fleet_.world.now();
  const auto steady = [&](const Site& site) {
    return site.host.device && !site.machine.cut_off && site.boots == site.machine.boots;
  };
  for (const auto& a : sites_)
    for (const auto& b : sites_) {
      if (&a >= &b) continue;
      const auto pair = Hosts::pair_of(a->host, b->host);
      const auto since = working_since_.extract(pair);
      if (!steady(*a) || !steady(*b) || !hosts_.exchanged.contains(pair)) {
        hosts_.exchanged.erase(pair);
      } else if (hosts_.carries(a->host, b->host) && hosts_.carries(b->host, a->host)) {
        working_since_[pair] = since ? since.mapped() : now;
      } else {
        hosts_.exchanged.erase(pair);
        const auto settled = std::max({a->unsettled_at, b->unsettled_at, restored_at_}) + kMeshSettles;
        const bool calm = now >= settled || (restores_ == 0 && since && since.mapped() > a->unsettled_at &&
                                             since.mapped() > b->unsettled_at);
        if (since && now - since.mapped() >= 10s && calm)
          return "network: the tunnel between " + a->machine.name + " and " + b->machine.name + " has broken";
      }
    }
  return "";
}

std::string Mesh::check_converged() const {
  if (!used_ || !fleet_.observed.founded()) return "";
  const auto& state = fleet_.observed.state();
  for (const auto& a : sites_) {
    if (a->machine.is_lost) continue;
    const auto node = state.node(a->machine.node.id);
    const auto peer = core::model::find_peer(state, a->machine.node.id);
    if (!node || !peer || peer->away || !core::model::in_cluster_network(*node))
      return "network: " + a->machine.name + " is not in it";
    if (core::model::find_condition(node->conditions, core::model::ConditionKind::unreachable) != nullptr)
      return "network: " + a->machine.name + " says that it cannot reach a node";
    for (const auto& b : sites_) {
      if (a == b || b->machine.is_lost) continue;
      if (!hosts_.carries(a->host, b->host))
        return "network: " + a->machine.name + " does not reach " + b->machine.name;
      const auto route = a->host.route_mtus.find(b->subnet);
      if (hosts_.narrow.contains(Hosts::pair_of(a->host, b->host)) &&
          (route == a->host.route_mtus.end() || route->second > kNarrowPath))
        return "network: " + a->machine.name + " sends packets that are too large to " + b->machine.name;
    }
  }
  return "";
}

}  // namespace sim::fleet
