// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/mesh/contact.h"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/assert.h"

namespace core::client::mesh {
namespace {

// Sizes of WireGuard's messages.
constexpr std::uint64_t kInitiationBytes = 148, kKeepaliveBytes = 32;
constexpr int kKeepaliveSeconds = 25;  // NATs forget a UDP flow after 30
constexpr int kSmallProbe = 32;
// WireGuard pads to multiples of 16.
constexpr std::array kProbeSizes{1392, 1360, 1312, 1280, 1232, 1200, 1120, 1024, 896};
constexpr unsigned kMeasureRounds = 4;
constexpr Duration kRoundsApart = 300ms;
// WireGuard repeats a handshake only after five seconds, and the first one fails if the peer has not heard of
// this node yet. Adding the peer anew repeats it at once.
constexpr unsigned kQuickTries = 5;
constexpr Duration kQuickTryStep = 300ms;
// How long an answer may take, from a peer that answers probes and from one that does not.
constexpr Duration kEchoPatience = 4s, kKeepalivePatience = 11s;
constexpr Duration kTriesApart = 1500ms;
// Hosting providers treat lasting traffic to private addresses as a port scan. So unlikely endpoints are
// tried only at the beginning of each period, which is some minutes.
constexpr unsigned kTriesInPeriod = 150, kTriesOfAll = 20;
// WireGuard refuses the handshakes of a peer whose clock has gone back, until it is added anew.
constexpr unsigned kTriesToForget = 60;

}  // namespace

void Contact::on_echo(int size) {
  echoes_ = true;
  if (size == LossMeter::kProbeSize) return loss_.on_echo();
  largest_echo_ = std::max(largest_echo_, size);
}

// Handshake initiations do not count as contact: a peer that repeats them does not get our answers.
void Contact::read_counters(const DevicePeer& seen, Instant now) {
  const bool comparable = std::exchange(counted_, true) && seen.received >= received_ && seen.sent >= sent_;
  if (comparable && seen.has_handshake && (seen.received - received_) % kInitiationBytes != 0) {
    heard_at_ = now;
    asked_at_.reset();
    tries_ = 0;
  } else if (comparable && !asked_at_ && seen.sent > sent_ + kKeepaliveBytes) {
    asked_at_ = now;
  }
  received_ = seen.received;
  sent_ = seen.sent;
}

void Contact::review(const Facts& facts, Instant now, Adjust& out) {
  const auto& peer = facts.peer;
  PeerChange change{
      .key = peer.key, .subnet = peer.subnet, .keepalive = facts.kept_open ? kKeepaliveSeconds : 0};
  hurries_ = false;
  if (facts.seen == nullptr) {
    *this = Contact(path_mtu_);
    counted_ = true;
    tried_at_ = now;
  } else {
    read_counters(*facts.seen, now);
  }
  if (facts.excused) excused_at_ = now;
  if (facts.seen == nullptr || facts.seen->endpoint.empty()) {
    if (const auto all = candidates(facts.host, peer); !all.empty()) change.endpoint = all.front().endpoint;
  } else if (asked_at_) {
    search(facts, now, change, out);
  }
  if (facts.seen == nullptr || !change.endpoint.empty() || facts.seen->keepalive != change.keepalive ||
      facts.seen->subnets != std::vector{peer.subnet})
    out.peers.push_back(std::move(change));
  if ((facts.watched || asked_at_) && (!heard_at_ || now - *heard_at_ >= kProbeAfter || asked_at_)) {
    out.probes.push_back({facts.address, kSmallProbe});
    asked_at_ = asked_at_.value_or(now);
    hurries_ =
        !heard_at_ && !facts.excused && now - *asked_at_ < kQuickTries * kQuickTries * kQuickTryStep / 2;
  }
  if (heard_at_ == now || rounds_ > 0) measure(facts, now, out);
  const int due = loss_.probes_due(facts.watched && echoes_ && !facts.excused && !asked_at_, now);
  out.probes.insert(out.probes.end(), static_cast<std::size_t>(due), {facts.address, LossMeter::kProbeSize});
}

void Contact::search(const Facts& facts, Instant now, PeerChange& change, Adjust& out) {
  ASSERT(facts.seen != nullptr && asked_at_);
  const auto& seen = *facts.seen;
  const bool quick = !seen.has_handshake && tries_ < kQuickTries;
  const auto patience = !seen.has_handshake ? Duration{} : echoes_ ? kEchoPatience : kKeepalivePatience;
  if (now - *asked_at_ < patience || now - tried_at_ < (quick ? (tries_ + 1) * kQuickTryStep : kTriesApart))
    return;
  auto all = candidates(facts.host, facts.peer);
  tried_at_ = now;
  if (++tries_ % kTriesInPeriod > kTriesOfAll || (facts.excused && tries_ > kTriesOfAll))
    std::erase_if(all, [&](const Candidate& one) { return !one.likely && one.endpoint != facts.peer.seen; });
  if (all.empty()) return;
  const auto& next = all[tries_ % all.size()];
  // Two handshakes that cross each other both fail, so only one node repeats it then. A node that cannot call
  // the peer never does: it could destroy a session that the peer has just begun.
  if ((quick && next.likely && (seen.received == 0 || facts.leads)) ||
      (seen.has_handshake && tries_ >= kTriesToForget)) {
    out.peers.push_back({.key = change.key});
    change.endpoint = next.endpoint;
    received_ = sent_ = 0;
  } else if (next.endpoint != seen.endpoint && !(quick && seen.received > 0)) {
    change.endpoint = next.endpoint;
  }
}

// Measures the path MTU with probes, because some networks silently drop large packets and fragments.
void Contact::measure(const Facts& facts, Instant now, Adjust& out) {
  if (rounds_ > 0 && (largest_echo_ >= facts.mtu || (rounds_ >= kMeasureRounds && now >= measure_at_))) {
    if (largest_echo_ > kSmallProbe) path_mtu_ = largest_echo_ >= facts.mtu ? 0 : largest_echo_;
    rounds_ = 0;
    measure_at_ = now + kMeasureEvery;
  }
  if (now >= measure_at_) {
    if (rounds_++ == 0) largest_echo_ = 0;
    measure_at_ = now + kRoundsApart;
    out.probes.push_back({facts.address, facts.mtu});
    for (const int size : kProbeSizes)
      if (rounds_ > 1 && size < facts.mtu && size > largest_echo_)
        out.probes.push_back({facts.address, size});
  }
  hurries_ = hurries_ || rounds_ > 0;
}

}  // namespace core::client::mesh
