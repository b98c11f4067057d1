// SPDX-License-Identifier: MPL-2.0
#include "core/health/alerts.h"

#include <algorithm>
#include <set>

#include "core/base/id.h"
#include "core/base/limits.h"
#include "core/sched/rules/text.h"

namespace core::health {
namespace {

// A problem that pauses for less than this has not ended, and its hold time goes on.
constexpr Duration kPauseIgnored = 3s;

auto alert_key(const Alert& alert) { return std::tuple(alert.kind, alert.ns, alert.name); }

// `times`: when each of several nodes failed, or came back.
bool are_gathered(const std::vector<Instant>& times, Duration hold, Duration gather, Instant now) {
  if (times.empty()) return false;
  const auto [first, last] = std::ranges::minmax(times);
  return now - first >= hold && (now - last >= gather || now - first >= hold + 3 * gather);
}

}  // namespace

bool Silence::covers(const Alert& problem, WallTime now) const {
  return now < until.at && sched::glob_match(name, problem.name) && (ns.empty() || ns == problem.ns) &&
         (kind.empty() || kind == to_word(problem.kind));
}

bool Alerter::wants(const Alert& problem) const {
  if (!rule_.kinds.empty() && std::ranges::find(rule_.kinds, problem.kind) == rule_.kinds.end()) return false;
  return problem.kind != AlertKind::job || rule_.namespaces.empty() ||
         std::ranges::any_of(rule_.namespaces,
                             [&](const auto& pattern) { return sched::glob_match(pattern, problem.ns); });
}

std::optional<Ledger> Alerter::step(const Ledger& stored, const Facts& facts, Rng& rng) {
  const auto now = facts.now;
  std::set<Key> open;
  for (const auto& alert : stored.open) open.insert(alert_key(alert));
  std::vector<const Alert*> pending;
  for (const auto& problem : facts.problems) {
    if (!wants(problem)) continue;
    const auto key = alert_key(problem);
    seen_.try_emplace(key, Seen{now, now}).first->second.last = now;
    const auto covers = [&](const Silence& silence) { return silence.covers(problem, facts.wall); };
    if (!open.contains(key) && std::ranges::none_of(facts.silences, covers)) pending.push_back(&problem);
  }
  std::erase_if(gone_, [&](const auto& one) { return !open.contains(one.first); });
  for (const auto& key : open) {
    const auto seen = seen_.find(key);
    if (seen != seen_.end() && seen->second.last == now)
      gone_.erase(key);
    else
      gone_.try_emplace(key, now);
  }
  std::erase_if(seen_, [&](const auto& one) { return now - one.second.last > kPauseIgnored; });
  if (stored.outbox.size() >= limits::kAlertOutboxMax || (pending.empty() && gone_.empty()))
    return std::nullopt;

  auto next = stored;
  if (auto ended = take_ended(next.open, now); !ended.empty()) {
    for (auto& alert : ended) alert.until = {facts.wall};
    next.outbox.push_back({make_uuid(rng), true, std::move(ended)});
  }
  if (auto fresh = begun(pending, now); !fresh.empty()) {
    for (auto& alert : fresh) {
      alert.id = make_uuid(rng);
      if (!alert.since.at.set()) alert.since = {facts.wall + (seen_.at(alert_key(alert)).first - now)};
      next.open.push_back(alert);
      next.open.back().text.clear();
      if (&alert - fresh.data() < static_cast<std::ptrdiff_t>(limits::kAlertTextsPerMessageMax))
        alert.text = facts.describe(alert);
    }
    next.outbox.push_back({make_uuid(rng), false, std::move(fresh)});
  }
  return next.outbox.size() > stored.outbox.size() ? std::optional(std::move(next)) : std::nullopt;
}

std::vector<Alert> Alerter::begun(const std::vector<const Alert*>& pending, Instant now) const {
  const auto first_seen = [&](const Alert* problem) { return seen_.at(alert_key(*problem)).first; };
  std::vector<Instant> nodes;
  for (const auto* problem : pending)
    if (problem->kind == AlertKind::node) nodes.push_back(first_seen(problem));
  const bool nodes_due = are_gathered(nodes, rule_.hold, rule_.gather, now);
  std::vector<Alert> out;
  for (const auto* problem : pending) {
    const bool with_nodes = problem->kind == AlertKind::node || (problem->follows_node && !nodes.empty());
    if (with_nodes ? nodes_due : now - first_seen(problem) >= rule_.hold) out.push_back(*problem);
  }
  std::stable_partition(out.begin(), out.end(),
                        [](const Alert& alert) { return alert.kind != AlertKind::job; });
  if (out.size() > limits::kAlertsPerMessageMax) out.resize(limits::kAlertsPerMessageMax);
  return out;
}

std::vector<Alert> Alerter::take_ended(std::vector<Alert>& open, Instant now) {
  const auto recovery = std::clamp(rule_.hold, kPauseIgnored, limits::kAlertRecoveryMax);
  std::vector<Instant> nodes;
  for (const auto& [key, since] : gone_)
    if (std::get<AlertKind>(key) == AlertKind::node) nodes.push_back(since);
  const bool nodes_due = are_gathered(nodes, recovery, rule_.gather, now);
  std::vector<Alert> out;
  std::erase_if(open, [&](const Alert& alert) {
    const auto gone = gone_.find(alert_key(alert));
    if (gone == gone_.end() || out.size() == limits::kAlertsPerMessageMax) return false;
    if (alert.kind == AlertKind::node ? !nodes_due : now - gone->second < recovery) return false;
    out.push_back(alert);
    return true;
  });
  return out;
}

}  // namespace core::health
