// SPDX-License-Identifier: MPL-2.0
// The nodes' tunnels together with the leader's duty and the servers' feed.
#include "core/features/network/client/mesh/tunnels.h"

#include <catch2/catch.hpp>

#include "core/features/network/model/unreachable.h"
#include "core/features/network/server/network_status.h"
#include "tests/support/peer_scene.h"
#include "tests/support/printers.h"
#include "tests/support/tunnel_world.h"

using namespace core;
using namespace core::model;
using namespace std::chrono_literals;
namespace mesh = core::client::mesh;

namespace {

using test::peers::offering;
using test::peers::PeerScene;

struct TunnelScene : PeerScene {
  struct Agent {
    test::TunnelWorld::Host& host;
    Node node;
    std::optional<mesh::Tunnels> tunnels = {};
    std::size_t heard = 0;  // of `sent`
  };
  test::TunnelWorld world;
  std::deque<Agent> agents;
  bool servers_up = true;

  Agent& join(std::vector<std::string> addresses, std::string nat = "") {
    auto node = test::NodeBuilder(agents.size() + 1).build();
    auto& host = world.add(node.id, std::move(addresses), std::move(nat));
    start(agents.emplace_back(Agent{host, std::move(node)}));
    return agents.back();
  }
  void start(Agent& agent) {
    agent.tunnels.emplace(agent.host.self, agent.host.disk, test::TunnelWorld::look(agent.host));
    if (servers_up) tell(agent, mesh::ServerHeard{});
  }
  void tell(Agent& agent, const mesh::Input& input) {
    const auto out = agent.tunnels->step(input, {now, {}});
    if (out.action) tell(agent, world.run(agent.host, *out.action));
    if (!out.subscribe) return;
    agent.heard = sent.size();
    auto news = server::first_peer_news(*view(), "c", *out.subscribe);
    news.seen = agent.host.nat;
    tell(agent, news);
  }
  void pass(Duration time) {
    for (const auto end = now + time; now < end; now += 50ms)
      for (auto& agent : agents) {
        if (!agent.tunnels) continue;
        tell(agent, mesh::Wake{});
        if (!servers_up) continue;
        if (agent.tunnels->report().put_into(agent.node)) put(agent.node);
        settle();
        while (agent.heard < sent.size()) tell(agent, sent[agent.heard++]);
      }
  }
  bool connected(const Agent& a, const Agent& b) const {
    return world.carries(a.host, b.host) && world.carries(b.host, a.host);
  }
};

}  // namespace

TEST_CASE("a range is checked for its form, its size and the routes of the host") {
  const auto usual = choose_range("", {{"0.0.0.0/0", "eth0"}, {"0.0.0.0/1", "vpn"}}).value();
  CHECK(usual.text() == "10.64.0.0/12");
  CHECK(subnet_count(usual) == 3840);
  CHECK(subnet_count(network_range("10.224.0.0/11").value()) >= 5000);
  CHECK(service_range(usual).text() == "10.79.0.0/16");
  CHECK(subnet_at(usual, subnet_count(usual) - 1).text() == "10.78.255.0/24");
  CHECK(choose_range("", {{"10.70.1.0/24", "eth1"}})->text() == "10.80.0.0/13");
  CHECK(choose_range("", {{"10.0.0.0/8", "eth1"}})->text() == "198.18.0.0/15");
  const HostRoutes defaults_of_others{{"10.0.0.0/11"},   {"10.32.0.0/12"},  {"10.88.0.0/13"},
                                      {"10.96.0.0/11"},  {"10.128.0.0/9"},  {"100.64.0.0/10"},
                                      {"172.16.0.0/12"}, {"192.168.0.0/16"}};
  for (const auto& range : usual_ranges()) CHECK(check_routes(range, defaults_of_others).ok());
  CHECK(choose_range("10.8.0.0/16", {{"10.8.3.0/24", "eth0"}}).error().detail ==
        "the range 10.8.0.0/16 overlaps the route to 10.8.3.0/24 on eth0");
  CHECK(choose_range("10.8.0.0/16", {{"10.8.0.0/16", "nomad-wg123456"}}).ok());
  for (const char* bad : {"10.8.0.1/16", "10.8.0.0", "10.8.0.0/21", "8.0.0.0/7", "127.0.0.0/16", "fd00::/64",
                          "10.08.0.0/16", "10.256.0.0/16", "10.8.0.0/33"})
    CHECK_FALSE(network_range(bad).ok());
}

