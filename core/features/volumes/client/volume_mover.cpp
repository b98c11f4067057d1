// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/volume_mover.h"

#include <algorithm>

#include "core/base/limits/volume_moves.h"

namespace core::client {
namespace {

using model::MoveStage;

// How long a copy may keep failing before the move is undone. The last pass gets less time, since the jobs
// are down.
constexpr Duration kLivePassFailureTimeout = 5min, kLastPassFailureTimeout = 1min;
// A live pass that takes at most this long is not repeated, and the move goes on to stop the jobs.
constexpr Duration kQuickPass = 1s;
constexpr std::ptrdiff_t kMovesCopyingAtOnce = 4;
constexpr Duration kMoveRetryDelay = 1s;
// If the stage is unchanged this long after a successful report, the work is repeated: the servers were
// restored, and have lost the result.
constexpr Duration kRepeatReportedWorkAfter = 30s;

bool is_lasting_fault(const Error& error) {
  using enum Errc;
  const auto code = error.code;
  return code == no_space || code == unsupported || code == too_large || code == conflict ||
         code == permission || code == rejected;
}

}  // namespace

VolumeMover::Output VolumeMover::step(const Input& input, Now now) {
  now_ = now.at;
  std::visit([this](const auto& in) { on(in); }, input);
  return {outbox_.take()};
}

void VolumeMover::on(const Listed& in) {
  std::erase_if(moves_, [&](const auto& one) {
    if (std::ranges::any_of(in.orders, [&](const auto& order) { return order.move.id == one.first; }))
      return false;
    waits_.clear(one.first);
    return true;
  });
  for (const auto& order : in.orders) {
    const auto [at, fresh] = moves_.try_emplace(order.move.id, Entry{order});
    auto& entry = at->second;
    const bool same_stage = !fresh && entry.order.move.stage == order.move.stage;
    entry.order = order;
    if (same_stage) continue;
    entry = {.order = order, .made = std::move(entry.made), .through_servers = entry.through_servers};
    if (!order.move.before_switch()) entry.made.clear();
    waits_.clear(order.move.id);
    if (model::working_node(order.move) == self_) go_on(entry);
  }
}

void VolumeMover::on(const Woke&) {
  for (const auto& id : waits_.take_due(now_)) go_on(moves_.at(id));
}

void VolumeMover::go_on(Entry& entry) {
  const auto& move = entry.order.move;
  if (const auto* telling = std::get_if<Telling>(&entry.state))
    return waits_.call(move.id, Tell{telling->result});
  if (std::holds_alternative<Idle>(entry.state)) {
    if (!entry.fetched_images && !entry.order.allocs.empty())
      return waits_.call(move.id, FetchImages{entry.order});
    const auto working = std::ranges::count_if(
        moves_, [](const auto& one) { return std::holds_alternative<Working>(one.second.state); });
    if (move.stage != MoveStage::finishing && working >= kMovesCopyingAtOnce)
      return waits_.until(move.id, now_ + kMoveRetryDelay);
    entry.state = Working{0, 0, now_};
  }
  const auto index = std::get<Working>(entry.state).volume;
  if (index >= move.volumes.size()) return tell(entry, "");
  if (!move.before_switch()) return waits_.call(move.id, Discard{move, move.volumes[index]});
  if (index == entry.made.size()) return waits_.call(move.id, Prepare{move, move.volumes[index]});
  waits_.call(move.id, Copy{entry.order, entry.made[index], move.stage == MoveStage::finishing,
                            entry.through_servers});
}

void VolumeMover::on(const Replied& in) {
  const auto id = waits_.take_caller(in.call);
  if (!id) return;
  auto& entry = moves_.at(*id);
  if (std::holds_alternative<Idle>(entry.state)) {
    entry.fetched_images = true;
    return go_on(entry);
  }
  if (auto* working = std::get_if<Working>(&entry.state))
    return in.result.ok() ? on_worked(entry, *working, in) : on_failed(entry, in.result.error());
  // If the report of a verified copy fails, the last pass is repeated and not just the report: the source may
  // have been used again meanwhile.
  const auto& result = std::get<Telling>(entry.state).result;
  const bool perishes = result.stage == MoveStage::finishing && result.error.empty();
  if (in.result.ok() || perishes) entry.state = Idle{};
  waits_.until(*id, now_ + (in.result.ok() ? kRepeatReportedWorkAfter
                            : perishes     ? kMoveRetryDelay
                                           : entry.retry.next()));
}

void VolumeMover::on_worked(Entry& entry, Working& working, const Replied& in) {
  if (const auto* made = std::get_if<model::MovedVolume>(&*in.result)) {
    entry.made.push_back(*made);
    return go_on(entry);
  }
  if (const auto* sent = std::get_if<Sent>(&*in.result)) {
    working.bytes += sent->bytes;
    entry.bytes += sent->bytes;
    if (const auto& move = entry.order.move; move.stage == MoveStage::finishing)
      return waits_.call(move.id, Seal{move, move.volumes[working.volume]});
  }
  entry.failing_since.reset();
  entry.retry.reset();
  if (++working.volume == entry.order.move.volumes.size() && entry.order.move.stage == MoveStage::copying) {
    ++entry.passes;
    const bool again = pays_to_repeat(entry, working);
    entry.bytes_of_last_pass = working.bytes;
    if (again) working = {0, 0, now_};
  }
  go_on(entry);
}

// The last pass takes about as long as the one before it. Passes get shorter while the job changes less than
// they copy.
bool VolumeMover::pays_to_repeat(const Entry& entry, const Working& pass) const {
  if (now_ - pass.began <= kQuickPass || entry.passes >= limits::kLivePassesMax) return false;
  return entry.passes == 1 || pass.bytes < entry.bytes_of_last_pass / 4 * 3;
}

// The direct connection and the one through the servers are tried in turn, since the source's address may be
// unreachable, or belong to another program.
void VolumeMover::on_failed(Entry& entry, const Error& error) {
  const auto& move = entry.order.move;
  const bool first = !entry.failing_since;
  if (first) entry.failing_since = now_;
  const auto patience = move.stage == MoveStage::copying ? kLivePassFailureTimeout : kLastPassFailureTimeout;
  if (is_lasting_fault(error) || now_ - *entry.failing_since >= patience) {
    LOG(log_, error, "cannot do this node's part of a move", {"move_id", move.id}, {"error", error});
    return tell(entry, error.detail);
  }
  // A pass from a standby exchanges the directories, and may have failed between the two.
  if (move.stage == MoveStage::finishing && error.code == Errc::busy)
    entry.made.resize(std::get<Working>(entry.state).volume);
  if (error.code == Errc::unavailable) entry.through_servers = !entry.through_servers;
  if (error.code != Errc::busy && !first)
    LOG(log_, warn, "a step of a move has failed, and is repeated", {"move_id", move.id}, {"error", error});
  // The retry through the servers is immediate. The backoff precedes the direct attempt, so that a restarted
  // source is reached directly first.
  const bool at_once = error.code == Errc::unavailable && entry.through_servers;
  waits_.until(move.id, at_once ? now_ : now_ + std::min<Duration>(entry.retry.next(), patience / 30));
}

void VolumeMover::tell(Entry& entry, std::string error) {
  const auto& move = entry.order.move;
  entry.retry.reset();
  entry.state =
      Telling{{move.ns, move.id, move.stage, std::move(error), std::exchange(entry.bytes, 0), entry.made}};
  go_on(entry);
}

}  // namespace core::client
