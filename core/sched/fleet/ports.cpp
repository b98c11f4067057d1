// SPDX-License-Identifier: MPL-2.0
#include "core/sched/fleet/ports.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include "core/base/assert.h"
#include "core/base/limits.h"
#include "core/sched/rules/target.h"

namespace core::sched {
namespace {

using model::kPortMax;
using model::NetworkResource;
using model::Port;

constexpr std::size_t kBitmapWords = (kPortMax + 1) / 64;
// Random draws before the range is searched from end to end.
constexpr int kRandomDraws = 20;

// Ports of jobs and nodes are checked where they come in; real() is for those of allocations of any age.
bool get(const std::vector<std::uint64_t>& bits, std::int64_t port) {
  ASSERT(port >= 0 && port <= kPortMax);
  return (bits[port / 64] >> (port % 64)) & 1;
}
void put(std::vector<std::uint64_t>& bits, std::int64_t port, bool on) {
  ASSERT(port >= 0 && port <= kPortMax);
  const auto mask = std::uint64_t{1} << (port % 64);
  if (on)
    bits[port / 64] |= mask;
  else
    bits[port / 64] &= ~mask;
}
bool real(std::int64_t port) { return port > 0 && port <= kPortMax; }

std::optional<std::uint32_t> parse_ipv4(std::string_view text) {
  std::uint32_t address = 0;
  for (int part = 0; part < 4; ++part) {
    std::uint32_t octet = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), octet);
    if (error != std::errc{} || octet > 255) return std::nullopt;
    address = address << 8 | octet;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (part == 3) break;
    if (text.empty() || text.front() != '.') return std::nullopt;
    text.remove_prefix(1);
  }
  return text.empty() ? std::optional(address) : std::nullopt;
}

std::string format_ipv4(std::uint32_t address) {
  return std::to_string(address >> 24) + "." + std::to_string(address >> 16 & 255) + "." +
         std::to_string(address >> 8 & 255) + "." + std::to_string(address & 255);
}

// Every address of the network: its IP if it says one, else those of its CIDR.
std::vector<std::string> addresses_of(const NetworkResource& network) {
  if (!network.ip.empty()) return {network.ip};
  const auto slash = network.cidr.find('/');
  const auto base = network.cidr.substr(0, slash);
  if (base.empty()) return {};
  const auto ipv4 = parse_ipv4(base);
  std::uint32_t bits = 32;
  if (slash != std::string::npos)
    std::from_chars(network.cidr.data() + slash + 1, network.cidr.data() + network.cidr.size(), bits);
  if (!ipv4 || bits >= 32) return {base};
  const auto size = bits == 0 ? limits::kAddressesPerNetworkMax : std::uint64_t{1} << (32 - bits);
  const auto first = bits == 0 ? 0 : *ipv4 & ~((std::uint32_t{1} << (32 - bits)) - 1);
  std::vector<std::string> out;
  for (std::uint32_t i = 0; i < size && i < limits::kAddressesPerNetworkMax; ++i)
    out.push_back(format_ipv4(first + i));
  return out;
}

template <class Visit>
void each_port(const NetworkResource& network, Visit&& visit) {
  for (const auto& port : network.reserved_ports) visit(port);
  for (const auto& port : network.dynamic_ports) visit(port);
}

// The request, divided by the host networks that its ports name. The default network, "", is always there.
std::map<std::string, NetworkResource> by_host_network(const NetworkResource& ask) {
  std::map<std::string, NetworkResource> out;
  auto& usual = out[""] = ask;
  usual.reserved_ports.clear();
  usual.dynamic_ports.clear();
  const auto part = [&](const Port& port) -> NetworkResource& {
    const std::string name(model::wanted_host_network(port));
    auto& there = out[name];
    if (!name.empty()) there.mode = ask.mode;
    return there;
  };
  for (const auto& port : ask.reserved_ports) part(port).reserved_ports.push_back(port);
  for (const auto& port : ask.dynamic_ports) part(port).dynamic_ports.push_back(port);
  return out;
}

}  // namespace

PortIndex::Taken::Taken() : bits_(kBitmapWords) {}

bool PortIndex::Taken::has(std::int64_t number) const { return get(bits_, number); }

std::int64_t PortIndex::Taken::collision(const Port& port) const {
  if (!real(port.value)) return 0;
  for (auto number = port.value; number <= std::min(port.last(), kPortMax); ++number) {
    if (!has(number)) continue;
    const auto half = halves_.find(number);
    if (half == halves_.end() || port.carries(half->second)) return number;
  }
  return 0;
}

