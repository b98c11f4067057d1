// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/standby/hand_over.h"

namespace core::client::standby {
namespace {

// A task may take ten minutes to stop. nomad-handover.service waits a minute longer than this.
constexpr Duration kHandOverTimeout = 12min;
constexpr Duration kServersGoneAfter = 8s, kOrdersArriveWithin = 2s, kLastCopyTimeout = 2min;
constexpr Duration kShutdownCalledOffAfter = 5min;

}  // namespace

void HandOver::on_answered(const std::string& pairing, bool accepted, Instant now) {
  answered_.insert(pairing);
  if (!accepted) return;
  accepted_ = now;
  awaits_orders_ = true;
}

std::vector<RestartAsked> HandOver::advance(const Facts& facts, Instant now) {
  const bool late = now - began_ >= kHandOverTimeout;
  if (stage_ == Stage::moving) {
    unasked_ = facts.movable;
    for (const auto& pairing : answered_) unasked_.erase(pairing);
    const bool waits =
        !unasked_.empty() || facts.moving || (awaits_orders_ && now - accepted_ < kOrdersArriveWithin);
    if (waits && !late && now - facts.servers_heard < kServersGoneAfter) return {};
    // The users are known only from the next step on, in which no further task can have started.
    stage_ = Stage::resting;
    quiet_since_ = now;
    return {};
  }
  std::vector<RestartAsked> out;
  if (stage_ == Stage::over) return out;
  for (const auto& [name, users] : facts.users)
    for (const auto& user : users)
      if (user.started && stopped_.emplace(user.task, *user.started).second)
        out.push_back({user.task.alloc, user.task.task,
                       "Its machine shuts down, and the standby gets the last writes"});
  if (!facts.users.empty()) quiet_since_ = now;
  if (late || (facts.users.empty() && (!facts.copying || now - quiet_since_ >= kLastCopyTimeout))) {
    stage_ = Stage::over;
    quiet_since_ = now;
  }
  return out;
}

bool HandOver::has_lapsed(Instant now) const {
  return is_over() && now - quiet_since_ >= kShutdownCalledOffAfter;
}

}  // namespace core::client::standby
