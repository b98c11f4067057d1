// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/mesh/loss_meter.h"

#include <algorithm>
#include <utility>

namespace core::client::mesh {
namespace {

constexpr Duration kLossEchoAwaited = 1500ms, kLossProbesApart = 4s;
constexpr int kLossRounds = 10, kProbesInRound = 10;
// The loss begins and ends at these percentages. A short outage spoils only the rounds at its two ends.
constexpr int kLossBegins = 10, kLossEnds = 2, kLossyRoundsNeeded = 5;
constexpr int kLossShownIn = 5;  // steps of percent

}  // namespace

int LossMeter::probes_due(bool answers, Instant now) {
  if (now < sent_at_ + kLossEchoAwaited) return 0;
  if (sent_ > 0) end_round();
  echoes_ = 0;
  // A lossy tunnel often seems silent, so a measurement goes on until its own probes stay unanswered.
  sent_ = measurement_ ? kProbesInRound : answers && now >= sent_at_ + kLossProbesApart ? 1 : 0;
  if (sent_ > 0) sent_at_ = now;
  return sent_;
}

void LossMeter::end_round() {
  const int lost = std::max(sent_ - echoes_, 0);
  if (!measurement_) {
    if (std::exchange(was_answered_, lost == 0) && lost > 0) measurement_ = Measurement{};
    return;
  }
  auto& counts = *measurement_;
  if (echoes_ == 0) {
    if (++counts.unanswered_rounds < kLossRounds / 2) return;
    measurement_.reset();
    percent_ = 0;
    return;
  }
  counts.unanswered_rounds = 0;
  counts.lost += lost;
  counts.lossy_rounds += lost > 0 ? 1 : 0;
  if (++counts.rounds < kLossRounds) return;
  const int measured = 100 * counts.lost / (kLossRounds * kProbesInRound);
  if (measured <= kLossEnds) percent_ = 0;
  if (percent_ == 0 && measured >= kLossBegins && counts.lossy_rounds >= kLossyRoundsNeeded)
    percent_ = (measured + kLossShownIn / 2) / kLossShownIn * kLossShownIn;
  was_answered_ = true;
  measurement_ = percent_ > 0 ? std::optional(Measurement{}) : std::nullopt;
}

}  // namespace core::client::mesh