TEST_CASE("a join in a cluster of 5,000 sends each node only the change") {
  PeerScene s;
  for (std::size_t i = 1; i <= 5000; ++i) s.put(offering(i, i));
  s.settle();
  const auto whole = server::first_peer_news(*s.view(), "c", {});
  std::set<std::string> subnets;
  for (const auto& peer : whole.peers) subnets.insert(peer.subnet);
  CHECK(subnets.size() == 5000);

  s.sent.clear();
  s.put(offering(5001, 5001));
  s.put(offering(7, 7));
  s.settle();
  REQUIRE(s.sent.size() == 1);
  CHECK(s.sent[0].peers.size() == 1);
  CHECK(s.sent[0].count == 5001);
  CHECK(to_compact_json(s.sent[0]).size() < 600);
  CHECK(server::first_peer_news(*s.view(), "c", whole.position).peers.size() == 1);
  CHECK(s.feed.first_news(*s.view(), "c", whole.position).peers.size() == 1);
  const auto again = s.feed.first_news(*s.view(), "c", s.sent[0].position);
  CHECK((again.peers.empty() && again.count == 5001 && !again.whole));
}

TEST_CASE("a node gets neither the key nor the subnet of another, and only well-formed endpoints") {
  PeerScene s;
  const auto first = offering(1, 1, "10.224.9.0/24"), second = offering(2, 2, "10.224.9.0/24");
  const auto copy = offering(3, 1);
  for (const auto& node : {first, second, copy}) {
    s.put(node);
    s.settle();
  }
  CHECK(find_peer(*s.view(), first.id)->subnet == "10.224.9.0/24");
  CHECK(find_peer(*s.view(), first.id)->endpoints ==
        std::vector<std::string>{"192.0.2.1:4649", "[2001:db8::1]:4649"});
  CHECK(find_peer(*s.view(), second.id)->subnet != "10.224.9.0/24");
  CHECK_FALSE(find_peer(*s.view(), copy.id).has_value());

  s.put_member("m", first.id, false);
  s.settle();
  CHECK(find_peer(*s.view(), first.id)->member == "m");
  s.put_member("m", first.id, true);
  s.settle();
  CHECK_FALSE(find_peer(*s.view(), first.id).has_value());
  CHECK(find_peer(*s.view(), copy.id).has_value());
}

TEST_CASE("of two writes of peers that were decided on the same state, only one counts") {
  PeerScene s;
  s.put(offering(2, 2, "10.224.9.0/24"));
  const auto slow = s.duty.advance(*s.view(), s.now);
  s.duty.agenda.close_batch()(false, s.now);
  s.put(offering(1, 1, "10.224.9.0/24"));
  const auto repeated = s.duty.advance(*s.view(), s.now + 1min);
  CHECK(s.write(slow.value()));
  CHECK_FALSE(s.write(repeated.value()));
}

TEST_CASE("the switch refuses a range that has a node's address, and repeats nothing") {
  PeerScene s("");
  auto node = offering(1, 1);
  node.http_addr = "10.70.0.4:4646";
  s.put(node);
  CHECK(s.prepare({true, "10.70.0.0/16"}).error().code == Errc::invalid);
  const auto chosen = s.prepare({true, ""}).value();
  s.write(*std::get<server::Write>(chosen).event.get_if<RecordsChanged>());
  CHECK(ClusterNetwork::of(*s.view()).range == "10.80.0.0/13");
  CHECK(std::holds_alternative<server::Answer>(s.prepare({true, ""}).value()));
}

TEST_CASE("the switch waits for tasks that are stopping, unless their node is down") {
  PeerScene s;
  s.write({.only_if = {}, .records = {ClusterNetwork{true, "10.224.0.0/11"}.record()}, .removed = {}});
  auto node = offering(1, 1);
  s.put(node);
  auto job = test::JobBuilder("shop").group("web").task("web").build();
  job.groups[0].networks.emplace_back().mode = NetworkMode::cluster;
  test::AllocBuilder alloc(std::make_shared<const Job>(job), std::make_shared<const Node>(node), 0);
  alloc.desired(GENERATE(DesiredStatus::run, DesiredStatus::stop));  // its job is purged
  s.apply({AllocChanged{alloc.client(ClientStatus::running).share()}});
  const auto command = GENERATE(server::SwitchNetwork{false}, server::SwitchNetwork{true, "10.80.0.0/13"});
  const auto early = s.prepare(command);
  REQUIRE_FALSE(early.ok());
  CHECK(early.error().code == Errc::busy);

  SECTION("they end") { s.apply({AllocChanged{alloc.client(ClientStatus::complete).share()}}); }
  SECTION("the node is down") {
    node.status = NodeStatus::down;
    s.put(node);
  }
  CHECK(std::holds_alternative<server::Write>(s.prepare(command).value()));
}

