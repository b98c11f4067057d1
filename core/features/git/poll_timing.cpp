// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/poll_timing.h"

#include <algorithm>
#include <utility>

#include "core/base/limits/git.h"

namespace core::git {
namespace {

constexpr Duration kPollAfterPoke = 1s, kPollAfterError = 5s;

Duration poll_interval(const Settings& settings, std::uint64_t failures) {
  if (failures == 0) return settings.poll;
  auto out = kPollAfterError;
  while (--failures > 0 && out < settings.poll) out *= 4;
  return std::min(out, settings.poll);
}

}  // namespace

// The last case is a clock that was set back.
bool PollTiming::is_due(const Source& source, WallTime now) const {
  return source.revision != revision || source.poked != poked || due.at <= now ||
         due.at - now > source.settings.poll;
}

void PollTiming::note_poll(const Source& source, WallTime began, WallTime ended, bool failed) {
  if (std::exchange(revision, source.revision) != source.revision) failures = 0;
  if (std::exchange(poked, source.poked) != source.poked) poke_seen = {began};
  failures = failed ? failures + 1 : 0;
  // The leader drops the webhooks of the second after a poke, so one poll must begin after that second.
  const bool follows_poke = poke_seen.at <= began && began - poke_seen.at < kPollAfterPoke;
  due = {ended + (follows_poke ? kPollAfterPoke : poll_interval(source.settings, failures))};
}

bool PollTiming::is_outage(const Source& source, WallTime now) const {
  return failures > 0 && source.failing_since.at.set() &&
         now - source.failing_since.at > limits::kGitOutageMax;
}

}  // namespace core::git
