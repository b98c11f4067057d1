// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/alert_duty.h"

#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/id.h"
#include "core/base/limits/alerts.h"
#include "core/features/alerts/rules.h"
#include "core/health/problems.h"
#include "core/server/cluster/backups.h"

namespace core::server {
namespace {

// A ledger that is not stored yet is proposed again after the first time. After the second time, its messages
// are posted anyway.
constexpr Duration kLedgerProposedAgain = 5s, kUnstoredPosted = 30s;
// Silences end by the wall clock, which may jump.
constexpr Duration kSilencesReadEvery = 1min;
// A receiver gets an alert about its own failure only if that lasts this long. The alert can only arrive
// after the failure has ended.
constexpr Duration kOwnFailureTold = 1min;
// A dropped message is a problem until the receiver has accepted others for this long.
constexpr Duration kRefusalShown = 10min;
// A receiver that is added later than this is not told of the last outage.
constexpr Duration kOutageAnnounced = 10min;

}  // namespace

void AlertDuty::start(raft::EntryId log_end, bool had_leader) {
  log_end_at_start_ = log_end;
  awaits_first_leader_ = had_leader;
}

void AlertDuty::step(const alert::Input& input, const Moment& at) {
  news_ = true;
  std::visit([&](const auto& in) { on(in, at); }, input.what);
}

void AlertDuty::on(const alert::Recalled& in, const Moment&) { outages_.recall(in.mark, log_end_at_start_); }

void AlertDuty::on(const alert::Configured& in, const Moment&) {
  configured_ = in;
  rules_changed_ = true;
}

void AlertDuty::use_rules(const Moment& at) {
  auto before = std::exchange(channels_, {});
  for (const auto& rule : alert::rules_of(*configured_, at.view)) {
    const auto same =
        std::ranges::find(before, rule.sender.rule, [](auto& one) { return one.rule.sender.rule; });
    const bool anew =
        same == before.end() || (rule.format == health::AlertFormat::heartbeat && same->rule != rule);
    auto& channel = channels_.emplace_back(anew ? Channel{rule} : *same);
    channel.leaderless.courier.hurry();
    if (channel.leading) channel.leading->outlet.courier.hurry();
    if (std::exchange(channel.rule, rule) == rule) continue;
    channel.leaderless.alerter.reset();
    if (channel.leading) channel.leading->outlet.alerter.reset();
  }
  silences_at_ = at.now;
}

void AlertDuty::on(const alert::Posted& in, const Moment& at) {
  const auto answer = [&](const alert::Rule& rule, Outlet& outlet) {
    if (outlet.ticket != in.ticket) return false;
    outlet.ticket = 0;
    auto& ledger = outlet.ledger;
    const auto message = std::ranges::find(ledger.outbox, outlet.message, &health::Message::id);
    if (is_accepted(in) && message != ledger.outbox.end() && rule.format == health::AlertFormat::alertmanager)
      outlet.repeater.on_accepted(*message, at.now);
    const auto dropped = ledger.dropped;
    if (outlet.courier.on_posted(outlet.message, in, rule.format, ledger, at.now)) ++ledger.revision;
    if (ledger.dropped > dropped)
      LOG(at.log, error, "the receiver refuses an alert for good; dropping the message",
          {"alert", rule.sender.rule}, {"error", in.error});
    else if (!is_accepted(in))
      LOG(at.log, warn, "cannot post an alert; retrying", {"alert", rule.sender.rule}, {"error", in.error});
    return true;
  };
  for (auto& channel : channels_) {
    if (channel.heartbeat && channel.ping == in.ticket) {
      channel.ping = 0;
      if (!is_accepted(in))
        LOG(at.log, warn, "cannot call a heartbeat URL; retrying", {"alert", channel.rule.sender.rule},
            {"error", in.error});
      return channel.heartbeat->on_answer(in, at.now);
    }
    if (answer(channel.rule, channel.leaderless) || !channel.leading) continue;
    auto& leading = *channel.leading;
    const auto dropped = leading.outlet.ledger.dropped;
    if (!answer(channel.rule, leading.outlet)) continue;
    if (leading.outlet.ledger.dropped > dropped) leading.accepting_since.reset();
    if (is_accepted(in) && !leading.accepting_since) leading.accepting_since = at.now;
    if (!is_accepted(in) || in.error.empty()) continue;
    leading.accepting_since.reset();
    leading.outlet.ledger.refusal = in.error;
    ++leading.outlet.ledger.revision;
  }
}

void AlertDuty::on_leader(std::optional<ServerId> leader, raft::EntryId log_end, Instant now) {
  for (auto& channel : channels_) channel.leading.reset();
  for (auto& channel : channels_) channel.heartbeat.reset();
  news_ = true;
  has_leader_ = leader.has_value();
  outages_.on_leadership(has_leader_, log_end, now);
  if (leader) last_leader_ = leader;
  if (!last_leader_) return;
  awaits_first_leader_ = false;
  set_leaderless(!leader, last_leader_->text + to_string(log_end.index), now);
}

// After a power failure the servers do not all boot at the same speed.
void AlertDuty::await_first_leader(Instant now) {
  if (!awaits_first_leader_) return;
  if (!first_leader_due_) first_leader_due_ = now + limits::kAlertStartGrace;
  if (now < *first_leader_due_) return wake_at(first_leader_due_);
  awaits_first_leader_ = false;
  set_leaderless(true, to_json(log_end_at_start_), now);
}

void AlertDuty::set_leaderless(bool lacks, std::string seed, Instant now) {
  if (std::exchange(leaderless_, lacks) == lacks) return;
  silences_at_ = now;
  if (lacks) seed_ = std::move(seed);
  const auto problem = health::no_leader_problem();
  for (auto& channel : channels_) {
    channel.stale_repeater = {};
    if (auto& alerter = channel.leaderless.alerter)
      alerter->note(problem.id, lacks ? &problem : nullptr, now);
  }
}

void AlertDuty::on_applied(const Applied& applied, bool leads) {
  if (!configured_) return;
  const auto touches = [&](const model::RecordPlace& place) {
    return applied.replaced || std::ranges::any_of(applied.changes, [&](const model::Change& change) {
             const auto* record = model::record_in(change);
             return record != nullptr && record->kind == place.kind && record->name.starts_with(place.prefix);
           });
  };
  if (touches(health::Receiver::kPlace)) news_ = rules_changed_ = true;
  if (channels_.empty()) return;
  if (leads ? touches(health::Outage::kPlace) : outages_.on_applied(applied)) news_ = true;
}

void AlertDuty::on_change(const model::Change& change) {
  const auto* changed = change.fact.get_if<model::RecordChanged>();
  const auto* removed = change.fact.get_if<model::RecordRemoved>();
  const auto* record = changed != nullptr   ? changed->record.get()
                       : removed != nullptr ? removed->record.get()
                                            : nullptr;
  if (record == nullptr || record->kind != model::RecordKind::cluster) return;
  const bool silence = record->name.starts_with(health::kSilenceRecords);
  if (silence) silences_at_ = Instant{};
  news_ = news_ || silence || record->name.starts_with(health::kLedgerRecords);
}

void AlertDuty::follow_problems(const Moment& at) {
  const auto changed = at.problems->take_changed();
  const auto& current = at.problems->current();
  const bool rebuilt = std::exchange(rebuilt_, false);
  if (rebuilt) {
    reported_.clear();
    silences_at_ = at.now;
  }
  news_ = news_ || rebuilt || !changed.empty();
  for (auto& channel : channels_) {
    if (rebuilt && channel.leading) {  // a restore: the receiver knows what this leader has told it
      const auto* stored = health::stored_ledger(at.view, channel.rule.sender.rule);
      auto& outlet = channel.leading->outlet;
      outlet.ledger.revision = std::max(outlet.ledger.revision, stored != nullptr ? stored->revision : 0) + 1;
      outlet.alerter.reset();
    }
    if (!channel.leading || !channel.leading->outlet.alerter) {
      news_ = news_ || at.problems->complete();
      continue;
    }
    for (const auto& id : changed) {
      const auto found = current.find(id);
      channel.leading->outlet.alerter->note(id, found == current.end() ? nullptr : &found->second, at.now);
    }
  }
}

void AlertDuty::follow_silences(const Moment& at, Actions& out) {
  if (silences_at_ && at.now >= *silences_at_) {
    silences_ = health::stored_silences(at.view);
    silences_at_.reset();
    for (const auto& silence : silences_) {
      const auto left = silence.until.at - at.wall;
      const bool over = left <= Duration::zero();
      silences_at_ =
          earlier(silences_at_,
                  std::optional(at.now + (over ? kSilencesReadEvery : std::min(left, kSilencesReadEvery))));
      if (over && led_ && !at.disk_full)
        out.store.removed.push_back(
            {model::RecordKind::cluster, std::string(health::kSilenceRecords) + silence.id});
    }
    for (auto& channel : channels_) {
      if (channel.leaderless.alerter) channel.leaderless.alerter->reconsider(at.now);
      if (channel.leading && channel.leading->outlet.alerter)
        channel.leading->outlet.alerter->reconsider(at.now);
    }
  }
  wake_at(silences_at_);
}

bool AlertDuty::is_silenced(const health::Alert& alert, WallTime wall) const {
  return std::ranges::any_of(silences_, [&](const auto& silence) { return silence.covers(alert, wall); });
}

AlertDuty::Actions AlertDuty::advance(const Moment& at) {
  led_ = at.problems != nullptr;
  if (std::exchange(rules_changed_, false)) use_rules(at);
  if (led_) follow_problems(at);
  Actions out;
  if (!std::exchange(news_, false) && (!deadline_ || at.now < *deadline_)) return out;
  deadline_.reset();
  if (!configured_) return out;
  watch_outages(at, out);
  if (!channels_.empty()) {
    await_first_leader(at.now);
    follow_silences(at, out);
  }
  for (auto& channel : channels_) {
    beat(channel, at, out);
    if (channel.rule.format == health::AlertFormat::heartbeat) continue;
    watch_leader(channel, at, out);
    if (led_) lead(channel, at, out);
  }
  if (led_) report_receivers(at);
  return out;
}

void AlertDuty::report_receivers(const Moment& at) {
  std::vector<health::Problem> problems;
  for (const auto& channel : channels_) {
    if (channel.heartbeat && !channel.heartbeat->failure().empty())
      problems.push_back(alert::heartbeat_problem(channel.rule.sender.rule, channel.heartbeat->failure()));
    if (!channel.leading) continue;
    const auto& ledger = channel.leading->outlet.ledger;
    if (const auto& why = ledger.refusal.empty() ? ledger.error : ledger.refusal; !why.empty())
      problems.push_back(alert::refusal_problem(channel.rule, why));
  }
  if (std::exchange(reported_, problems) == problems) return;
  at.problems->set_receiver_problems(std::move(problems));
  wake_at(at.now + 1ms);  // for the tracker
}

void AlertDuty::beat(Channel& channel, const Moment& at, Actions& out) {
  if (!led_ || !channel.rule.heartbeat) return channel.heartbeat.reset();
  const auto& name = channel.rule.sender.rule;
  if (!channel.heartbeat) {
    const auto listed = at.problems->current().find(alert::heartbeat_problem(name, "").id);
    channel.heartbeat.emplace(listed == at.problems->current().end() ? "" : listed->second.detail);
    channel.ping = 0;
  }
  if (channel.heartbeat->advance(at.writes, at.now)) out.pings.push_back({channel.ping = ++tickets_, name});
  wake_at(channel.heartbeat->next_deadline());
}

void AlertDuty::watch_outages(const Moment& at, Actions& out) {
  const auto next =
      outages_.advance({at.view, !channels_.empty(), has_leader_, led_, at.rng, at.now, at.wall});
  out.mark = next.mark;
  if (next.store && !at.disk_full)
    out.store.records.push_back(cluster_record(health::Outage::kPlace.key(""), to_json(*next.store)));
  wake_at(outages_.next_deadline());
}

void AlertDuty::announce_outage(const alert::Rule& rule, health::Ledger& ledger, const Moment& at) const {
  const auto* outage = health::last_outage(at.view);
  if (outage == nullptr || outage->id == ledger.outage || at.wall - outage->until.at > kOutageAnnounced ||
      ledger.outbox.size() >= limits::kAlertOutboxMax)
    return;
  ledger.outage = outage->id;
  ++ledger.revision;
  auto message = health::message_of(*outage, rule);
  const auto& alert = message.alerts.front();
  if ((rule.kinds.empty() || std::ranges::count(rule.kinds, alert.kind) > 0) && !is_silenced(alert, at.wall))
    ledger.outbox.push_back(std::move(message));
}

void AlertDuty::follow_failures(Leading& leading, Instant now) {
  auto& ledger = leading.outlet.ledger;
  if (!ledger.refusal.empty() && leading.accepting_since) {
    if (const auto until = *leading.accepting_since + kRefusalShown; now < until) {
      wake_at(until);
    } else {
      ledger.refusal.clear();
      ++ledger.revision;
    }
  }
  leading.failing_since =
      ledger.error.empty() ? std::nullopt : std::optional(leading.failing_since.value_or(now));
  const bool tells =
      !ledger.refusal.empty() || (leading.failing_since && now - *leading.failing_since >= kOwnFailureTold);
  if (!std::exchange(leading.tells_own_failure, tells) && tells && leading.outlet.alerter)
    leading.outlet.alerter->reconsider(now);
}

void AlertDuty::lead(Channel& channel, const Moment& at, Actions& out) {
  const auto& rule = channel.rule;
  const auto* stored = health::stored_ledger(at.view, rule.sender.rule);
  if (!channel.leading) {
    channel.leading = Leading{};
    if (stored != nullptr) channel.leading->outlet.ledger = *stored;
    // The error belongs to a message in the outbox, so it is cleared when the outbox is empty.
    if (auto& ledger = channel.leading->outlet.ledger;
        ledger.outbox.empty() && !std::exchange(ledger.error, {}).empty())
      ++ledger.revision;
  }
  auto& leading = *channel.leading;
  auto& outlet = leading.outlet;
  if (!outlet.alerter && at.problems->complete())
    outlet.alerter.emplace(rule, at.problems->current(), outlet.ledger, at.now, at.wall);
  follow_failures(leading, at.now);
  if (outlet.alerter) {
    const auto silenced = [&](const health::Alert& alert) {
      const bool own = alert.cause == health::CauseKind::webhook_refuses && alert.name == rule.sender.rule;
      return (own && !leading.tells_own_failure) || is_silenced(alert, at.wall);
    };
    const auto describe = [&](const health::Problem& problem) {
      return health::describe(problem, at.view, at.wall);
    };
    if (outlet.alerter->advance(outlet.ledger, {silenced, describe, at.now, at.wall}, at.rng))
      ++outlet.ledger.revision;
    wake_at(outlet.alerter->next_deadline());
  }
  announce_outage(rule, outlet.ledger, at);
  while (outlet.ticket == 0 && outlet.courier.untangle(outlet.ledger)) ++outlet.ledger.revision;
  store(channel, stored, at, out);
  const bool cannot_store =
      at.disk_full || (leading.unstored_since && at.now - *leading.unstored_since >= kUnstoredPosted);
  const auto may_post = [&](const health::Message& message) {
    return cannot_store ||
           (stored != nullptr &&
            std::ranges::find(stored->outbox, message.id, &health::Message::id) != stored->outbox.end());
  };
  deliver(rule, outlet, may_post, at, out);
}

void AlertDuty::store(Channel& channel, const health::Ledger* stored, const Moment& at, Actions& out) {
  auto& leading = *channel.leading;
  const auto& ledger = leading.outlet.ledger;
  const auto revision = stored != nullptr ? stored->revision : 0;
  if (leading.proposed_at && revision == leading.proposed)
    leading.proposed_at = leading.unstored_since = std::nullopt;
  if (revision == ledger.revision) return;
  if (!leading.unstored_since) leading.unstored_since = at.now;
  if (!leading.proposed_at || at.now >= *leading.proposed_at + kLedgerProposedAgain) {
    leading.proposed = ledger.revision;
    leading.proposed_at = at.now;
    if (!at.disk_full)
      out.store.records.push_back({.kind = model::RecordKind::cluster,
                                   .name = std::string(health::kLedgerRecords) + channel.rule.sender.rule,
                                   .doc = {to_compact_json(ledger)},
                                   .create_index = {},
                                   .modify_index = {}});
  }
  wake_at(*leading.proposed_at + kLedgerProposedAgain);
}

void AlertDuty::watch_leader(Channel& channel, const Moment& at, Actions& out) {
  auto& outlet = channel.leaderless;
  if (!outlet.alerter) {
    auto rule = channel.rule;
    rule.hold = std::max(rule.hold, limits::kAlertLeaderlessMin);
    std::map<std::string, health::Problem> problems;
    if (const auto problem = health::no_leader_problem(); leaderless_) problems.emplace(problem.id, problem);
    outlet.alerter.emplace(std::move(rule), problems, outlet.ledger, at.now, at.wall);
  }
  Rng same_everywhere(checksum(outlet.ledger.open.empty() ? seed_ : outlet.ledger.open.front().id));
  outlet.alerter->advance(outlet.ledger,
                          {[&](const health::Alert& alert) { return is_silenced(alert, at.wall); },
                           [](const health::Problem& problem) { return problem.detail; }, at.now, at.wall},
                          same_everywhere);
  wake_at(outlet.alerter->next_deadline());
  deliver(
      channel.rule, outlet, [](const health::Message&) { return true; }, at, out);
  // Otherwise Alertmanager would end all alerts while there is no leader.
  if (const auto* stored =
          outlet.ledger.open.empty() ? nullptr : health::stored_ledger(at.view, channel.rule.sender.rule);
      stored != nullptr && leaderless_)
    repeat(channel.rule, outlet, channel.stale_repeater, *stored, at, out);
}

void AlertDuty::deliver(const alert::Rule& rule, Outlet& outlet, const alert::Courier::MayPost& may_post,
                        const Moment& at, Actions& out) {
  if (outlet.ticket != 0) return;
  if (const auto* message = outlet.courier.take(outlet.ledger, may_post, at.now)) {
    outlet.ticket = ++tickets_;
    outlet.message = message->id;
    return out.posts.push_back({outlet.ticket, rule.sender.rule,
                                post_of(*message, rule.format, rule.sender, at.wall),
                                outlet.courier.reached(message->id)});
  }
  wake_at(outlet.courier.retry_at());
  repeat(rule, outlet, outlet.repeater, outlet.ledger, at, out);
}

void AlertDuty::repeat(const alert::Rule& rule, Outlet& outlet, alert::Repeater& repeater,
                       const health::Ledger& ledger, const Moment& at, Actions& out) {
  if (rule.format != health::AlertFormat::alertmanager || outlet.ticket != 0) return;
  health::Message message{.id = {}, .alerts = {}, .pages = rule.pages};
  if (at.now >= outlet.courier.quiet_until()) message.alerts = repeater.take(ledger, at.now);
  if (message.alerts.empty()) {
    if (const auto next = repeater.repeat_at(ledger)) wake_at(std::max(*next, outlet.courier.quiet_until()));
    return;
  }
  // Alertmanager keeps only the newest annotations.
  for (auto& alert : message.alerts)
    if (const auto* problem =
            outlet.alerter && !alert.until.at.set() ? outlet.alerter->problem(alert.problem) : nullptr) {
      alert.summary = problem->summary;
      alert.text = problem->detail;
      alert.remedy = problem->remedy;
    }
  message.id = make_uuid(at.rng);
  outlet.ticket = ++tickets_;
  outlet.message.clear();
  out.posts.push_back({outlet.ticket, rule.sender.rule, post_of(message, rule.format, rule.sender, at.wall)});
}

}  // namespace core::server
