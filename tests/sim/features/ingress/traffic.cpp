// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/features/ingress/traffic.h"

#include "core/base/rng.h"
#include "core/features/ingress/traffic/judge.h"
#include "core/features/ingress/traffic/meter.h"

namespace sim {
namespace {

using namespace std::chrono_literals;
using core::health::CauseKind;
using core::ingress::TrafficJudge;
using core::ingress::TrafficMeter;

const core::usage::RouteKey kVisitedRoute{"default", "shop", "https://shop.example.com"};

class TrafficHistory {
 public:
  explicit TrafficHistory(std::uint64_t seed) : rng_(seed), proxies_(1 + rng_.below(3)) {}

  std::string run() {
    using enum CauseKind;
    const auto fault = std::array{requests_failing, requests_hanging, replica_failing}[rng_.below(3)];
    for (const auto& [time, cause] : {std::pair{120s, none}, {5s, fault}, {120s, none}})
      if (pass(time, cause) != std::set{none})
        return "traffic: a sound site, or a burst of errors, is a problem";
    if (!pass(60s, fault).contains(fault)) return "traffic: hurt visitors are not noticed within a minute";
    if (rng_.chance(500)) judge_ = {};  // another leader
    if (pass(120s, fault).contains(none)) return "traffic: a problem ends while visitors are hurt";
    if (pass(60s, fault, {}).contains(none)) return "traffic: a problem ends although nobody has asked again";
    pass(60s, none);
    if (listed_ != none) return "traffic: a problem outlasts its cause";
    return counted_ > served_ || counted_ < served_ / 2
               ? "traffic: requests are counted twice, or hardly at all"
               : "";
  }

 private:
  struct Proxy {
    TrafficMeter meter{core::WallTime{}};
    TrafficMeter::Run run{core::AllocId{"proxy"}};
    core::usage::RouteSample totals{kVisitedRoute};
  };

  core::WallTime wall() const { return core::WallTime{} + now_.time_since_epoch(); }

  // A scanner comes with each visitor.
  void visit(Proxy& proxy, const std::string& instance, CauseKind fault) {
    const bool fails =
        fault == CauseKind::requests_failing || (fault == CauseKind::replica_failing && instance == "b");
    const core::usage::Traffic traffic{.requests = 21,
                                       .refused = 20,
                                       .errors = fails ? 1U : 0U,
                                       .abandoned = fault == CauseKind::requests_hanging ? 1U : 0U};
    proxy.totals.traffic.add(traffic);
    proxy.totals.instances[instance].add(traffic);
    served_ += traffic.requests;
  }

  void measure(Proxy& proxy) {
    if (rng_.chance(3)) proxy.meter = TrafficMeter(wall());
    if (rng_.chance(3)) proxy.run.started = wall(), proxy.totals = {kVisitedRoute};
    for (const auto& call : proxy.meter.step(proxy.run, {now_, wall()}).calls.started) {
      const auto out = proxy.meter.step(
          TrafficMeter::Replied{call.id, {core::ingress::ProxyReading{{"router", proxy.totals}}}},
          {now_, wall()});
      proxy.totals.instances.clear();
      counted_ += out.samples->at(0).traffic.requests;
      if (!rng_.chance(20)) judge_.note(out.samples->at(0), now_);
    }
  }

  // Returns what was listed meanwhile.
  std::set<CauseKind> pass(core::Duration time, CauseKind fault,
                           const std::vector<std::string>& visited = {"a", "b"}) {
    std::set<CauseKind> seen;
    for (const auto end = now_ + time; now_ < end; now_ += 1s) {
      for (const auto& instance : visited) visit(proxies_[rng_.below(proxies_.size())], instance, fault);
      for (auto& proxy : proxies_) measure(proxy);
      if (const auto verdict = judge_.judge(kVisitedRoute, {{"a", "b"}, false, listed_}, now_))
        listed_ = verdict->cause;
      seen.insert(listed_);
    }
    return seen;
  }

  core::Rng rng_;
  std::vector<Proxy> proxies_;
  TrafficJudge judge_;
  core::Instant now_{1s};
  CauseKind listed_ = CauseKind::none;
  std::uint64_t served_ = 0, counted_ = 0;
};

}  // namespace

std::string check_traffic(std::uint64_t seed) { return TrafficHistory(seed).run(); }

}  // namespace sim
