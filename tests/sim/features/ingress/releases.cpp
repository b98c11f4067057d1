// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/features/ingress/releases.h"

#include <map>

#include "core/base/rng.h"
#include "core/features/ingress/release/judge.h"
#include "core/features/ingress/release/watcher.h"

namespace sim {
namespace {

using namespace std::chrono_literals;
using core::ingress::EndedRequest;
using core::ingress::ProbeEnd;
using core::ingress::ReleaseJudge;
using core::ingress::ReleaseStage;
using core::ingress::ReleaseWatcher;

const core::AllocId kOldInstance{"old"}, kNewInstance{"new"};

class ReleaseHistory {
 public:
  explicit ReleaseHistory(std::uint64_t seed) : rng_(seed) {}

  std::string run() {
    for (const auto end = now_ + 70s; now_ < end; now_ += 1s) visit(1s);
    carry_out(watcher_.step(ReleaseWatcher::Proxy{core::AllocId{"proxy"}}, moment()));
    const auto began = now_;
    for (; release_.stage == ReleaseStage::judging && !has_passed(); now_ += kTick) {
      if (now_ - began > 3min) return "release: the check does not end";
      tick();
    }
    const bool failed = release_.stage == ReleaseStage::failed;
    const bool at_root = fault_ >= Fault::root_fails && fault_ <= Fault::root_hangs;
    const bool shows = at_root || (fault_ >= Fault::page_fails && visitors_ > 0);
    if (failed != shows) return failed ? "release: a good release fails" : "release: a bad release passes";
    if (at_root && hurt_ > 0) return "release: visitors reach an instance whose root fails";
    if (fault_ == Fault::page_fails && !disturbed_ && hurt_ >= 50)
      return "release: too many visitors are hurt";
    if (fault_ == Fault::none && visitors_ == 0 && !disturbed_ && now_ - *ready_at_ > 1s)
      return "release: a site without visitors waits";
    return "";
  }

 private:
  // The first four are no fault of the new release.
  enum class Fault {
    none,
    slow_start,
    both_flaky,
    database_dies,
    root_fails,
    root_breaks_off,
    root_hangs,
    page_fails,
    page_hangs
  };
  static constexpr core::Duration kTick = 100ms;

  core::WallTime wall() const { return core::WallTime{} + now_.time_since_epoch(); }
  ReleaseWatcher::Now moment() const { return {now_, wall()}; }
  bool is_admitted() const { return core::ingress::is_among(release_.admitted, kNewInstance); }
  bool has_passed() const { return is_admitted() && release_.watched && !release_.paused; }
  bool new_is_ready() const { return ready_at_ && now_ >= *ready_at_; }
  bool old_runs() const { return !single_writer_ || !ready_at_; }
  bool database_is_down() const {
    return fault_ == Fault::database_dies && ready_at_ && now_ >= *ready_at_ + database_lasts_;
  }

  // Only a single writer's old instance cannot show that it shares a later failure.
  Fault choose_fault() {
    const auto fault = static_cast<Fault>(rng_.below(9));
    return single_writer_ && fault == Fault::database_dies ? Fault::none : fault;
  }

  void visit(core::Duration time) {
    for (auto count = visitors_ * time / 1s; count > 0; --count) {
      const bool new_serves = is_admitted() && !release_.paused;
      const bool to_new = new_serves && (!old_runs() || ++turn_ % 2 == 0);
      if (!to_new && !old_runs()) continue;
      const bool own_fault = to_new && fault_ >= Fault::root_fails;
      const bool shared = database_is_down() || (fault_ == Fault::both_flaky && rng_.chance(50));
      hurt_ += own_fault ? 1 : 0;
      const auto ends = now_ + (own_fault && fault_ == Fault::page_hangs ? 5s : 0s);
      log_.emplace(ends, EndedRequest{to_new ? "new" : "old", "/" + std::to_string(rng_.below(500)), wall(),
                                      own_fault || shared});
    }
  }

  std::vector<EndedRequest> read_log() {
    std::vector<EndedRequest> out;
    for (; !log_.empty() && log_.begin()->first <= now_; log_.erase(log_.begin()))
      out.push_back(log_.begin()->second);
    return out;
  }

