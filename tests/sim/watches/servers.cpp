// SPDX-License-Identifier: MPL-2.0
#include <vector>

#include "core/watch/server_watch.h"
#include "tests/sim/watches/watches.h"

namespace sim::watches {
namespace {

using namespace std::chrono_literals;
using core::model::ConditionKind;
using core::watch::ServerWatch;

// So many rounds without a lost message, under one leader, are enough for any change.
constexpr int kRoundsToSettle = 6;
constexpr std::uint64_t kGibibyte = 1 << 30;

class WatchedServers {
 public:
  explicit WatchedServers(core::Rng rng) : rng_(rng), machines_(rng_.chance(500) ? 3 : 5) {}

  std::string run() {
    for (int round = 0; round < 300; ++round) {
      now_ = std::max(now_, watch_.next_deadline());
      disturb();
      ask();
      if (auto breach = good_rounds_ >= kRoundsToSettle ? check() : ""; !breach.empty()) return breach;
    }
    return "";
  }

 private:
  struct Machine {
    core::Duration clock_error{};
    bool full = false;
  };

  // At most one clock is wrong.
  void disturb() {
    if (rng_.chance(50)) {
      leader_ = rng_.below(machines_.size());
      watch_ = {};
      if (good_rounds_ < kRoundsToSettle) good_rounds_ = 0;
    }
    if (!rng_.chance(40)) return;
    good_rounds_ = 0;
    auto& machine = machines_[rng_.below(machines_.size())];
    if (rng_.chance(500)) {
      machine.full = !machine.full;
      return;
    }
    for (auto& one : machines_) one.clock_error = {};
    const auto error = 5s + rng_.jitter(3min);
    if (rng_.chance(700)) machine.clock_error = rng_.chance(500) ? error : -error;
  }

  core::WallTime clock_of(std::size_t server, core::Instant at) const {
    return core::WallTime{1'790'000'000'000'000'000} + at.time_since_epoch() + machines_[server].clock_error;
  }

  // The free space of a full disk goes up and down around the threshold of 10 GiB once that is known.
  ServerWatch::Answered answer_of(std::size_t server) {
    const auto there = server == leader_ ? core::Duration{} : rng_.jitter(400ms);
    const auto back = server == leader_ ? core::Duration{} : rng_.jitter(400ms);
    const std::uint64_t free = !machines_[server].full          ? 50
                               : good_rounds_ < kRoundsToSettle ? 8
                                                                : 8 + rng_.below(4);
    const auto time = clock_of(server, now_ + there);
    return {{std::to_string(server), "server", time, {{"/data", 100 * kGibibyte, free * kGibibyte}}},
            core::watch::clock_lead(time, clock_of(leader_, now_ + there + back), there + back)};
  }

  void ask() {
    ServerWatch::Round round;
    bool whole = true;
    for (std::size_t server = 0; server < machines_.size(); ++server) {
      const bool lost = server != leader_ && rng_.chance(50);
      round[std::to_string(server)] = lost ? std::nullopt : std::optional(answer_of(server));
      whole = whole && !lost;
    }
    const auto changed = watch_.advance(round, stored_, now_, clock_of(leader_, now_));
    const bool written = !rng_.chance(50);
    if (changed && written) stored_ = *changed;
    if (whole && written) ++good_rounds_;
  }

  std::string check() {
    auto stored = stored_.servers;
    for (std::size_t server = 0; server < machines_.size(); ++server) {
      const auto name = std::to_string(server);
      const auto has = [&](ConditionKind kind) {
        return core::model::find_condition(stored[name].conditions, kind) != nullptr;
      };
      if (has(ConditionKind::disk_full) != machines_[server].full)
        return "disk_full does not follow the disk of server " + name;
      if (has(ConditionKind::clock_wrong) != (machines_[server].clock_error != core::Duration{}))
        return "clock_wrong does not follow the clock of server " + name;
    }
    return "";
  }

  core::Rng rng_;
  std::vector<Machine> machines_;
  std::size_t leader_ = 0;
  ServerWatch watch_;
  core::model::ServerConditions stored_;
  core::Instant now_{};
  int good_rounds_ = 0;  // since the last change of a machine
};

}  // namespace

std::string watch_servers(core::Rng rng) { return WatchedServers(rng).run(); }

}  // namespace sim::watches
