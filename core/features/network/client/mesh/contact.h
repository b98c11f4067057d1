// SPDX-License-Identifier: MPL-2.0
// The tunnel to one peer: whether packets come back, at which endpoint to try the peer while none do, and the
// largest packet that gets through.
//
// It reads WireGuard's counters. WireGuard answers any packet within ten seconds, also if the peer's agent is
// stopped or its firewall drops the probe. An endpoint that works is never changed: it may be a port of a NAT
// that only WireGuard has seen.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/time.h"
#include "core/features/network/client/mesh/io.h"
#include "core/features/network/client/mesh/loss_meter.h"

namespace core::client::mesh {

class Contact {
 public:
  static constexpr Duration kProbeAfter = 3s, kSilentAfter = 3s, kUnreachableAfter = 13s, kMeasureEvery = 60s;

  struct Facts {
    const Host& host;
    const model::NetworkPeer& peer;
    const DevicePeer* seen = nullptr;  // null: the device lacks the peer
    model::Ipv4 address = 0;           // of the peer, in the network
    int mtu = 0;                       // the smaller one of the two devices
    bool watched = false;              // the tunnel is probed also while no task uses it
    bool kept_open = false;            // WireGuard sends keepalives, so that a NAT keeps the flow
    bool leads = false;                // true for exactly one of the two nodes
    bool excused = false;              // the peer is known to be away
  };

  // `route_mtu`: the path MTU that an earlier agent has measured, or 0.
  explicit Contact(int route_mtu = 0) : path_mtu_(route_mtu) {}

  void on_echo(int size);
  // Reads WireGuard's counters for the peer, and adds the necessary changes and probes to `out`.
  void review(const Facts& facts, Instant now, Adjust& out);
  bool unreachable(Instant now) const {
    return asked_at_ && now - std::max(*asked_at_, excused_at_) >= kUnreachableAfter;
  }
  // True if the peer does not answer. It becomes true sooner than unreachable(), and also for a peer that is
  // away, because a mistake only shifts load to other instances.
  bool silent(Instant now) const {
    return asked_at_ && now - *asked_at_ >= (echoes_ ? kSilentAfter : kUnreachableAfter);
  }
  // Returns 0 unless the path MTU is known to be below the devices' MTU.
  int path_mtu() const { return path_mtu_; }
  // See LossMeter::percent().
  int loss() const { return loss_.percent(); }
  // True during a handshake or an MTU measurement. The device is then polled more often.
  bool hurries() const { return hurries_; }

 private:
  void read_counters(const DevicePeer& seen, Instant now);
  void search(const Facts& facts, Instant now, PeerChange& change, Adjust& out);
  void measure(const Facts& facts, Instant now, Adjust& out);

  bool counted_ = false;
  std::uint64_t received_ = 0, sent_ = 0;
  std::optional<Instant> heard_at_;
  std::optional<Instant> asked_at_;  // when the first unanswered packet was sent
  Instant excused_at_ = Instant::min();
  bool echoes_ = false;  // the peer has answered a probe
  unsigned tries_ = 0;   // endpoints tried since the peer was last heard
  Instant tried_at_{};
  int path_mtu_, largest_echo_ = 0;
  unsigned rounds_ = 0;  // of the measurement that is under way
  Instant measure_at_ = Instant::min();
  bool hurries_ = false;
  LossMeter loss_;
};

}  // namespace core::client::mesh
