// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/track.h"

#include "core/features/ingress/traffic/meter.h"

namespace core::ingress {
namespace {

constexpr Duration kJudgedSpan = 30s, kLastingSpan = 19s;
// Longer than it takes to find a fault, or the fault's first requests would become usual.
constexpr Duration kLearnedAfter = 90s;

}  // namespace

void TrafficTrack::add(const usage::Traffic& traffic, const RequestTally& tally, Instant now) {
  if (traffic.requests == 0) return;
  if (in_window_ == 0 || now - recent_.front().began >= kReadingsApart / 2) {
    recent_.insert(recent_.begin(), {now});
    ++in_window_;
  }
  recent_.front().traffic.add(traffic);
  recent_.front().tally.add(tally);
  if (tally.served > 0 && tally.hurt(Symptom::slow) == 0)
    usual.good.add({.requests = tally.served,
                    .latency = traffic.latency,
                    .not_found = traffic.not_found,
                    .blank = traffic.blank});
}

void TrafficTrack::slide(const Rule& rule, Instant now) {
  std::size_t kept = 0;
  for (std::uint64_t requests = 0; kept < in_window_; requests += recent_[kept++].traffic.requests) {
    const auto back_to = [&](std::size_t i) { return recent_.front().began - recent_[i].began; };
    // To begin a fault, the window reaches across a pause to the requests before it. To end one, it does not.
    const bool spanned = kept > 0 && (rule.open ? back_to(kept) >= kJudgedSpan
                                                : back_to(kept - 1) >= kJudgedSpan - kReadingsApart);
    if ((spanned && requests >= rule.needed) || (!rule.open && now - recent_[kept].began >= rule.remembered))
      break;
  }
  in_window_ = kept;
  for (; recent_.size() > in_window_ && now - recent_.back().began >= kLearnedAfter; recent_.pop_back())
    if (!rule.open) usual.past.add(recent_.back().traffic);
}

void TrafficTrack::discard() {
  recent_.clear();
  in_window_ = 0;
}

RequestTally TrafficTrack::tally(Instant from) const {
  RequestTally out;
  for (std::size_t i = 0; i < in_window_ && recent_[i].began >= from; ++i) out.add(recent_[i].tally);
  return out;
}

usage::Traffic TrafficTrack::traffic() const {
  usage::Traffic out;
  for (std::size_t i = 0; i < in_window_; ++i) out.add(recent_[i].traffic);
  return out;
}

bool TrafficTrack::has_lasted(Symptom symptom) const {
  std::optional<Instant> last;
  for (std::size_t i = 0; i < in_window_; ++i) {
    if (recent_[i].tally.hurt(symptom) == 0) continue;
    if (!last) last = recent_[i].began;
    if (*last - recent_[i].began >= kLastingSpan) return true;
  }
  return false;
}

}  // namespace core::ingress
