// SPDX-License-Identifier: MPL-2.0
#include "core/client/contact.h"

#include <algorithm>

#include "core/base/assert.h"

namespace core::client {
namespace {

constexpr Duration kRegisterRetry = 15s;
constexpr Duration kRegisterSoon = 1s;  // a server that is starting or electing is back within seconds
constexpr Duration kNodeChangeDelay = 5s;
constexpr Duration kLongOutage = 30s;
constexpr Duration kRegisterCopiedAfter = 250ms;  // then ServerChoice may ask a second server
constexpr Duration kRegisterCopyLasts = 30s;      // longer than a server waits for a leader

}  // namespace

void Contact::note_copies(Now now) {
  if (now.at - register_sent_ >= kRegisterCopiedAfter)
    copies_ = Copies{copies_ ? copies_->sent : register_sent_, now.at + kRegisterCopyLasts};
}

void Contact::send_register(Now now, std::vector<Request>& send) {
  register_sent_ = now.at;
  waiting_ = Waiting::for_register;
  stale_ = false;
  deadline_.reset();
  send.push_back(Register{duplicate_});
}

void Contact::send_heartbeat(std::vector<Request>& send) {
  waiting_ = Waiting::for_heartbeat;
  deadline_.reset();
  told_ = settled_;
  send.push_back(Heartbeat{settled_});
}

void Contact::on_registered(Duration ttl, Now now, std::vector<Request>& send) {
  note_copies(now);
  registered_ = known_ = true;
  duplicate_ = false;
  register_at_ = Instant::min();
  ttl_ = ttl;
  heard_at_ = now.at;
  send_heartbeat(send);  // the first heartbeat makes the node ready
}

// Retry often before the first registration: usually the whole cluster is being started. A registration takes
// the place of a heartbeat, so a node that the servers know goes on with heartbeats until the next attempt.
void Contact::on_register_failed(Now now) {
  note_copies(now);
  waiting_ = Waiting::nothing;
  stale_ = true;
  const auto base = registered_ ? kRegisterRetry : kRegisterSoon;
  register_at_ = now.at + base + rng_.jitter(base);
  deadline_ = known_ ? now.at : register_at_;
}

void Contact::on_duplicate(Now now) {
  waiting_ = Waiting::nothing;
  registered_ = known_ = false;
  duplicate_ = stale_ = true;
  deadline_ = register_at_ = now.at + kRegisterRetry + rng_.jitter(kRegisterRetry);
}

void Contact::on_heartbeat(Duration ttl, Now now) {
  waiting_ = Waiting::nothing;
  ttl_ = ttl;
  heard_at_ = now.at;
  deadline_ = stale_ ? std::clamp(register_at_, now.at, now.at + ttl) : now.at + ttl;
  if (told_ != settled_) deadline_ = now.at;
}

void Contact::on_heartbeat_failed(const Error& error, Now now, std::vector<Request>& send) {
  waiting_ = Waiting::nothing;
  // Errc::in_use also follows the restore of a backup from before this machine's last boot.
  known_ = error.code != Errc::not_found && error.code != Errc::in_use;
  if (!known_) return send_register(now, send);
  deadline_ = now.at + (error.code == Errc::no_leader ? kRegisterSoon + rng_.jitter(kRegisterSoon)
                                                      : after_failure(now));
}

// Retry early while the TTL has not expired, so that one lost packet does not mark the node as down. After
// a long outage, spread the retries over the TTL, so that the nodes do not overload a server that returns.
// Never over more: a new leader may wait no longer than for an ordinary heartbeat.
Duration Contact::after_failure(Now now) {
  const auto left = heard_at_ ? *heard_at_ + ttl_ - now.at : Duration::zero();
  if (left < -kLongOutage) {
    const auto spread = rng_.jitter(std::clamp<Duration>(ttl_, 1s, kLongOutage));
    return std::max<Duration>(spread, 1s + rng_.jitter(1s));
  }
  if (left <= Duration::zero()) return 1s + rng_.jitter(1s);
  return std::min<Duration>(std::max<Duration>(rng_.jitter(left), 1s + rng_.jitter(1s)),
                            25s + rng_.jitter(5s));
}

void Contact::on_node_changed(Now now) {
  changed_at_ = now.at;
  if (!registered_ && waiting_ == Waiting::nothing) return;  // the next registration has the change
  stale_ = true;
  if (waiting_ == Waiting::nothing)
    deadline_ = std::min(deadline_.value_or(Instant::max()), now.at + kNodeChangeDelay);
}

void Contact::beat_by(Instant latest) {
  if (known_ && deadline_) deadline_ = std::min(*deadline_, latest);
}

void Contact::on_settled(Index epoch, Now now) {
  settled_ = epoch;
  if (known_ && waiting_ == Waiting::nothing) deadline_ = now.at;
}

void Contact::wake(Now now, std::vector<Request>& send) {
  if (!deadline_ || *deadline_ > now.at) return;
  ASSERT(waiting_ == Waiting::nothing);
  if (copies_ && now.at >= copies_->until) {
    stale_ = stale_ || changed_at_ > copies_->sent;
    copies_.reset();
  }
  if (stale_ && (!known_ || register_at_ <= now.at)) return send_register(now, send);
  send_heartbeat(send);
}

}  // namespace core::client
