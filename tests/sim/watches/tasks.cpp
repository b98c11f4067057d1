// SPDX-License-Identifier: MPL-2.0
#include <optional>

#include "core/client/conditions/task_watch.h"
#include "tests/sim/watches/watches.h"

namespace sim::watches {
namespace {

using namespace std::chrono_literals;
using core::Duration;
using core::Instant;
using core::model::ConditionKind;

// A fault that comes and goes.
struct Spell {
  bool on = false;
  Instant since{}, until{};
  void go_on(Instant now, Duration usual, core::Rng& rng) {
    if (now >= until) *this = {!on, now, now + rng.jitter(2 * usual)};
  }
};

class WatchedTask {
 public:
  explicit WatchedTask(core::Rng rng) : rng_(rng) { reading_.task = {core::AllocId{"a1"}, "main"}; }

  std::string run() {
    while (now_ < Instant(1h)) {
      live_until(std::max(watch_.next_deadline(), now_) + rng_.jitter(300ms));
      for (const auto& change : watch_.advance({reading_}, now_))
        if (auto breach = take(change); !breach.empty()) return breach;
      if (auto breach = check(); !breach.empty()) return breach;
    }
    return "";
  }

 private:
  void live_until(Instant then) {
    const auto passed = static_cast<std::uint64_t>((then - now_).count());
    reading_.throttled_ns += passed / 100 * (throttled_.on ? 30 + rng_.below(70) : rng_.below(8));
    now_ = then;
    if (dying_) restart();
    throttled_.go_on(now_, 80s, rng_);
    const bool was_stopped = stopped_.on;
    stopped_.go_on(now_, 15s, rng_);
    if (stopped_.on != was_stopped)
      reading_.stopped =
          stopped_.on ? std::optional(core::client::StoppedProcess{7, "worker", ++progress_}) : std::nullopt;
    // The kill of the main process may be read before the task's end is known.
    if (rng_.chance(2)) {
      ++reading_.oom_kills;
      dying_ = rng_.chance(500);
      if (!dying_) child_killed_ = now_;
    }
    if (rng_.chance(3)) {
      watch_ = {};
      reading_.adopted = true;
      watched_since_ = now_;
    }
  }

  void restart() {
    reading_ = {.task = reading_.task, .run = reading_.run + 1};
    throttled_ = stopped_ = {false, now_, now_ + 10s};
    child_killed_.reset();
    dying_ = false;
    watched_since_ = now_;
  }

  std::string take(const core::client::ConditionChanged& change) {
    const auto name = std::string(core::to_word(change.kind));
    if (change.condition.has_value() == has(change.kind))
      return "the condition " + name + " is reported twice";
    const auto& spell = change.kind == ConditionKind::cpu_throttled ? throttled_ : stopped_;
    // Throttling shows in the reading after it.
    const bool real = change.kind == ConditionKind::oom_kills ? child_killed_.has_value()
                      : change.kind == ConditionKind::cpu_throttled
                          ? spell.on ? now_ - spell.since >= 55s : spell.since == now_
                          : spell.on && now_ - spell.since >= 6s;
    if (change.condition && !real) return "false alarm: " + name;
    core::model::set_condition(reading_.reported, change.kind, change.condition);
    return "";
  }

  bool has(ConditionKind kind) const {
    return core::model::find_condition(reading_.reported, kind) != nullptr;
  }
  Duration seen_for(Instant since) const { return now_ - std::max(since, watched_since_); }

  std::string check() const {
    if (seen_for(throttled_.since) > 70s && has(ConditionKind::cpu_throttled) != throttled_.on)
      return "cpu_throttled does not follow the throttling";
    if (seen_for(stopped_.since) > 15s && has(ConditionKind::process_stopped) != stopped_.on)
      return "process_stopped does not follow the process";
    const auto quiet = seen_for(child_killed_.value_or(Instant{}));
    const bool seen = child_killed_ && *child_killed_ > watched_since_;
    if (has(ConditionKind::oom_kills) ? quiet > 31min : seen && quiet > 10s && quiet < 29min)
      return "oom_kills does not follow the kills";
    return "";
  }

  core::Rng rng_;
  core::client::TaskWatch watch_;
  core::client::TaskReading reading_;
  Instant now_{}, watched_since_{};
  Spell throttled_, stopped_;
  std::optional<Instant> child_killed_;
  std::uint64_t progress_ = 0;
  bool dying_ = false;
};

}  // namespace

std::string watch_tasks(core::Rng rng) { return WatchedTask(rng).run(); }

}  // namespace sim::watches
