// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/symptom.h"

namespace core::ingress {

std::uint64_t served_in(const usage::Traffic& traffic) {
  return saturating_minus(traffic.requests, traffic.refused + traffic.errors + traffic.abandoned +
                                                traffic.redirected + traffic.broken);
}

std::uint64_t slower_than(const usage::Traffic& traffic, std::size_t bound) {
  std::uint64_t out = 0;
  for (auto i = bound + 1; i < traffic.latency.size(); ++i) out += traffic.latency[i];
  return out;
}

std::uint64_t count_of(Symptom symptom, const usage::Traffic& traffic) {
  constexpr std::size_t kSecond = 4;
  static_assert(usage::kLatencyBounds[kSecond] == 1);
  switch (symptom) {
    case Symptom::errors:
      return traffic.errors;
    case Symptom::broken:
      return traffic.broken;
    case Symptom::looped:
      return traffic.looped;
    case Symptom::abandoned:
      return traffic.abandoned;
    case Symptom::not_found:
      return traffic.not_found;
    case Symptom::refused:
      return saturating_minus(traffic.refused, traffic.not_found);
    case Symptom::blank:
      return traffic.blank;
    case Symptom::redirected:
      return saturating_minus(traffic.redirected, traffic.looped);
    case Symptom::slow:
      return slower_than(traffic, kSecond);
  }
  UNREACHABLE();
}

void add_visitors(Visitors& to, const Visitors& more) {
  for (const auto visitor : more)
    if (to.size() < kSeveralVisitors && std::ranges::count(to, visitor) == 0) to.push_back(visitor);
}

void add_path_sample(usage::PathSample& to, const usage::PathSample& more) {
  to.traffic.add(more.traffic);
  for (const auto& [symptom, visitors] : more.visitors) add_visitors(to.visitors[symptom], visitors);
}

}  // namespace core::ingress
