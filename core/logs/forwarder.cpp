// SPDX-License-Identifier: MPL-2.0
#include "core/logs/forwarder.h"

#include <algorithm>

namespace core::logs {
namespace {

constexpr Duration kForwardEvery = 1s, kSettleTime = 500ms, kFirstReconnect = 1s, kLastReconnect = 15s;
// A receiver that takes nothing is reported after the first of these times, and gets a new connection after
// the second.
constexpr Duration kReceiverSlow = 10s, kReceiverDead = 5min;
constexpr Duration kDropsReportedEvery = 1min;

}  // namespace

Forwarder::Output Forwarder::step(const Input& input, Now now) {
  Output out;
  std::visit([&](const auto& one) { on(one, now.at, out); }, input);
  act(now.at, out);
  return out;
}

void Forwarder::on(const Connected&, Instant now, Output&) {
  if (std::holds_alternative<Connecting>(link_)) link_ = Settling{now + kSettleTime};
}

// The pause grows until a message is sent, since a server may take connections only to close them.
void Forwarder::on(const Failed& failed, Instant now, Output& out) {
  if (std::holds_alternative<Down>(link_)) return;
  // Servers close idle connections.
  if (!std::holds_alternative<Idle>(link_) || now - progress_at_ < kReceiverSlow)
    report_trouble(failed.why, out);
  retry_after_ = std::clamp(2 * retry_after_, kFirstReconnect, kLastReconnect);
  link_ = Down{now + retry_after_};
  out.disconnect = true;
}

void Forwarder::on(const Read& read, Instant now, Output&) {
  read_at_ = read.more ? now : now + kForwardEvery;
  unreported_bytes_ += read.dropped_bytes;
  if (read.messages.empty()) return;
  unsent_.insert(unsent_.end(), read.messages.begin(), read.messages.end());
  read_at_ = now + kForwardEvery;
  progress_at_ = now;
}

void Forwarder::on(const Sent& sent, Instant now, Output& out) {
  if (!std::holds_alternative<Sending>(link_)) return;
  link_ = Idle{};
  if (sent.messages == 0) return;
  unsent_.erase(unsent_.begin(),
                unsent_.begin() + static_cast<std::ptrdiff_t>(std::min(sent.messages, unsent_.size())));
  progress_at_ = now;
  retry_after_ = {};
  out.recovered = std::exchange(in_trouble_, false);
  if (unsent_.empty() && read_at_) read_at_ = now;
}

void Forwarder::report_trouble(const std::string& why, Output& out) {
  if (!std::exchange(in_trouble_, true)) out.warnings.push_back("task logs wait on the node: " + why);
}

void Forwarder::act(Instant now, Output& out) {
  if (const auto* settling = std::get_if<Settling>(&link_); settling != nullptr && settling->until <= now) {
    link_ = Idle{};
    progress_at_ = now;
    if (read_at_) read_at_ = now;
  }
  if (std::holds_alternative<Idle>(link_) && unsent_.empty() && now - progress_at_ >= kReceiverSlow)
    out.recovered = std::exchange(in_trouble_, false);
  const auto connected = [&] {
    return std::holds_alternative<Idle>(link_) || std::holds_alternative<Sending>(link_);
  };
  if (connected() && !unsent_.empty() && now - progress_at_ >= kReceiverSlow) {
    const auto why = "the receiver has taken nothing for " + format_duration(kReceiverSlow);
    report_trouble(why, out);
    if (now - progress_at_ >= kReceiverDead) on(Failed{why}, now, out);
  }
  if (const auto* down = std::get_if<Down>(&link_); down != nullptr && down->retry_at <= now) {
    link_ = Connecting{};
    out.connect = true;
  }
  if (std::holds_alternative<Idle>(link_) && !unsent_.empty()) {
    link_ = Sending{};
    out.send = unsent_;
  }
  if (read_at_ && *read_at_ <= now) {
    read_at_.reset();
    out.read = std::holds_alternative<Idle>(link_) ? Reading::batch : Reading::losses;
  }
  if (unreported_bytes_ > 0 && report_at_ <= now) {
    out.warnings.push_back(
        "about " + std::to_string(std::exchange(unreported_bytes_, 0)) +
        " bytes of task logs were dropped: their files were deleted before the receiver took them");
    report_at_ = now + kDropsReportedEvery;
  }
}

// Reads are so frequent that the other times need no deadline.
std::optional<Instant> Forwarder::next_deadline() const {
  const auto or_read = [&](Instant at) { return std::min(at, read_at_.value_or(at)); };
  if (const auto* down = std::get_if<Down>(&link_)) return or_read(down->retry_at);
  if (const auto* settling = std::get_if<Settling>(&link_)) return or_read(settling->until);
  return read_at_;
}

}  // namespace core::logs