void PortIndex::Taken::set(std::int64_t number) {
  put(bits_, number, true);
  halves_.erase(number);
}

void PortIndex::Taken::set(const Port& port, bool taken) {
  using model::PortProtocol;
  if (!real(port.value)) return;
  for (auto number = port.value; number <= std::min(port.last(), kPortMax); ++number) {
    const auto half = halves_.find(number);
    const auto after = [&](PortProtocol protocol) {
      if (port.carries(protocol)) return taken;
      return has(number) && (half == halves_.end() || half->second == protocol);
    };
    const bool tcp = after(PortProtocol::tcp), udp = after(PortProtocol::udp);
    put(bits_, number, tcp || udp);
    if (tcp != udp)
      halves_[number] = tcp ? PortProtocol::tcp : PortProtocol::udp;
    else
      halves_.erase(number);
  }
}

// The first of `size` consecutive numbers that are free for both protocols.
std::optional<std::int64_t> PortIndex::draw(const Taken& taken, std::int64_t size, PortRange range,
                                            Rng& rng) {
  for (int i = 0; size == 1 && i < kRandomDraws; ++i)
    if (const auto port = rng.between(range.first, range.last); !taken.has(port)) return port;
  std::int64_t free = 0;
  for (auto port = range.first; port <= range.last; ++port) {
    free = taken.has(port) ? 0 : free + 1;
    if (free == size) return port - size + 1;
  }
  return std::nullopt;
}

PortIndex::PortIndex(const model::Node& node) {
  // A node may name an address twice; its ports are the same ones.
  const auto is_known = [&](const std::string& ip) {
    return std::any_of(addresses_.begin(), addresses_.end(),
                       [&](const Address& address) { return address.ip == ip; });
  };
  for (const auto& network : node.resources.networks) {
    const auto at = device(network.device, network.mbits);
    for (auto& ip : addresses_of(network))
      if (!is_known(ip)) addresses_.push_back({std::move(ip), at});
  }
  named_ = model::host_networks(node);
  for (const auto& [name, ip] : named_)
    if (!is_known(ip)) addresses_.push_back({ip, device(name, 0), {}, false});
  for (const auto& reserved : node.reserved.networks) reserve(reserved);
}

std::size_t PortIndex::device(const std::string& name, std::int64_t mbits) {
  for (std::size_t i = 0; i < devices_.size(); ++i)
    if (devices_[i].name == name) return i;
  devices_.push_back({name, mbits});
  return devices_.size() - 1;
}

void PortIndex::reserve(const NetworkResource& reserved) {
  for (auto& address : addresses_) {
    if (!reserved.ip.empty() && reserved.ip != address.ip) continue;
    if (!reserved.device.empty() && reserved.device != devices_[address.device].name) continue;
    each_port(reserved, [&](const Port& port) {  // `to` is the last of a range here
      const auto last = std::min(std::max(port.value, port.to), kPortMax);
      for (auto value = std::max<std::int64_t>(port.value, 1); value <= last; ++value)
        address.taken.set(value);
    });
  }
  for (auto& device : devices_)
    if (device.name == reserved.device) device.used += reserved.mbits;
}

void PortIndex::set(const NetworkResource& network, bool taken) {
  for (auto& address : addresses_) {
    if (address.ip != network.ip) continue;
    each_port(network, [&](const Port& port) { address.taken.set(port, taken); });
    devices_[address.device].used += taken ? network.mbits : -network.mbits;
    return;
  }
}

void PortIndex::add(const model::Allocation& alloc) {
  for (const auto& network : alloc.shared->networks) set(network, true);
  for (const auto& [task, resources] : *alloc.task_resources)
    for (const auto& network : resources.networks) set(network, true);
}

void PortIndex::add(const Networks& networks) {
  for (const auto& [task, list] : networks)
    for (const auto& network : list) set(network, true);
}

void PortIndex::remove(const model::Allocation& alloc) {
  for (const auto& network : alloc.shared->networks) set(network, false);
  for (const auto& [task, resources] : *alloc.task_resources)
    for (const auto& network : resources.networks) set(network, false);
}