  ReleaseWatcher::ProbeAnswer answer(const core::ingress::Probe& probe) const {
    const auto fault = probe.address == "new" ? fault_ : Fault::none;
    if (fault == Fault::root_hangs) return {ProbeEnd::timed_out};
    if (fault == Fault::root_breaks_off) return {ProbeEnd::broke_off, 200};
    if (fault == Fault::slow_start && now_ < *ready_at_ + 20s) return {ProbeEnd::answered, 503};
    return {ProbeEnd::answered, fault == Fault::root_fails || database_is_down() ? 500 : 200};
  }

  ReleaseWatcher::Orders orders() const {
    const bool untried = new_is_ready() && !is_admitted();
    core::ingress::ReleaseWatch watch;
    const auto add = [&](const core::AllocId& id, bool probed) {
      watch.instances.push_back({id, id == kOldInstance, {}, {id.text}});
      if (probed) watch.instances.back().probes.push_back({.address = id.text, .host = "shop", .path = "/"});
    };
    if (old_runs()) add(kOldInstance, untried || !release_.has_baseline);
    if (new_is_ready()) add(kNewInstance, untried);
    return {{watch}, {}};
  }

  void carry_out(const ReleaseWatcher::Output& out) {
    const auto reply = [&](core::CallId call, auto response, core::Duration after) {
      replies_.emplace(now_ + after, ReleaseWatcher::Replied{call, {std::move(response)}});
    };
    for (const auto& call : out.started) {
      if (std::holds_alternative<ReleaseWatcher::FetchOrders>(call.request)) reply(call.id, orders(), 0s);
      if (std::holds_alternative<ReleaseWatcher::ReadLog>(call.request)) reply(call.id, read_log(), 100ms);
      if (const auto* sent = std::get_if<ReleaseWatcher::SendProbe>(&call.request)) {
        const auto answered = answer(sent->probe);
        reply(call.id, answered, answered.end == ProbeEnd::timed_out ? sent->timeout : 0s);
      }
      if (const auto* report = std::get_if<ReleaseWatcher::Report>(&call.request)) {
        reply(call.id, core::Unit{}, 0s);
        if (!disturbed_ || !rng_.chance(100)) judge_.note(core::NodeId{"node"}, report->samples.at(0), now_);
      }
    }
  }

  void tick() {
    visit(kTick);
    if (disturbed_ && !leader_changed_ && rng_.chance(10)) judge_ = {}, leader_changed_ = true;
    // A single writer's successor starts only when the old instance has been asked, and has stopped.
    if (!ready_at_ && (!single_writer_ || release_.has_baseline)) ready_at_ = now_ + 2s;
    ReleaseJudge::Facts facts{.any_outgoing = old_runs(), .in_turns = true};
    if (ready_at_) facts.candidates.push_back({kNewInstance, new_is_ready(), new_is_ready()});
    if (old_runs()) facts.references.insert(kOldInstance);
    release_ = judge_.step(release_, std::move(facts), now_);
    if (const auto due = watcher_.next_deadline(); due && *due <= now_)
      carry_out(watcher_.step(ReleaseWatcher::Wake{}, moment()));
    while (!replies_.empty() && replies_.begin()->first <= now_)
      carry_out(watcher_.step(replies_.extract(replies_.begin()).mapped(), moment()));
  }

  core::Rng rng_;
  const bool single_writer_ = rng_.chance(300), disturbed_ = rng_.chance(300);
  const std::int64_t visitors_ = rng_.chance(250) ? 0 : 20;  // in a second
  const Fault fault_ = choose_fault();
  const core::Duration database_lasts_ = static_cast<std::int64_t>(rng_.below(8)) * 1s;
  core::Instant now_{1s};
  std::optional<core::Instant> ready_at_;
  bool leader_changed_ = false;
  std::uint64_t turn_ = 0, hurt_ = 0;
  std::multimap<core::Instant, EndedRequest> log_;
  std::multimap<core::Instant, ReleaseWatcher::Replied> replies_;
  ReleaseWatcher watcher_;
  ReleaseJudge judge_;
  core::ingress::Release release_;
};

}  // namespace

std::string check_release(std::uint64_t seed) { return ReleaseHistory(seed).run(); }

}  // namespace sim
