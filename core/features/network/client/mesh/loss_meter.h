// SPDX-License-Identifier: MPL-2.0
// Measures the share of probes that a tunnel loses, there and back.
//
// A sound tunnel gets one probe every few seconds. A lost one begins a measurement of a hundred, in rounds.
// Rounds without any answer do not count: an outage or a reboot is no loss of packets.
#pragma once

#include <optional>

#include "core/base/time.h"

namespace core::client::mesh {

class LossMeter {
 public:
  // Of the IP packet. No other probe has this size, so the answers can be told apart.
  static constexpr int kProbeSize = 30;

  void on_echo() { ++echoes_; }
  // Returns how many probes to send now. `answers`: the peer is up, as far as is known.
  int probes_due(bool answers, Instant now);
  // 0 while the tunnel is sound. It keeps its first value while the loss lasts, since each change is an entry
  // in the log.
  int percent() const { return percent_; }

 private:
  struct Measurement {
    int rounds = 0, lossy_rounds = 0, lost = 0;
    int unanswered_rounds = 0;  // in a row
  };
  void end_round();

  int sent_ = 0, echoes_ = 0;  // in the present round
  Instant sent_at_ = Instant::min();
  bool was_answered_ = false;  // a peer whose firewall drops all probes is not measured
  std::optional<Measurement> measurement_;
  int percent_ = 0;
};

}  // namespace core::client::mesh
