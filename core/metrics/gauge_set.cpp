// SPDX-License-Identifier: MPL-2.0
#include "core/metrics/gauge_set.h"

namespace core::metrics {

const Gauge& GaugeSet::find(std::string_view name, const Labels& labels) {
  std::string key(name);
  for (const auto& label : labels) key += '\0' + label.value;
  if (auto known = unset_.extract(key)) return set_.insert(std::move(known)).position->second;
  return set_.try_emplace(std::move(key), registry_.gauge(name, labels)).first->second;
}

void GaugeSet::sweep() {
  for (const auto& [key, gauge] : unset_) registry_.forget(gauge);
  unset_ = std::exchange(set_, {});
}

}  // namespace core::metrics