TEST_CASE("tunnels reach nodes behind one NAT, at a second address, and over a narrow path") {
  TunnelScene s;
  s.world.dead_addresses.insert("198.51.100.1");
  auto& two = s.join({"198.51.100.1", "198.51.101.1"});
  auto& open = s.join({"198.51.100.2"});
  s.join({"192.168.0.2"}, "203.0.113.9");
  s.join({"192.168.0.3"}, "203.0.113.9");
  s.world.narrow[test::TunnelWorld::pair_of(two.host, open.host)] = 1300;
  s.pass(4s);
  for (const auto& a : s.agents) {
    CHECK(a.tunnels->link().ready());
    CHECK(in_cluster_network(a.node));
    for (const auto& b : s.agents) CHECK((&a == &b || s.connected(a, b)));
  }
  CHECK(two.tunnels->link().mtu == 1420);
  std::string addresses;
  for (const auto ip : open.tunnels->link().node_addresses.value()) addresses += ipv4_text(ip) + " ";
  CHECK(addresses == "192.168.0.2 192.168.0.3 198.51.100.1 198.51.100.2 198.51.101.1 203.0.113.9 ");
  CHECK(two.host.route_mtus == std::map<std::string, int>{{open.tunnels->link().subnet.text(), 1280}});
  s.pass(2min);
  for (const auto& a : s.agents) CHECK(a.node.conditions.empty());
}

TEST_CASE("nodes behind different NATs are a problem that names both and the port") {
  TunnelScene s;
  auto& a = s.join({"192.168.0.2"}, "203.0.113.9");
  auto& b = s.join({"192.168.0.2"}, "203.0.113.10");
  s.pass(10s);
  CHECK_FALSE(health::unreachable_problem(*s.view(), a.node).has_value());
  s.pass(10s);
  const auto found = health::unreachable_problem(*s.view(), a.node).value();
  CHECK(found.after == Duration{});
  CHECK(found.problem.detail == a.node.name + " (192.168.0.2 behind 203.0.113.9, UDP port 4649) gets no " +
                                    "WireGuard packets from " + b.node.name +
                                    " (192.168.0.2 behind 203.0.113.10, UDP port 4649)");
  b.tunnels.reset();
  b.node.status = NodeStatus::down;
  s.put(b.node);
  CHECK_FALSE(health::unreachable_problem(*s.view(), a.node).has_value());
}

TEST_CASE("without servers a restarted agent keeps its tunnels, and a rebooted machine makes them again") {
  TunnelScene s;
  auto& a = s.join({"198.51.100.1"});
  auto& b = s.join({"192.168.0.2"}, "203.0.113.9");
  s.pass(5s);
  s.servers_up = false;
  a.host.disk.peers.clear();  // the last save was lost
  s.start(a);
  CHECK(a.tunnels->link().ready());
  for (int i = 0; i < 30; ++i) {
    s.pass(1s);
    CHECK(s.connected(a, b));
  }
  b.host.lose_device();
  s.start(b);
  CHECK(b.tunnels->link().state == mesh::Link::State::waiting);
  s.pass(1s);
  CHECK(s.connected(a, b));
}

TEST_CASE("a node that missed a removal while its agent was stopped drops that peer") {
  TunnelScene s;
  auto& a = s.join({"198.51.100.1"});
  auto& b = s.join({"198.51.100.2"});
  s.pass(2s);
  a.tunnels.reset();
  s.put_member("m", b.node.id, true);
  s.pass(1s);
  REQUIRE(a.host.device->peers.size() == 1);
  s.start(a);
  s.pass(100ms);
  CHECK(a.host.device->peers.empty());
}

TEST_CASE("after a restore the peers that the snapshot lacks are kept for a while") {
  TunnelScene s;
  auto& a = s.join({"198.51.100.1"});
  auto& b = s.join({"198.51.100.2"});
  s.pass(2s);
  s.servers_up = false;
  const Index later{1'000'000};
  s.tell(a,
         PeerNews{.position = {"c", later, later}, .network = ClusterNetwork::of(*s.view()), .whole = true});
  s.pass(30s);
  CHECK(s.connected(a, b));
  s.pass(40s);
  CHECK(a.host.device->peers.empty());
  CHECK(a.tunnels->link().ready());
}

