// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/alerter.h"

#include <algorithm>
#include <format>
#include <iterator>

#include "core/base/id.h"
#include "core/base/limits.h"
#include "core/base/text/join.h"
#include "core/sched/rules/text.h"

namespace core::server::alert {
namespace {

using health::Alert;
using health::CauseKind;
using health::Severity;

constexpr Duration kAlerterTick = 1s;
// A problem that pauses for less than this has not ended, and its hold time goes on.
constexpr Duration kPauseIgnored = 3s;
// A critical problem that has been a warning for this long is announced again when it becomes critical. The
// delay is for crash loops, which alternate between both.
constexpr Duration kMilderAfter = 5min;

// `times`: when each of several nodes failed, or came back.
bool are_gathered(const std::vector<Instant>& times, Duration hold, Duration gather, Instant now) {
  if (times.empty()) return true;
  const auto [first, last] = std::ranges::minmax(times);
  return now - first >= hold && (now - last >= gather || now - first >= hold + 3 * gather);
}

Duration recovery_of(const Rule& rule) {
  return std::clamp(rule.hold, kPauseIgnored, limits::kAlertRecoveryMax);
}

std::map<std::string, Alert*> by_problem(std::vector<Alert>& open) {
  std::map<std::string, Alert*> out;
  for (auto& alert : open) out.emplace(alert.problem, &alert);
  return out;
}

// Keeps the groups that were announced before, so that two groups which fail in turn are not announced again
// and again.
void add_earlier_groups(Alert& alert, const Alert& before) {
  std::vector<std::string> fresh;
  std::ranges::set_difference(alert.groups, before.groups, std::back_inserter(fresh));
  if (!fresh.empty()) alert.summary += std::format("; now down: {}", join(fresh, ", "));
  alert.groups.clear();
  std::ranges::merge(before.groups, fresh, std::back_inserter(alert.groups));
}

// Release 0.3 stores no id of the problem. Such an alert gets the id of a current problem of the same object.
void take_over(std::vector<Alert>& open, const std::map<std::string, health::Problem>& problems) {
  if (std::ranges::none_of(open, [](const Alert& alert) { return alert.problem.empty(); })) return;
  std::multimap<std::tuple<health::AlertKind, std::string, std::string>, const health::Problem*> unclaimed;
  const auto claimed = by_problem(open);
  for (const auto& [id, problem] : problems)
    if (!claimed.contains(id))
      unclaimed.emplace(std::tuple(alert_of(problem).kind, problem.ns, problem.name), &problem);
  for (auto& alert : open) {
    if (!alert.problem.empty()) continue;
    const auto found = unclaimed.find({alert.kind, alert.ns, alert.name});
    alert.problem = found == unclaimed.end() ? alert.id : found->second->id;
    if (found == unclaimed.end()) continue;
    alert.severity = found->second->severity;
    unclaimed.erase(found);
  }
}

}  // namespace

void Alerter::Spell::set(bool on, Instant now) {
  if (!on) {
    if (!ended) ended = now;
    return;
  }
  if (!first || (ended && now - *ended > kPauseIgnored)) first = now;
  ended.reset();
}

Alerter::Alerter(Rule rule, const std::map<std::string, health::Problem>& problems, health::Ledger& ledger,
                 Instant now, WallTime wall)
    : rule_(std::move(rule)) {
  take_over(ledger.open, problems);
  for (const auto& [id, problem] : problems) {
    note(id, &problem, now);
    const auto found = watched_.find(id);
    if (found == watched_.end() || !problem.since.at.set()) continue;
    const auto lasted = std::min(wall - problem.since.at, rule_.hold - kPauseIgnored);
    found->second.present.first = now - std::max(lasted, Duration::zero());
  }
  for (const auto& alert : ledger.open) {
    if (watched_.contains(alert.problem)) continue;
    auto& gone = watched_[alert.problem];
    gone.problem.cause = alert.cause;
    gone.present.ended = gone.critical.ended = now;
    unsettle(alert.problem, now);
  }
}

bool Alerter::wants(const health::Problem& problem) const {
  const auto kind = alert_of(problem).kind;
  if (!rule_.kinds.empty() && std::ranges::find(rule_.kinds, kind) == rule_.kinds.end()) return false;
  return kind != health::AlertKind::job || rule_.namespaces.empty() ||
         std::ranges::any_of(rule_.namespaces,
                             [&](const auto& pattern) { return sched::glob_match(pattern, problem.ns); });
}

void Alerter::unsettle(const std::string& id, Instant now) {
  unsettled_.insert(id);
  silenced_.erase(id);
  if (!look_at_) look_at_ = now + kAlerterTick;
}

void Alerter::note(const std::string& id, const health::Problem* problem, Instant now) {
  if (problem != nullptr ? !wants(*problem) : !watched_.contains(id)) return;
  auto& watched = watched_[id];
  if (problem != nullptr) watched.problem = *problem;
  watched.present.set(problem != nullptr, now);
  watched.critical.set(problem != nullptr && problem->severity == Severity::critical, now);
  const auto& groups = watched.problem.groups;
  for (const auto& group : groups) watched.down.try_emplace(group);
  for (auto& [group, spell] : watched.down)
    spell.set(problem != nullptr && std::ranges::binary_search(groups, group), now);
  unsettle(id, now);
}

void Alerter::reconsider(Instant now) {
  for (const auto& id : std::exchange(silenced_, {})) unsettle(id, now);
}

const health::Problem* Alerter::problem(const std::string& id) const {
  const auto found = watched_.find(id);
  return found != watched_.end() && found->second.present.on() ? &found->second.problem : nullptr;
}

Alerter::GroupNews Alerter::compare_groups(Watched& watched, const Alert& alert, Instant now, Due& due) {
  GroupNews out;
  for (const auto& group : alert.groups) {
    const auto& spell = watched.down.try_emplace(group, Spell{.ended = now}).first->second;
    if (spell.on()) continue;
    out.recovering = true;
    if (now - *spell.ended >= kMilderAfter) due.recovered.emplace_back(alert.problem, group);
  }
  for (const auto& [group, spell] : watched.down)
    if (spell.on() && !std::ranges::binary_search(alert.groups, group))
      out.down_since = std::min(out.down_since.value_or(now), *spell.first);
  return out;
}

// Also settles the problems for which nothing is left to do.
Alerter::Due Alerter::find_due(const Open& open, const Moment& at) {
  Due due;
  const auto settled = [&](const std::string& id) {
    auto& watched = watched_.at(id);
    const auto found = open.find(id);
    const auto* alert = found == open.end() ? nullptr : found->second;
    if (alert != nullptr) watched.owed = false;
    if (!watched.present.on() && !watched.owed) {
      const auto absent = at.now - *watched.present.ended;
      if (alert != nullptr && absent >= recovery_of(rule_)) due.ended.push_back(id);
      return alert == nullptr && absent > kPauseIgnored && watched_.erase(id) > 0;
    }
    auto since = watched.present.first;  // of what was not announced
    if (alert != nullptr) {
      const auto groups = compare_groups(watched, *alert, at.now, due);
      const bool milder = alert->severity > watched.problem.severity;
      if (milder && at.now - *watched.critical.ended >= kMilderAfter) due.milder.push_back(id);
      since = groups.down_since;
      if (alert->severity < watched.problem.severity)
        since = std::min(since.value_or(at.now), *watched.critical.first);
      if (!since) return !milder && !groups.recovering;
    }
    if (at.silenced(alert_of(watched.problem))) {
      watched.owed = false;
      return watched.present.on() && silenced_.insert(id).second;
    }
    if (watched.owed || at.now - *since >= rule_.hold) due.begun.push_back(id);
    return false;
  };
  std::erase_if(unsettled_, settled);
  return due;
}

// Nodes are announced together, and with the jobs that have lost them.
Alerter::Due Alerter::gathered(Due due, const Open& open, Instant now) const {
  std::vector<Instant> failed, back;
  std::vector<std::string> failing, returned;
  for (const auto& id : unsettled_) {
    const auto& watched = watched_.at(id);
    const auto cause = watched.problem.cause;
    if (cause != CauseKind::node_down && cause != CauseKind::node_lost) continue;
    if (watched.present.on() == open.contains(id)) continue;
    if (watched.present.on()) failing.push_back(id);
    if (cause == CauseKind::node_lost) continue;
    if (watched.present.on()) {
      failed.push_back(*watched.present.first);
    } else {
      back.push_back(*watched.present.ended);
      returned.push_back(id);
    }
  }
  const auto together = [](std::vector<std::string>& ids, const std::vector<std::string>& group,
                           bool is_due) {
    std::erase_if(ids, [&](const auto& id) { return std::ranges::binary_search(group, id); });
    if (is_due) ids.insert(ids.end(), group.begin(), group.end());
  };
  if (!failed.empty()) together(due.begun, failing, are_gathered(failed, rule_.hold, rule_.gather, now));
  together(due.ended, returned, are_gathered(back, recovery_of(rule_), rule_.gather, now));
  std::stable_partition(due.begun.begin(), due.begun.end(), [&](const auto& id) {
    return watched_.at(id).problem.kind != health::ObjectKind::job;
  });
  return due;
}

void Alerter::announce(const std::vector<std::string>& ids, health::Ledger& ledger, const Moment& at,
                       Rng& rng) {
  std::vector<Alert> alerts, fresh;
  const auto open = by_problem(ledger.open);
  for (const auto& id : ids) {
    auto& watched = watched_.at(id);
    watched.owed = true;
    alerts.push_back(alert_of(watched.problem));
    if (!alerts.back().since.at.set()) alerts.back().since = {at.wall + (*watched.present.first - at.now)};
    if (const auto before = open.find(id); before != open.end())
      add_earlier_groups(alerts.back(), *before->second);
  }
  std::size_t described = 0;  // each may read all jobs, so the rest of a large outage gets its stored causes
  for (std::span rest(alerts); !rest.empty() && ledger.outbox.size() < limits::kAlertOutboxMax;) {
    health::Message message{.id = make_uuid(rng), .alerts = {}, .pages = rule_.pages};
    for (auto& alert : rest.first(alerts_that_fit(rest, rule_.format))) {
      auto& watched = watched_.at(alert.problem);
      watched.owed = false;
      if (const auto before = open.find(alert.problem); before != open.end()) {
        alert.id = before->second->id;
        message.milder.push_back(std::exchange(*before->second, alert));
      } else {
        alert.id = make_uuid(rng);
        fresh.push_back(alert);
      }
      if (message.alerts.size() < limits::kAlertTextsPerMessageMax) {
        const bool in_full = described++ < limits::kAlertTextsPerMessageMax;
        alert.text = in_full ? at.describe(watched.problem) : watched.problem.detail;
        alert.remedy = watched.problem.remedy;
      }
      message.alerts.push_back(alert);
    }
    rest = rest.subspan(message.alerts.size());
    ledger.outbox.push_back(std::move(message));
  }
  ledger.open.insert(ledger.open.end(), fresh.begin(), fresh.end());
}

void Alerter::resolve(const std::vector<std::string>& ids, health::Ledger& ledger, WallTime wall, Rng& rng) {
  std::vector<Alert> alerts;
  const auto open = by_problem(ledger.open);
  for (const auto& id : ids) {
    alerts.push_back(*open.at(id));
    alerts.back().until = {wall};
  }
  std::span rest(alerts);
  std::set<std::string> told;
  while (!rest.empty() && ledger.outbox.size() < limits::kAlertOutboxMax) {
    const auto some = rest.first(alerts_that_fit(rest, rule_.format));
    ledger.outbox.push_back({make_uuid(rng), true, {some.begin(), some.end()}, {}, rule_.pages});
    for (const auto& alert : some) told.insert(alert.problem);
    rest = rest.subspan(some.size());
  }
  std::erase_if(ledger.open, [&](const Alert& alert) { return told.contains(alert.problem); });
}

bool Alerter::advance(health::Ledger& ledger, const Moment& at, Rng& rng) {
  if (!look_at_ || at.now < *look_at_) return false;
  const auto open = by_problem(ledger.open);
  const auto due = gathered(find_due(open, at), open, at.now);
  const auto queued = ledger.outbox.size();
  for (const auto& id : due.milder) open.at(id)->severity = watched_.at(id).problem.severity;
  for (const auto& [id, group] : due.recovered) std::erase(open.at(id)->groups, group);
  if (!due.ended.empty()) resolve(due.ended, ledger, at.wall, rng);
  if (!due.begun.empty()) announce(due.begun, ledger, at, rng);
  look_at_ = unsettled_.empty() ? std::nullopt : std::optional(at.now + kAlerterTick);
  return ledger.outbox.size() > queued || !due.milder.empty() || !due.recovered.empty();
}

}  // namespace core::server::alert
