// SPDX-License-Identifier: MPL-2.0
// All counters, gauges and samples, in memory: the last minute in intervals of ten seconds. Code that records
// asks for a handle by name once; recording through it takes no lookup, no allocation and no clock. A default
// handle records nothing, and so does one whose name the filter refuses or that came after limits::kSeriesMax
// others.
//
// If there are external sinks, the registry also keeps what was recorded since it was last sent to them:
// counters as their sum, gauges as their last value, samples one by one.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/limits.h"
#include "core/base/time.h"
#include "core/metrics/filter.h"
#include "core/metrics/intervals.h"
#include "core/metrics/table.h"

namespace core::metrics {

class Registry;

class Counter {
 public:
  Counter() = default;
  void add(double n = 1) const;

 private:
  friend class Registry;
  Counter(Registry* registry, std::uint32_t number) : registry_(registry), number_(number) {}
  Registry* registry_ = nullptr;
  std::uint32_t number_ = 0;
};

class Gauge {
 public:
  Gauge() = default;
  void set(double value) const;

 private:
  friend class Registry;
  Gauge(Registry* registry, std::uint32_t number) : registry_(registry), number_(number) {}
  Registry* registry_ = nullptr;
  std::uint32_t number_ = 0;
};

class Sample {
 public:
  Sample() = default;
  void add(double value) const;
  void add(Duration took) const { add(std::chrono::duration<double, std::milli>(took).count()); }

 private:
  friend class Registry;
  Sample(Registry* registry, std::uint32_t number) : registry_(registry), number_(number) {}
  Registry* registry_ = nullptr;
  std::uint32_t number_ = 0;
};

class Registry {
 public:
  struct Options {
    std::string host = {};  // a label of everything; empty: none
    Filter filter = {};
    bool for_sinks = false;  // keep what take_unsent() hands out
  };

  Registry(Options options, WallTime now) : options_(std::move(options)), intervals_(now) {}
  Registry(const Registry&) = delete;  // handles point to it
  Registry& operator=(const Registry&) = delete;

  // Gives the same handle for the same name and labels. The registry must outlive it.
  Counter counter(std::string_view name, Labels labels = {});
  Gauge gauge(std::string_view name, Labels labels = {});
  Sample sample(std::string_view name, Labels labels = {});
  // Deletes what it recorded. The handle must not be used any more.
  void forget(const Gauge& gauge);
  void forget(const Counter& counter);

  // Moves on to the interval of `now`. To be called at least once in each interval.
  void advance(WallTime now);

  const std::string& host() const { return options_.host; }
  const Intervals& intervals() const { return intervals_; }
  const Table<GaugeSeries>& gauges() const { return gauges_; }
  const Table<CounterSeries>& counters() const { return counters_; }
  const Table<SampleSeries>& samples() const { return samples_; }

  enum class Kind : std::uint8_t { gauge, counter, sample };
  using Visit = std::function<void(Kind, const Identity&, double value)>;
  // Visits each value that was not sent to sinks yet, once.
  void take_unsent(const Visit& visit);

 private:
  friend class Counter;
  friend class Gauge;
  friend class Sample;
  template <class Handle, class Series>
  Handle open(Table<Series>& table, std::string_view name, Labels labels);
  void add(std::uint32_t sample, double value);

  Options options_;
  Intervals intervals_;
  Table<GaugeSeries> gauges_;
  Table<CounterSeries> counters_;
  Table<SampleSeries> samples_;
  std::vector<std::pair<std::uint32_t, double>> unsent_samples_;
};

inline void Counter::add(double n) const {
  if (registry_ != nullptr) registry_->counters_[number_].add(n, registry_->intervals_.current());
}
inline void Gauge::set(double value) const {
  if (registry_ != nullptr) registry_->gauges_[number_].set(value, registry_->intervals_.current());
}
inline void Sample::add(double value) const {
  if (registry_ != nullptr) registry_->add(number_, value);
}

}  // namespace core::metrics