bool PortIndex::try_add(const NetworkResource& network) {
  for (auto& address : addresses_) {
    if (address.ip != network.ip) continue;
    auto& device = devices_[address.device];
    if (network.mbits > 0 && device.used + network.mbits > device.mbits) return false;
    device.used += network.mbits;
    bool free = true;
    each_port(network, [&](const Port& port) {
      if (address.taken.collision(port) != 0) free = false;
      address.taken.set(port, true);
    });
    return free;
  }
  return false;
}

bool PortIndex::collides(const Networks& networks) const {
  if (networks.empty()) return false;
  auto trial = *this;
  for (const auto& [task, list] : networks)
    for (const auto& network : list)
      if (!trial.try_add(network)) return true;
  return false;
}

Result<NetworkResource> PortIndex::offer_at(const Address& address, const NetworkResource& ask,
                                            const Draw& how, Rng& rng) const {
  const auto& device = devices_[address.device];
  if (ask.mbits > 0 && device.used + ask.mbits > device.mbits)
    return Error{Errc::rejected, "bandwidth exceeded"};
  auto taken = address.taken;
  auto offer = ask;
  offer.device = device.name;
  offer.ip = address.ip;
  offer.cidr.clear();
  for (auto& port : offer.reserved_ports) {
    if (const auto number = taken.collision(port); number != 0)
      return Error{Errc::rejected, "reserved port collision " + port.label + "=" + std::to_string(number)};
    taken.set(port, true);
    if (port.to == -1) port.to = port.value;
  }
  for (const auto* port : how.spared) taken.set(*port, true);
  // Ranges first: they take the lowest free numbers, which a single port could split by chance.
  std::vector<Port*> dynamic;
  for (auto& port : offer.dynamic_ports) dynamic.push_back(&port);
  std::ranges::stable_sort(dynamic, std::greater<>(), &Port::size);
  for (auto* one : dynamic) {
    auto& port = *one;
    const auto drawn = draw(taken, port.size(), how.range, rng);
    if (!drawn) return Error{Errc::rejected, "dynamic port selection failed"};
    port.value = *drawn;
    taken.set(port, true);
    if (port.to == -1) port.to = port.value;
  }
  return offer;
}

Result<NetworkResource> PortIndex::offer_one(const NetworkResource& ask, const Draw& how, Rng& rng) const {
  Error last{Errc::rejected, "no networks available"};
  for (const auto& address : addresses_) {
    if (!address.usual) continue;
    auto offer = offer_at(address, ask, how, rng);
    if (offer.ok()) return offer;
    last = std::move(offer).error();
  }
  return last;
}

Result<NetworkResource> PortIndex::offer_named(const std::string& name, const NetworkResource& ask,
                                               const Draw& how, Rng& rng) const {
  const auto there = named_.find(name);
  for (const auto& address : addresses_)
    if (there != named_.end() && address.ip == there->second) return offer_at(address, ask, how, rng);
  return Error{Errc::rejected, "no addresses available for \"" + name + "\" network"};
}

Result<Networks> PortIndex::offer(const Networks& ask, PortRange dynamic, Rng& rng,
                                  const std::vector<Port>& withheld) const {
  Draw how{dynamic, {}};
  for (const auto& [task, list] : ask)
    for (const auto& network : list)
      for (const auto& port : network.reserved_ports) how.spared.push_back(&port);
  Networks out;
  auto trial = *this;
  for (auto& address : trial.addresses_)
    for (const auto& port : withheld) address.taken.set(port, true);
  for (const auto& [task, list] : ask)
    for (const auto& network : list)
      for (const auto& [name, part] : by_host_network(network)) {
        TRY(auto offered,
            name.empty() ? trial.offer_one(part, how, rng) : trial.offer_named(name, part, how, rng));
        trial.set(offered, true);
        out[task].push_back(std::move(offered));
      }
  return out;
}

Networks with_host_networks_of(const model::Node& node, Networks ask) {
  for (auto& [task, list] : ask)
    for (auto& network : list)
      for (auto* ports : {&network.reserved_ports, &network.dynamic_ports})
        for (auto& port : *ports)
          if (port.host_network.starts_with("${"))
            port.host_network = std::string(Target(port.host_network).on(node).value_or(port.host_network));
  return ask;
}

Networks network_ask(const model::PlanGroup& group) {
  Networks ask;
  if (!group.shared.networks.empty()) ask[""] = group.shared.networks;
  for (const auto& [task, resources] : group.tasks)
    if (!resources.networks.empty()) ask[task] = resources.networks;
  return ask;
}

}  // namespace core::sched
