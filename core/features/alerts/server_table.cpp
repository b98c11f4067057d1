// SPDX-License-Identifier: MPL-2.0
// What the feature `alerts` adds to a server.
#include "core/features/alerts/alert_duty.h"
#include "core/features/alerts/commands.h"
#include "core/features/alerts/receiver_commands.h"
#include "core/server/duties/usual.h"
#include "core/server/feature_rows.h"

namespace core::server {
namespace {

constexpr CommandRow kAlertsCommands[] = {command_row<AddSilence>(), command_row<RemoveSilence>(),
                                          command_row<StoreReceiver>(), command_row<RemoveReceiver>()};

// It is not among the leader's duties: any server announces that there is no leader.
AlertDuty& alerts_of(State& s) { return s.features.get<AlertDuty>(); }

AlertDuty::Moment alert_moment(State& s) {
  constexpr Duration kWritesStuck = 30s;
  const bool writes =
      s.duties && !s.duties->unconfirmed_since && !s.disk_full && s.pressure.unapplied(s.now) < kWritesStuck;
  return {
      *s.view, s.duties ? &s.duties->problems : nullptr, s.disk_full.has_value(), writes, s.rng, s.log, s.now,
      s.wall};
}

// The first entry of a log is the configuration. Only a leader writes more.
void start_alerts(State& s) {
  const auto raft = s.raft.status();
  alerts_of(s).start(raft.last,
                     raft.last.index > Index{1} && raft.configuration.find(s.config.raft.self) != nullptr);
}

void on_alert_applied(State& s, const Applied& applied, Output&) {
  alerts_of(s).on_applied(applied, s.duties.has_value());
}

// A trial would tell the production's receivers of its own problems, and keep their switches quiet.
void forget_receivers(const model::StateView& restored, Takeover& out) {
  restored.each<health::Receiver>([&](const health::Receiver& receiver) {
    out.records[health::Receiver::kPlace.key(receiver.name)] = nullptr;
    out.records[health::Ledger::kPlace.key(receiver.name)] = nullptr;
  });
}

void on_alert_input(State& s, const std::any& input) {
  if (const auto* own = std::any_cast<alert::Input>(&input)) alerts_of(s).step(*own, alert_moment(s));
}

void on_alert_leader(State& s, const raft::LeadershipChanged& changed) {
  alerts_of(s).on_leader(changed.leader, s.raft.status().last, s.now);
}

void advance_alerts(State& s, Output& out) {
  auto actions = alerts_of(s).advance(alert_moment(s));
  for (auto& post : actions.posts) out.features.emplace_back(std::move(post));
  for (auto& ping : actions.pings) out.features.emplace_back(std::move(ping));
  if (actions.mark) out.features.emplace_back(*actions.mark);
  if (!actions.store.records.empty() || !actions.store.removed.empty()) propose(s, std::move(actions.store));
}

std::optional<Instant> next_alert(const State& s) {
  return s.restoring ? std::nullopt : s.features.get<AlertDuty>().next_deadline();
}

// The row only tells the alerts of an election and of the changes that the leader applies.
constexpr Duty kAlertDuties[] = {
    {[](State& s) { alerts_of(s).rebuild(); },
     [](State& s, const model::Change& change) { alerts_of(s).on_change(change); }, [](State&, Output&) {},
     [](const State&) { return std::optional<Instant>(); }, Duty::Order::last}};

}  // namespace

extern const FeatureTable kAlertsTable{.commands = kAlertsCommands,
                                       .duties = kAlertDuties,
                                       .isolate_trial = forget_receivers,
                                       .start = start_alerts,
                                       .on_input = on_alert_input,
                                       .on_applied = on_alert_applied,
                                       .on_leadership = on_alert_leader,
                                       .propose = advance_alerts,
                                       .next_deadline = next_alert};

}  // namespace core::server
