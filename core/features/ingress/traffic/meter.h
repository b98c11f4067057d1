// SPDX-License-Identifier: MPL-2.0
// The step function that reads the proxy of a node every few seconds, and turns its totals into samples. A
// node without a proxy does nothing.
#pragma once

#include <variant>

#include "core/base/calls.h"
#include "core/features/ingress/traffic/reading.h"

namespace core::ingress {

inline constexpr Duration kReadingsApart = 5s;

class TrafficMeter {
 public:
  // One process of Traefik. It also serves as the request to read that process, whose reply is a
  // ProxyReading.
  struct Run {
    AllocId alloc = {};  // empty: none runs
    WallTime started = {};
    friend bool operator==(const Run&, const Run&) = default;
  };
  using Replied = Reply<std::variant<ProxyReading>>;
  struct Wake {};
  using Input = std::variant<Run, Replied, Wake>;
  struct Output {
    Calls<Run> calls = {};
    // The samples of all routes. Set after each reading.
    std::optional<std::vector<usage::RouteSample>> samples = {};
  };
  struct Now {
    Instant at;
    WallTime wall;
  };

  // `began` is the agent's start. For a proxy that is older, the first reading is only a baseline, since an
  // earlier agent has counted those requests.
  explicit TrafficMeter(WallTime began) : began_(began) {}

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return read_at_; }
  const Run& run() const { return run_; }

 private:
  std::vector<usage::RouteSample> samples_of(ProxyReading reading);

  WallTime began_;
  Run run_;
  Outbox<Run> outbox_;
  CallId reading_ = 0;
  std::optional<Instant> read_at_;
  std::optional<ProxyReading> last_;
};

}  // namespace core::ingress
