// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/mesh/tunnels.h"

#include <algorithm>
#include <utility>

#include "core/base/assert.h"

namespace core::client::mesh {
namespace {

constexpr Duration kLookSoon = 150ms, kLookEvery = 2s, kLookWithoutDevice = 10s;
// Looks and saves cost more with each peer.
constexpr Duration kLookPerPeer = 1ms, kSavePerPeer = 2ms;
constexpr Duration kSaveRetry = 10s;
// The kernel interrupts a listing when an interface comes or goes, so one failure means nothing.
constexpr unsigned kFailuresToReport = 3;

void not_after(std::optional<Instant>& deadline, Instant at) {
  deadline = std::min(deadline.value_or(at), at);
}

}  // namespace

std::string device_name(const NodeId& node) {
  return std::string(kDevicePrefix) + "wg" + hex(sha256(node.text).substr(0, 3));
}

bool is_tunnel_device(std::string_view name) { return name.starts_with(std::string(kDevicePrefix) + "wg"); }

Tunnels::Tunnels(Identity self, Saved saved, std::optional<Looked> first)
    : self_(std::move(self)), list_(self_.node, std::move(saved)) {
  if (first && !list_.known()) recover_from_device(first->host);
  has_remote_ = !remote_peers().empty();
  if (list_.range()) look_at_ = Instant{};
  if (first) {
    host_ = first->host;
    if (const auto wanted = wanted_device(first->device.has_value()); wanted && is_set_up(*first, *wanted))
      device_address_ = wanted->address;
  }
  publish();
}

// A device that outlived the stored list still carries traffic, so the firewall must go on guarding it.
void Tunnels::recover_from_device(const Host& host) {
  const auto own = std::ranges::find(host.interfaces, self_.device, &HostInterface::name);
  if (own == host.interfaces.end() || own->addresses.empty()) return;
  const auto address = own->addresses[0].ip;
  for (const auto& route : host.routes)
    if (const auto range = model::network_range(route.to);
        route.device == self_.device && range.ok() && range->contains(address))
      return list_.assume(*range, model::Ipv4Range::around(address, model::subnet_at(*range, 0).prefix));
}

Output Tunnels::step(const Input& input, const Moment& now) {
  Output out;
  std::visit([&](const auto& one) { on(one, now.at, out); }, input);
  do_what_is_due(now.at, out);
  if (!std::holds_alternative<Wake>(input) && !std::holds_alternative<ServerHeard>(input)) publish();
  return out;
}

std::optional<Instant> Tunnels::next_deadline() const {
  std::optional<Instant> next;
  if (stream_ == Stream::closed) next = subscribe_at_;
  for (const auto& at : {look_at_, save_at_})
    if (at && doing_ == Doing::nothing) not_after(next, *at);
  return next;
}

void Tunnels::begin(Doing doing, Action action, Output& out) {
  ASSERT(doing_ == Doing::nothing && !out.action);  // the host performs one action at a time
  doing_ = doing;
  out.action = std::move(action);
}

// Of a look and a save, the one that has been due longer goes first. So a flood of updates cannot keep the
// list from being saved.
void Tunnels::do_what_is_due(Instant now, Output& out) {
  if (stream_ == Stream::closed && now >= subscribe_at_) subscribe(out);
  if (doing_ != Doing::nothing) return;
  const bool looks = look_at_ && now >= *look_at_;
  if (save_at_ && now >= *save_at_ && !(looks && *look_at_ <= *save_at_)) {
    save_at_.reset();
    saved_at_ = now;
    begin(Doing::saving, Save{list_.saved()}, out);
  } else if (looks) {
    look_at_.reset();
    begin(Doing::looking, Look{}, out);
  }
}

void Tunnels::subscribe(Output& out) {
  stream_ = Stream::open;
  out.subscribe = list_.position();
  if (needs_whole_) out.subscribe->index = {};
}

void Tunnels::on(const ServerHeard& heard, Instant, Output& out) {
  if (stream_ != Stream::open || heard.other) subscribe(out);
}

void Tunnels::on(const StreamEnded&, Instant now, Output&) {
  if (stream_ != Stream::open) return;
  stream_ = Stream::closed;
  subscribe_at_ = now + stream_backoff_.next();
}

void Tunnels::on(const model::PeerNews& news, Instant now, Output& out) {
  if (stream_ != Stream::open) return;
  const bool was_on = list_.range().has_value();
  const auto taken = list_.take(news, now);
  // A full list from a lagging server is ignored. Its later changes cannot replace that list, so subscribe
  // again.
  const bool lost = taken == PeerList::Taken::ignored && news.whole && !news.position.cluster.empty();
  if (taken == PeerList::Taken::incomplete || lost) {
    const bool again = std::exchange(needs_whole_, needs_whole_ || !lost) || news.whole;
    again ? on(StreamEnded{}, now, out) : subscribe(out);
  }
  if (taken == PeerList::Taken::ignored) return;
  if (taken == PeerList::Taken::taken) {
    stream_backoff_.reset();
    needs_whole_ = false;
    current_ = true;
  }
  has_remote_ = !remote_peers().empty();
  if (!was_on && !list_.range()) return;
  not_after(look_at_, now);
  const auto pause = static_cast<std::int64_t>(list_.peers().size()) * kSavePerPeer;
  not_after(save_at_, std::max(now, saved_at_ + pause));
}

void Tunnels::on(const Advertised& advertised, Instant now, Output&) {
  self_.advertised = advertised.ip;
  if (list_.range()) not_after(look_at_, now);
}

void Tunnels::on(const Left&, Instant now, Output&) {
  stream_ = Stream::unsupported;
  if (list_.range()) save_at_ = look_at_ = now;
  list_.leave();
  has_remote_ = false;
}

// Agents that share a network namespace need no tunnel to each other.
std::vector<const model::NetworkPeer*> Tunnels::remote_peers() const {
  std::vector<const model::NetworkPeer*> out;
  const auto range = list_.range();
  for (const auto* peers : {&list_.peers(), &list_.lingering()})
    for (const auto& [node, peer] : *peers)
      if (const auto subnet = model::Ipv4Range::parse(peer.subnet);
          node != self_.node && peer.host != self_.host && peer.key != self_.key && subnet && range &&
          model::is_node_subnet(*range, *subnet))
        out.push_back(&peer);
  return out;
}

bool Tunnels::needs_tunnels() const {
  return has_remote_ || (self_.expects_peers && !is_loopback(self_.advertised));
}

// A route that appears later does not end tunnels that work.
std::optional<SetUp> Tunnels::wanted_device(bool present) const {
  ASSERT(host_);
  const auto range = list_.range();
  const auto subnet = list_.subnet();
  if (!range || !subnet || host_->wireguard == WireGuard::missing) return std::nullopt;
  if (!present && (!needs_tunnels() || !model::check_routes(*range, host_->routes).ok())) return std::nullopt;
  return SetUp{*range, model::node_address(*subnet), tunnel_mtu(*host_, self_.advertised)};
}

bool Tunnels::is_set_up(const Looked& looked, const SetUp& wanted) const {
  const auto& host = looked.host;
  const auto own = std::ranges::find(host.interfaces, self_.device, &HostInterface::name);
  // Without servers the peers cannot learn a new key, so the device keeps the one that they know.
  const bool keeps_key = self_.new_key && !current_;
  return looked.device && (looked.device->key == self_.key || (keeps_key && !looked.device->key.empty())) &&
         looked.device->port == self_.port && own != host.interfaces.end() && own->mtu == wanted.mtu &&
         own->addresses.size() == 1 && own->addresses[0].ip == wanted.address &&
         std::ranges::find(host.routes, model::HostRoute{wanted.range.text(), self_.device}) !=
             host.routes.end();
}

void Tunnels::on(const Looked& looked, Instant now, Output& out) {
  doing_ = Doing::nothing;
  host_ = looked.host;
  if (list_.expire(now)) has_remote_ = !remote_peers().empty();
  const auto wanted = wanted_device(looked.device.has_value());
  const bool works = wanted && is_set_up(looked, *wanted);
  device_address_ = works ? std::optional(wanted->address) : std::nullopt;
  if (std::exchange(just_set_up_, false) && wanted && !works)
    note_failure("something keeps changing the device " + self_.device);
  if (works) {
    set_up_backoff_.reset();
    set_up_at_ = Instant::min();
    auto adjust = review_peers(looked, wanted->mtu, now);
    const bool hurries = std::ranges::any_of(contacts_, [](const auto& one) { return one.second.hurries(); });
    not_after(look_at_, now + (hurries ? kLookSoon : kLookEvery) +
                            static_cast<std::int64_t>(contacts_.size()) * kLookPerPeer);
    if (adjust.peers.empty() && adjust.routes.empty()) note_success();
    if (!adjust.empty()) begin(Doing::adjusting, std::move(adjust), out);
    return;
  }
  unreachable_.clear();
  losses_.clear();
  silent_.clear();
  if (!looked.device) contacts_.clear();
  if (!wanted) {
    note_success();
    if (list_.range()) not_after(look_at_, now + kLookWithoutDevice);
    if (looked.device) begin(Doing::tearing_down, TearDown{}, out);
  } else if (now >= set_up_at_) {
    set_up_at_ = now + set_up_backoff_.next();
    begin(Doing::setting_up, *wanted, out);
  } else {
    not_after(look_at_, set_up_at_);
  }
}

void Tunnels::note_failure(std::string cause) {
  if (++failures_ >= kFailuresToReport) failure_ = std::move(cause);
}

void Tunnels::note_success() {
  failures_ = 0;
  failure_.clear();
}

void Tunnels::on(const Done& done, Instant now, Output&) {
  const auto doing = std::exchange(doing_, Doing::nothing);
  if (doing == Doing::saving) {
    if (!done.status.ok()) not_after(save_at_, now + kSaveRetry);
    return;
  }
  if (!done.status.ok()) {
    note_failure(done.status.error().detail);
    if (list_.range())
      not_after(look_at_,
                doing == Doing::setting_up ? set_up_at_ : now + (failure_.empty() ? kLookSoon : kLookEvery));
    return;
  }
  if (doing == Doing::tearing_down) return contacts_.clear();
  if (doing == Doing::adjusting) note_success();
  just_set_up_ = doing == Doing::setting_up;
  if (just_set_up_) not_after(look_at_, now);
}

Adjust Tunnels::review_peers(const Looked& looked, int mtu, Instant now) {
  ASSERT(looked.device);
  Adjust out;
  const auto& device = *looked.device;
  const auto peers = remote_peers();
  const auto own = own_offer();
  std::map<std::string, int> routes;
  for (const auto& route : looked.host.routes)
    if (route.device == self_.device && route.mtu > 0) routes[route.to] = static_cast<int>(route.mtu);
  std::multimap<model::Ipv4, int> echoes;
  for (const auto& echo : looked.echoes) echoes.emplace(echo.to, echo.size);
  // The saved list may be older than the device's.
  std::set<std::string_view> keys;
  for (const auto* peer : peers) keys.insert(peer->key);
  for (const auto& [key, seen] : device.peers)
    if (current_ && !keys.contains(key)) out.peers.push_back({.key = key});
  std::erase_if(contacts_, [&](const auto& one) { return !keys.contains(one.first); });

  unreachable_.clear();
  losses_.clear();
  silent_.clear();
  const auto before_self = static_cast<std::size_t>(
      std::ranges::count_if(peers, [&](const auto* peer) { return peer->node < self_.node; }));
  for (std::size_t i = 0; i < peers.size(); ++i) {
    const auto& peer = *peers[i];
    const auto route = routes.extract(peer.subnet);
    const int route_mtu = route ? route.mapped() : 0;
    auto& contact = contacts_.try_emplace(peer.key, route_mtu).first->second;
    const auto theirs = model::Ipv4Range::parse(peer.subnet).value_or(model::Ipv4Range{});
    const auto address = model::node_address(theirs);
    for (auto [echo, end] = echoes.equal_range(address); echo != end; ++echo) contact.on_echo(echo->second);
    const auto seen = device.peers.find(peer.key);
    const auto ahead = (i + peers.size() - before_self) % peers.size();
    const bool watched = std::min(ahead, peers.size() - 1 - ahead) < kWatchedPeers / 2;
    const int shared_mtu = peer.mtu >= 576 ? std::min(mtu, static_cast<int>(peer.mtu)) : mtu;
    contact.review({.host = looked.host,
                    .peer = peer,
                    .seen = seen == device.peers.end() ? nullptr : &seen->second,
                    .address = address,
                    .mtu = shared_mtu,
                    .watched = watched,
                    .kept_open = watched || must_call(own, peer),
                    .leads = self_.node < peer.node,
                    .excused = peer.away},
                   now, out);
    if (contact.loss() > 0 && !contact.unreachable(now)) losses_[peer.node] = contact.loss();
    const int path = contact.path_mtu() > 0 ? std::min(shared_mtu, contact.path_mtu()) : shared_mtu;
    if (const int wanted = path < mtu ? path : 0; wanted != route_mtu) out.routes[peer.subnet] = wanted;
    if (contact.unreachable(now)) unreachable_.insert(peer.node);
    if (contact.silent(now)) silent_.push_back(theirs);
  }
  for (const auto& [subnet, unused] : routes)
    if (current_) out.routes[subnet] = 0;
  return out;
}

}  // namespace core::client::mesh
