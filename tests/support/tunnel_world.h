// SPDX-License-Identifier: MPL-2.0
// Hosts with WireGuard devices, and the internet between them, for the step function of
// core/features/network/client/mesh. A packet arrives at once or never.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "core/base/text/base64.h"
#include "core/features/network/client/mesh/tunnels.h"

namespace test {

class TunnelWorld {
 public:
  static constexpr std::uint16_t kPort = 4649;

  struct Host {
    core::client::mesh::Identity self;
    std::vector<std::string> addresses;  // the advertised one is first
    std::string nat = {};                // its public address; empty: there is no NAT
    int mtu = 1500;
    core::client::mesh::WireGuard wireguard = core::client::mesh::WireGuard::kernel;
    core::model::HostRoutes routes = {};
    bool offline = false;
    core::client::mesh::Saved disk = {};
    // These end with the power.
    std::optional<core::client::mesh::Device> device = {};
    core::client::mesh::SetUp settings = {};
    std::map<std::string, int> route_mtus = {};
    std::vector<core::client::mesh::Probe> echoes = {};
    std::set<const Host*> called = {};  // its NAT lets their packets in

    void lose_device() {
      device.reset();
      route_mtus.clear();
      echoes.clear();
    }
  };
  using Pair = std::pair<std::string, std::string>;
  static Pair pair_of(const Host& a, const Host& b) {
    return std::minmax(a.self.node.text, b.self.node.text);
  }

  Host& add(const core::NodeId& node, std::vector<std::string> addresses, std::string nat = "") {
    auto key = core::sha256(node.text);
    key.back() = '\0';
    return hosts.emplace_back(Host{.self = {.node = node,
                                            .key = core::to_base64(key),
                                            .host = core::hex(key.substr(0, 8)),
                                            .device = core::client::mesh::device_name(node),
                                            .port = kPort,
                                            .advertised = addresses.front()},
                                   .addresses = addresses,
                                   .nat = std::move(nat)});
  }

  static core::client::mesh::Looked look(Host& host) {
    core::client::mesh::Looked out{
        {{{"eth0", host.mtu}}, host.routes, host.wireguard}, host.device, std::exchange(host.echoes, {})};
    for (const auto& ip : host.addresses)
      out.host.interfaces[0].addresses.push_back({core::model::ipv4_from_text(ip).value(), 24});
    if (!host.device) return out;
    const auto& name = host.self.device;
    out.host.interfaces.push_back({name, host.settings.mtu, {{host.settings.address, 32}}});
    out.host.routes.push_back({host.settings.range.text(), name});
    for (const auto& [subnet, mtu] : host.route_mtus) out.host.routes.push_back({subnet, name, mtu});
    return out;
  }

  core::client::mesh::Input run(Host& host, const core::client::mesh::Action& action) {
    namespace mesh = core::client::mesh;
    if (std::holds_alternative<mesh::Look>(action)) return look(host);
    if (std::holds_alternative<mesh::TearDown>(action)) host.lose_device();
    if (const auto* save = std::get_if<mesh::Save>(&action)) host.disk = save->saved;
    if (const auto* wanted = std::get_if<mesh::SetUp>(&action)) {
      if (!host.device) host.device = mesh::Device{host.self.key, kPort};
      host.device->key = host.self.key;
      if (host.settings.address != wanted->address) host.route_mtus.clear();
      host.settings = *wanted;
    }
    if (const auto* changes = std::get_if<mesh::Adjust>(&action)) {
      if (!host.device) return mesh::Done{core::Error{core::Errc::io, "there is no device"}};
      adjust(host, *changes);
    }
    return mesh::Done{core::ok_status()};
  }

  // Whether a packet of `from` for the subnet of `to` would arrive and be accepted now.
  bool carries(const Host& from, const Host& to) const {
    if (!from.device || !to.device) return false;
    const auto out = from.device->peers.find(to.self.key), in = to.device->peers.find(from.self.key);
    return out != from.device->peers.end() && in != to.device->peers.end() &&
           holds(out->second, to.settings.address) && holds(in->second, from.settings.address) &&
           arrives(from, out->second.endpoint, to);
  }

  std::deque<Host> hosts;
  std::set<Pair> blocked;
  std::set<std::string> dead_addresses;
  std::map<Pair, int> narrow;  // the largest packet in their tunnel that is not lost
  std::map<Pair, int> lossy;   // the percentage of probes that get no answer
  core::Rng rng{1};
  std::set<Pair> exchanged;  // the pairs between which packets have gone both ways; the caller may clear it

 private:
  static bool holds(const core::client::mesh::DevicePeer& peer, core::model::Ipv4 address) {
    return std::ranges::any_of(peer.subnets, [&](const std::string& subnet) {
      return core::model::Ipv4Range::parse(subnet).value().contains(address);
    });
  }

  // A NAT chooses a port that nobody can guess.
  std::string source(const Host& from, const Host& to) const {
    if (!from.nat.empty() && from.nat != to.nat)
      return from.nat + ":" + std::to_string(20000 + core::checksum(from.self.key) % 20000);
    for (const auto& ip : from.addresses)
      if (!dead_addresses.contains(ip)) return ip + ":" + std::to_string(kPort);
    return "";
  }

  bool arrives(const Host& from, const std::string& endpoint, const Host& to) const {
    if (from.offline || to.offline || blocked.contains(pair_of(from, to))) return false;
    if (!to.nat.empty() && to.nat != from.nat)
      return endpoint == source(to, from) && to.called.contains(&from);
    return std::ranges::any_of(to.addresses, [&](const std::string& ip) {
      return !dead_addresses.contains(ip) && endpoint == ip + ":" + std::to_string(kPort);
    });
  }

  void adjust(Host& host, const core::client::mesh::Adjust& changes) {
    auto& peers = host.device->peers;
    for (const auto& change : changes.peers) {
      if (change.subnet.empty()) {
        peers.erase(change.key);
        continue;
      }
      for (auto& [key, other] : peers) std::erase(other.subnets, change.subnet);
      auto& peer = peers[change.key];
      peer.subnets = {change.subnet};
      peer.keepalive = change.keepalive;
      if (!change.endpoint.empty()) peer.endpoint = change.endpoint;
    }
    for (const auto& [subnet, mtu] : changes.routes) host.route_mtus[subnet] = mtu;
    std::erase_if(host.route_mtus, [](const auto& one) { return one.second == 0; });
    for (const auto& probe : changes.probes) send(host, probe);
  }

  void send(Host& from, const core::client::mesh::Probe& probe) {
    const auto out = std::ranges::find_if(from.device->peers,
                                          [&](const auto& one) { return holds(one.second, probe.to); });
    if (out == from.device->peers.end()) return;
    const auto bytes = static_cast<std::uint64_t>(probe.size) + 32;
    out->second.sent += bytes;
    const auto to = std::ranges::find_if(hosts, [&](const Host& one) { return one.self.key == out->first; });
    if (to == hosts.end() || !carries(from, *to)) return;
    const auto pair = pair_of(from, *to);
    if (narrow.contains(pair) && probe.size > narrow.at(pair)) return;
    if (lossy.contains(pair) && rng.below(100) < static_cast<std::uint64_t>(lossy.at(pair))) return;
    from.called.insert(&*to);
    auto& in = to->device->peers.at(from.self.key);
    in.endpoint = source(from, *to);
    in.has_handshake = out->second.has_handshake = true;
    in.received += bytes;
    in.sent += bytes;
    out->second.received += bytes;
    from.echoes.push_back(probe);
    exchanged.insert(pair);
  }
};

}  // namespace test
