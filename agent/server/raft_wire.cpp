// SPDX-License-Identifier: MPL-2.0
#include "agent/server/raft_wire.h"

#include <utility>
#include <vector>

#include "agent/config/ports.h"
#include "core/base/binary.h"
#include "core/base/limits.h"
#include "core/server/rpc/methods.h"

namespace agent::server {
namespace {

// A server's id is a UUID; a host name has at most 253 characters.
constexpr std::size_t kIdBytesMax = 64, kAddressBytesMax = 300;

struct Letter {
  core::raft::Received received;
  std::string address;  // of the sender
};

core::Result<Letter> decode(core::ByteView body) {
  core::Reader reader(body);
  TRY(const auto from, reader.string(kIdBytesMax));
  TRY(const auto address, reader.string(kAddressBytesMax));
  TRY(const auto rest, reader.raw(reader.remaining()));
  TRY(auto message, core::raft::decode_message(rest));
  return Letter{{core::ServerId{std::string(from)}, std::move(message)}, std::string(address)};
}

}  // namespace

RaftWire::RaftWire(net::uv::Loop& loop, net::rpc::ClientPool& pool, core::ServerId self, std::string address,
                   Hooks hooks, core::Logger logger)
    : loop_(loop),
      pool_(pool),
      self_(std::move(self)),
      address_(std::move(address)),
      hooks_(std::move(hooks)),
      log_(logger) {
  // Deferred, because the connection is in the middle of reading.
  pool_.on_up(lifetime_.guard([this](const net::uv::Address& address, const net::rpc::Peer&) {
    loop_.defer(lifetime_.guard([this, address] { reached(address); }));
  }));
  pool_.on_down(
      lifetime_.guard([this](const net::uv::Address& address, const core::Error&) { lost(address); }));
}

void RaftWire::serve(net::rpc::Dispatcher& dispatcher) {
  dispatcher.on_notice(
      core::server::kRaftMessage, net::rpc::kServers,
      lifetime_.guard([this](core::ByteView body, const net::rpc::Peer&) { receive(body); }));
}

// ---- addresses of the peers ------------------------------------------------------------------------

void RaftWire::Place::look_anew() {
  addresses.clear();
  next = 0;
  lookup.reset();
}

// Moves on to the next address. False when all have been tried; then it starts again with the first.
bool RaftWire::Place::turn() {
  if (++next < addresses.size()) return true;
  look_anew();
  at_heard = !at_heard;
  return !at_heard && !heard.empty();
}

RaftWire::Place* RaftWire::look_up(const core::ServerId& id) {
  if (const auto it = places_.find(id); it != places_.end()) return &it->second;
  const auto it = strangers_.find(id);
  return it == strangers_.end() ? nullptr : &it->second;
}

void RaftWire::use(const core::raft::Configuration& configuration) {
  std::map<core::ServerId, Place> places;
  for (const auto& peer : configuration.peers) {
    if (peer.id == self_) continue;
    auto known = places_.extract(peer.id);
    if (!known) known = strangers_.extract(peer.id);
    auto& place = places[peer.id];
    if (known) place = std::move(known.mapped());
    if (place.text == peer.address) continue;
    // The configuration now has the address that the server announced.
    if (place.heard == peer.address) place.heard.clear();
    place.text = peer.address;
    place.at_heard = true;
    place.look_anew();
  }
  places_ = std::move(places);
}

void RaftWire::heard(const core::ServerId& id, const std::string& address) {
  if (id == self_ || address.empty() || address.size() > kAddressBytesMax) return;
  auto* place = look_up(id);
  if (place == nullptr) {
    if (strangers_.size() >= core::limits::kRaftPeersMax) strangers_.erase(strangers_.begin());
    place = &strangers_[id];
    place->text = address;
  }
  const auto& known = place->heard.empty() ? place->text : place->heard;
  if (known == address) return;
  if (places_.contains(id))
    place->heard = place->text == address ? "" : address;
  else
    place->text = address;
  place->at_heard = true;
  place->look_anew();
}

std::optional<net::uv::Address> RaftWire::find(const core::ServerId& id) {
  auto* place = look_up(id);
  if (place == nullptr) return std::nullopt;
  if (place->addresses.empty() && !place->lookup) resolve(id, *place);
  return place->address();
}

std::vector<net::uv::Address> RaftWire::others() {
  std::vector<net::uv::Address> all;
  for (const auto& [id, place] : places_)
    if (auto address = find(id)) all.push_back(std::move(*address));
  return all;
}

void RaftWire::resolve(const core::ServerId& id, Place& place) {
  const auto name = net::uv::parse_host_port(place.wanted(), config::kRpcPort);
  if (!name.ok()) return;
  if (net::uv::is_ip(name->host)) {
    place.addresses = {{name->host, name->port}};
    return;
  }
  place.lookup.emplace(loop_, *name, [this, id](core::Result<std::vector<net::uv::Address>> found) {
    auto* asked = look_up(id);
    if (found.ok())
      asked->addresses = std::move(*found);
    else
      LOG(log_, warn, "a server's name does not resolve", {"name", asked->wanted()},
          {"error", found.error()});
    loop_.defer(lifetime_.guard([this, id, known = found.ok()] {
      auto* place = look_up(id);
      if (place == nullptr) return;
      place->lookup.reset();
      if (known || place->turn()) send_unsent(id);
    }));
  });
}

void RaftWire::reached(const net::uv::Address& address) {
  for (auto* places : {&places_, &strangers_})
    for (auto& [id, place] : *places)
      if (place.address() == address && !place.unsent.empty())
        static_cast<void>(pool_.notify(address, core::server::kRaftMessage, std::exchange(place.unsent, {})));
}

void RaftWire::lost(const net::uv::Address& address) {
  std::vector<core::ServerId> unreachable;
  for (auto* places : {&places_, &strangers_})
    for (auto& [id, place] : *places) {
      if (place.address() != address) continue;
      if (places == &places_) unreachable.push_back(id);
      if (place.turn() && !place.unsent.empty())
        loop_.defer(lifetime_.guard([this, id = id] { send_unsent(id); }));
    }
  for (const auto& id : unreachable) hooks_.on_unreachable(id);
}

// ---- messages --------------------------------------------------------------------------------------

void RaftWire::receive(core::ByteView body) {
  auto letter = decode(body);
  if (!letter.ok()) {
    LOG(log_, warn, "dropped an invalid Raft message", {"error", letter.error()});
    return;
  }
  // Our own message: we sent it to the old address of a peer, which is now ours.
  if (letter->received.from == self_) return;
  heard(letter->received.from, letter->address);
  hooks_.on_received(std::move(letter->received));
}

void RaftWire::send(const core::raft::Envelope& envelope) {
  const auto address = find(envelope.to);
  auto* place = look_up(envelope.to);
  if (place == nullptr) return;
  core::Writer writer;
  writer.string(self_.text);
  writer.string(address_);
  writer.raw(core::raft::encode(envelope.message));
  const bool sent = address && pool_.notify(*address, core::server::kRaftMessage, writer.bytes()).ok();
  place->unsent = sent ? core::Bytes() : writer.bytes();
}

// Without a connection, notify() only starts one, and reached() sends the message later.
void RaftWire::send_unsent(const core::ServerId& id) {
  const auto address = find(id);
  auto* place = look_up(id);
  if (!address || place->unsent.empty()) return;
  if (pool_.notify(*address, core::server::kRaftMessage, place->unsent).ok()) place->unsent.clear();
}

}  // namespace agent::server
