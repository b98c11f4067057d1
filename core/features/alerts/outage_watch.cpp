// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/outage_watch.h"

#include "core/base/id.h"
#include "core/base/limits/alerts.h"

namespace core::server::alert {
namespace {

constexpr Duration kOutageProposedAgain = 5s;
// A leader that is still loading its state writes nothing, and may hand over to this server.
constexpr Duration kEntriesAwaited = 2min;

}  // namespace

void OutageWatch::recall(WallTime mark, raft::EntryId log_end) {
  has_mark_ = true;
  state_ = Interrupted{mark, log_end};
}

void OutageWatch::on_leadership(bool has_leader, raft::EntryId log_end, Instant now) {
  if (const auto* recording = std::get_if<Recording>(&state_)) state_ = Interrupted(recording->interrupted);
  const auto* working = std::get_if<Working>(&state_);
  if (working == nullptr || has_leader) return;
  const bool stalled = now - working->marked_at > 2 * limits::kOutageMarkEvery;
  state_ = Interrupted{stalled ? working->marked_at : now, log_end};
}

bool OutageWatch::on_applied(const Applied& applied) {
  const auto* interrupted = std::get_if<Interrupted>(&state_);
  if (interrupted == nullptr) return false;
  const auto& log_end = interrupted->log_end;
  const auto is_new_event = [&](const AppliedEntry& entry) { return entry.type != 0 && entry.id > log_end; };
  const bool others_worked =
      applied.replaced ? applied.applied > log_end.index : std::ranges::any_of(applied.entries, is_new_event);
  if (others_worked) state_ = Idle{};
  return others_worked;
}

// There is a leader again.
void OutageWatch::resume(Interrupted interrupted, const Moment& at) {
  const auto* instant = std::get_if<Instant>(&interrupted.since);
  const auto length =
      instant != nullptr ? at.now - *instant : at.wall - std::get<WallTime>(interrupted.since);
  if (!interrupted.following_since) interrupted.following_since = at.now;
  if (length < limits::kOutageMin || at.now - *interrupted.following_since >= kEntriesAwaited)
    state_ = Idle{};
  else if (at.leads)
    state_ = Recording{interrupted, {make_uuid(at.rng), {at.wall + -length}, {at.wall}}, at.now};
  else
    state_ = interrupted;
}

OutageWatch::Actions OutageWatch::advance(const Moment& at) {
  Actions out;
  if (!at.wanted) {
    state_ = Idle{};
    // An old mark would make an outage of all the time until the next rule.
    if (std::exchange(has_mark_, false)) out.mark = Mark{};
    return out;
  }
  if (const auto* working = std::get_if<Working>(&state_);
      working != nullptr && at.now - working->marked_at >= limits::kOutageMin)
    state_ = Interrupted{working->marked_at};
  if (auto* interrupted = std::get_if<Interrupted>(&state_)) {
    if (at.has_leader)
      resume(*interrupted, at);
    else
      interrupted->following_since.reset();
  }
  if (auto* recording = std::get_if<Recording>(&state_)) {
    if (const auto* stored = health::last_outage(at.view);
        stored != nullptr && stored->id == recording->outage.id) {
      state_ = Idle{};
    } else if (at.now >= recording->propose_at) {
      recording->propose_at = at.now + kOutageProposedAgain;
      out.store = recording->outage;
    }
  }
  const auto* working = std::get_if<Working>(&state_);
  if (working != nullptr ? at.now >= working->marked_at + limits::kOutageMarkEvery
                         : at.has_leader && std::holds_alternative<Idle>(state_)) {
    state_ = Working{at.now};
    has_mark_ = true;
    out.mark = Mark{at.wall};
  }
  return out;
}

std::optional<Instant> OutageWatch::next_deadline() const {
  if (const auto* working = std::get_if<Working>(&state_))
    return working->marked_at + limits::kOutageMarkEvery;
  if (const auto* recording = std::get_if<Recording>(&state_)) return recording->propose_at;
  const auto* interrupted = std::get_if<Interrupted>(&state_);
  if (interrupted == nullptr || !interrupted->following_since) return std::nullopt;
  return *interrupted->following_since + kEntriesAwaited;
}

}  // namespace core::server::alert
