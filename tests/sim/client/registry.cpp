// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/registry.h"

#include <algorithm>

namespace sim::client {

void Registry::pull(const std::string& name, const std::string& login, const std::function<void()>& progress,
                    const Done<std::string>& done) {
  using core::Errc;
  timers_.in(timers_.rng().jitter(1s), [=, this] {
    if (has(Fault::stall)) return;
    if (has(Fault::rate_limit)) return done(core::Error{Errc::busy, "status 429"});
    if (has(Fault::server_error)) return done(core::Error{Errc::unavailable, "status 503"});
    const bool known = login == kRobot || vault_.lease_works(login);
    if (name.starts_with("private") && (!known || has(Fault::logins_refused)))
      return done(core::Error{Errc::denied, "status 401 for login:" + login});
    if (name == kMistypedImage) return done(core::Error{Errc::not_found, "manifest unknown"});
    progress();
    if (timers_.rng().chance(400)) return pull(name, login, progress, done);  // another layer
    done(id_of(name, moves_.size()));
  });
}

void Registry::misbehave(Fault fault, core::Duration length) {
  static constexpr const char* kWords[] = {"limits its rate", "fails", "stalls", "refuses logins"};
  timers_.world().say(std::string("the registry ") + kWords[static_cast<int>(fault)] + " for " +
                      core::format_duration(length));
  until_[fault] = std::max(until_[fault], timers_.world().now() + length);
}

void Registry::move_tag() {
  timers_.world().say(std::string(kMovingImage) + " moves");
  moves_.push_back(timers_.world().now());
}

bool Registry::had_since(const std::string& name, const std::string& id, core::Instant time) const {
  auto moves = static_cast<std::size_t>(std::ranges::lower_bound(moves_, time) - moves_.begin());
  while (moves <= moves_.size() && id_of(name, moves) != id) ++moves;
  return moves <= moves_.size();
}

bool Registry::has(Fault fault) const {
  const auto found = until_.find(fault);
  return found != until_.end() && timers_.world().now() < found->second;
}

std::string Registry::id_of(const std::string& name, std::size_t moves) const {
  return name + "@" + std::to_string(name == kMovingImage ? moves : 0);
}

}  // namespace sim::client
