// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/names/node_ports.h"

#include <algorithm>
#include <utility>

namespace core::client::names {
namespace {

// Sockets are polled at the shorter interval for kPortAwaited after an allocation changes, while any
// allocation has no socket.
constexpr Duration kPortLooksApart = 1s, kPortLooksAtStart = 200ms, kPortAwaited = 30s;

bool addresses_meet(model::Ipv4 a, model::Ipv4 b) { return a == 0 || b == 0 || a == b; }

}  // namespace

bool NodePorts::see(const AllocId& id, std::vector<Place> named, Instant now) {
  if (named.empty()) return named_.erase(id) > 0;
  hurry_until_ = now + kPortAwaited;
  look_at_ = std::min(look_at_, now + kPortLooksAtStart);
  search_at_ = now;
  searches_.reset();
  return std::exchange(named_[id], named) != named;
}

std::optional<Instant> NodePorts::next_look() const {
  return looking_ || named_.empty() ? std::nullopt : std::optional(look_at_);
}

std::optional<NodePorts::Look> NodePorts::look_if_due(Instant now) {
  if (now < next_look().value_or(Instant::max())) return std::nullopt;
  looking_ = true;
  Look out;
  for (const auto& [id, places] : named_) {
    out.allocs.push_back(id);
    for (const auto& place : places) out.ports.insert(place.second);
  }
  const bool searches = now >= search_at_;
  if (searches) search_at_ = now + searches_.next();
  for (const auto& socket : sockets_)
    if (!socket.owner.empty() || !searches) out.settled.insert(socket.id);
  return out;
}

// If the sockets cannot be read, all ports are closed.
bool NodePorts::take(const Result<std::vector<NodeSocket>>& found, Instant now) {
  looking_ = false;
  std::map<std::string, AllocId> known;
  for (const auto& socket : sockets_) known[socket.id] = socket.owner;
  auto next = found.ok() ? *found : std::vector<NodeSocket>();
  std::ranges::sort(next, {}, &NodeSocket::id);
  std::set<AllocId> owners;
  for (auto& socket : next) {
    if (socket.owner.empty()) socket.owner = known[socket.id];
    owners.insert(socket.owner);
  }
  const bool awaits = now < hurry_until_ && std::ranges::any_of(named_, [&](const auto& one) {
                        return !owners.contains(one.first);
                      });
  look_at_ = now + (awaits ? kPortLooksAtStart : kPortLooksApart);
  return std::exchange(sockets_, next) != next;
}

// The addresses and ports on which the socket listens, and which its allocation has declared.
std::vector<NodePorts::Place> NodePorts::places_of(const NodeSocket& socket) const {
  std::vector<Place> out;
  if (const auto named = named_.find(socket.owner); named != named_.end())
    for (const auto& [address, port] : named->second)
      if (port == socket.port && addresses_meet(address, socket.address))
        out.emplace_back(address != 0 ? address : socket.address, port);
  return out;
}

// A rule opens both TCP and UDP, so another program's socket of either kind keeps the port closed.
std::set<NodePorts::Place> NodePorts::open() const {
  std::set<Place> out;
  std::multimap<std::int64_t, model::Ipv4> strangers;
  for (const auto& socket : sockets_) {
    const auto places = places_of(socket);
    out.insert(places.begin(), places.end());
    if (places.empty()) strangers.emplace(socket.port, socket.address);
  }
  std::erase_if(out, [&](const Place& place) {
    const auto [from, to] = strangers.equal_range(place.second);
    return std::any_of(from, to, [&](const auto& one) { return addresses_meet(one.second, place.first); });
  });
  return out;
}

}  // namespace core::client::names