TEST_CASE("a node without WireGuard is in the network only while it is alone") {
  TunnelScene s;
  s.servers_up = false;
  auto& a = s.join({"198.51.100.1"});
  a.host.wireguard = mesh::WireGuard::missing;
  s.servers_up = true;
  s.start(a);
  s.pass(1s);
  CHECK(in_cluster_network(a.node));
  CHECK(a.node.conditions.empty());
  const auto& b = s.join({"198.51.100.2"});
  s.pass(30s);
  CHECK_FALSE(in_cluster_network(a.node));
  CHECK(a.tunnels->link().why == mesh::kWireGuardMissing);
  CHECK(b.node.conditions.empty());
  a.host.wireguard = mesh::WireGuard::userspace;
  s.pass(15s);
  CHECK(s.connected(a, b));
  CHECK(a.node.conditions.empty());
}

TEST_CASE("a node that has lost its peers or its key does not take the network to be off") {
  TunnelScene s;
  auto& a = s.join({"198.51.100.1"});
  auto& b = s.join({"198.51.100.2"});
  s.pass(5s);
  const auto before = a.tunnels->link();
  s.servers_up = false;
  if (GENERATE(true, false))
    a.host.disk = {};
  else
    a.host.disk.network = {true, "10.224.0."};
  a.host.self.was_member = true;
  a.host.self.new_key = GENERATE(true, false);
  if (a.host.self.new_key) a.host.self.key = to_base64(std::string(32, 'k'));
  SECTION("its device goes on") {
    const auto key = a.host.device->key;
    s.start(a);
    auto expected = before;
    if (a.tunnels->list().peers().empty()) expected.node_addresses.reset();
    CHECK(a.tunnels->link() == expected);
    s.pass(30s);
    CHECK(a.host.device->key == key);
    CHECK(a.host.device->peers.size() == 1);
  }
  SECTION("after a reboot it waits") {
    a.host.lose_device();
    s.start(a);
    s.pass(30s);
    CHECK(a.tunnels->link().state == mesh::Link::State::unknown);
  }
  s.servers_up = true;
  s.pass(1s);
  CHECK(find_peer(*s.view(), a.node.id).has_value());
  s.tell(a, mesh::ServerHeard{});
  s.pass(30s);
  CHECK(a.tunnels->link() == before);
  CHECK(a.host.device->key == a.host.self.key);
  CHECK(a.host.disk.peers.size() == 2);
  CHECK(s.connected(a, b));
}

TEST_CASE("a peer counts as silent within seconds, also without servers") {
  TunnelScene s;
  auto& a = s.join({"198.51.100.1"});
  auto& b = s.join({"198.51.100.2"});
  for (int second = 0; second < 30; ++second) {
    s.pass(1s);
    CHECK(a.tunnels->link().silent.empty());
  }
  s.servers_up = false;
  b.host.offline = true;
  s.pass(11s);
  CHECK((a.tunnels->link().silent == std::vector{b.tunnels->link().subnet}));
  b.host.offline = false;
  s.pass(6s);
  CHECK(a.tunnels->link().silent.empty());
}

TEST_CASE("a link that loses packets is one problem with a steady text, and an outage is none") {
  TunnelScene s;
  auto& a = s.join({"198.51.100.1"});
  auto& b = s.join({"198.51.100.2"});
  s.join({"198.51.100.3"});
  const auto problems = [&] {
    std::vector<std::string> out;
    for (const auto& agent : s.agents)
      if (const auto found = health::packet_loss_problem(*s.view(), agent.node))
        out.push_back(found->problem.detail);
    return out;
  };
  for (const auto outage : {0s, 3s, 8s, 40s}) {
    b.host.offline = true;
    s.pass(outage);
    b.host.offline = false;
    for (int i = 0; i < 8; ++i) {
      s.pass(5s);
      CHECK(problems().empty());
    }
  }
  s.world.lossy[test::TunnelWorld::pair_of(a.host, b.host)] = 25;
  s.pass(3min);
  const auto first = problems();
  REQUIRE(first.size() == 1);
  CHECK_THAT(first[0], Catch::Contains("198.51.100.1") && Catch::Contains("198.51.100.2"));
  CHECK(server::network_status(*s.view()).nodes.at(0).losses.at(b.node.name) >= 10);
  s.pass(2min);
  CHECK(problems() == first);
  s.world.lossy.clear();
  s.pass(1min);
  CHECK(problems().empty());
}
