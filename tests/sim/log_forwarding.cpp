// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/log_forwarding.h"

#include <functional>
#include <map>
#include <set>

#include "core/base/rng.h"
#include "core/logs/forwarder.h"

namespace sim {
namespace {

using core::logs::Forwarder;
using namespace std::chrono_literals;

// Each line is its number, and counts as one byte.
class LogForwardingRun {
 public:
  explicit LogForwardingRun(std::uint64_t seed) : rng_(seed) {}

  std::string run() {
    write();
    change_mood();
    tell(Forwarder::Wake{});
    for (int steps = 0; now_ < kEnd && broken_.empty(); ++steps) {
      if (steps > 100'000) return "the forwarder of logs never rests";
      const auto deadline = forwarder_.next_deadline();
      if (!events_.empty() && (!deadline || events_.begin()->first <= *deadline)) {
        auto next = events_.extract(events_.begin());
        now_ = next.key();
        next.mapped()();
      } else if (deadline) {
        now_ = std::max(now_, *deadline);
        tell(Forwarder::Wake{});
      } else {
        return "the forwarder of logs waits for nothing";
      }
    }
    if (!broken_.empty()) return broken_;
    if (received_.size() + dropped_ != written_)
      return std::to_string(written_ - dropped_ - received_.size()) +
             " lines of a log have neither arrived nor been counted as dropped";
    if (dropped_ > 0 && warned_at_ < dropped_at_) return "dropped lines of a log were not reported";
    return forwarder_.in_trouble() ? "a healthy receiver of logs counts as failing" : "";
  }

 private:
  enum class Mood { healthy, refuses, hangs_up_at_once, stalls, takes_parts };
  static constexpr core::Instant kCalm = core::Instant{} + 2min, kEnd = kCalm + 7min;
  static constexpr std::uint64_t kLinesKept = 200;

  void after(core::Duration delay, std::function<void()> event) {
    events_.emplace(now_ + delay, std::move(event));
  }
  // Nothing is heard of a closed connection.
  void on_link(core::Duration delay, const std::function<void()>& event) {
    after(delay, [this, event, link = link_] {
      if (link == link_) event();
    });
  }

  void write() {
    written_ += rng_.below(30);
    if (now_ < kCalm) after(rng_.jitter(3s), [this] { write(); });
  }

  void change_mood() {
    mood_ = now_ < kCalm ? static_cast<Mood>(rng_.below(5)) : Mood::healthy;
    if (rng_.chance(500) && mood_ != Mood::healthy) on_link(0s, [this] { tell(Forwarder::Failed{"reset"}); });
    if (now_ < kCalm) after(rng_.jitter(30s), [this] { change_mood(); });
  }

  void connect() {
    deaf_ = mood_ == Mood::hangs_up_at_once;
    if (mood_ == Mood::refuses) return on_link(10ms, [this] { tell(Forwarder::Failed{"refused"}); });
    on_link(10ms, [this] { tell(Forwarder::Connected{}); });
    if (deaf_) on_link(100ms, [this] { tell(Forwarder::Failed{"closed"}); });
  }

  void send(const std::vector<std::string>& messages) {
    if (mood_ == Mood::stalls && rng_.chance(100)) return;  // for good
    if (mood_ == Mood::stalls) return on_link(5s, [this, messages] { send(messages); });
    const auto taken = mood_ == Mood::takes_parts ? rng_.below(messages.size() + 1) : messages.size();
    if (!deaf_) received_.insert(messages.begin(), messages.begin() + static_cast<std::ptrdiff_t>(taken));
    on_link(1ms + rng_.jitter(200ms), [this, taken] { tell(Forwarder::Sent{taken}); });
  }

  void read(Forwarder::Reading reading) {
    if (std::exchange(reading_, true)) broken_ = "a log is read twice at a time";
    // The position is saved now, so a restart would lose what has not arrived.
    if (reading == Forwarder::Reading::batch && received_.size() + dropped_ != position_)
      broken_ = "a log is read on before its lines have arrived";
    Forwarder::Read out;
    out.dropped_bytes = std::max(written_ - position_, kLinesKept) - kLinesKept;
    position_ += out.dropped_bytes;
    dropped_ += out.dropped_bytes;
    if (out.dropped_bytes > 0) dropped_at_ = now_;
    while (reading == Forwarder::Reading::batch && position_ < written_ && out.messages.size() < 20)
      out.messages.push_back(std::to_string(position_++));
    out.more = reading == Forwarder::Reading::batch && position_ < written_;
    after(rng_.jitter(50ms), [this, out] {
      reading_ = false;
      tell(out);
    });
  }

  void tell(const Forwarder::Input& input) {
    const auto out = forwarder_.step(input, {now_, {}});
    if (!out.warnings.empty()) warned_at_ = now_;
    if (out.disconnect) ++link_;
    if (out.connect) connect();
    if (!out.send.empty()) send(out.send);
    if (out.read != Forwarder::Reading::none) read(out.read);
  }

  core::Rng rng_;
  Forwarder forwarder_;
  core::Instant now_, warned_at_, dropped_at_;
  std::multimap<core::Instant, std::function<void()>> events_;
  Mood mood_ = Mood::healthy;
  std::uint64_t written_ = 0, position_ = 0, dropped_ = 0, link_ = 0;
  std::set<std::string> received_;
  bool reading_ = false, deaf_ = false;  // the connection loses what it is sent
  std::string broken_;
};

}  // namespace

std::string check_log_forwarding(std::uint64_t seed) { return LogForwardingRun(seed).run(); }

}  // namespace sim
