// SPDX-License-Identifier: MPL-2.0
#include "core/metrics/gauge_set.h"

#include <utility>

namespace core::metrics {

// The labels come first, since names have long common prefixes.
const Gauge& GaugeSet::find(std::string_view name, const Labels& labels) {
  key_.clear();
  for (const auto& label : labels) key_.append(label.value).push_back('\0');
  const auto [found, is_new] = known_.try_emplace(key_.append(name));
  if (is_new) found->second.gauge = registry_.gauge(name, labels);
  found->second.is_set = true;
  return found->second.gauge;
}

void GaugeSet::sweep() {
  for (auto one = known_.begin(); one != known_.end();) {
    const bool stays = std::exchange(one->second.is_set, false);
    if (!stays) registry_.forget(one->second.gauge);
    one = stays ? std::next(one) : known_.erase(one);
  }
}

}  // namespace core::metrics
