// SPDX-License-Identifier: MPL-2.0
// Gauges whose labels come and go. Those that were not set between two calls of sweep() are deleted.
#pragma once

#include <map>

#include "core/metrics/registry.h"

namespace core::metrics {

class GaugeSet {
 public:
  explicit GaugeSet(Registry& registry) : registry_(registry) {}

  template <class Number>
  void set(std::string_view name, const Labels& labels, Number value) {
    find(name, labels).set(static_cast<double>(value));
  }
  void sweep();

 private:
  const Gauge& find(std::string_view name, const Labels& labels);

  Registry& registry_;
  struct Known {
    Gauge gauge;
    bool is_set = false;  // since the last sweep
  };
  std::map<std::string, Known> known_;  // by labels and name
  std::string key_;                     // keeps its buffer
};

}  // namespace core::metrics
