// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/courier.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "core/base/containers/deadlines.h"
#include "core/base/digests/digest.h"
#include "core/base/id.h"
#include "core/base/limits.h"

namespace core::server::alert {
namespace {

// Slack takes one message a second. The same pause follows a failure.
constexpr Duration kPostsApart = 1s;
constexpr Duration kLongestRetryAfter = 15min;
// The failures after which a message is given up. The first number applies to a status from 400 to 499, and
// before a message is halved. The second applies to all other failures, and takes about five minutes.
constexpr unsigned kStrikesIfRefused = 2, kStrikesIfFailed = 10;
// Enough halvings to isolate two bad alerts in a full message. The limit keeps a receiver that rejects
// everything from getting each alert separately.
constexpr unsigned kHalvings = 20;
constexpr int kTooManyRequests = 429;

bool blames_content(int status) { return status == 400 || status == 413 || status == 422 || status == 431; }

// Release 0.3 does not name the problem, and a problem that returns is a new alert.
auto subject_of(const health::Alert& alert) {
  return std::tuple<health::AlertKind, std::string_view, std::string_view>(alert.kind, alert.ns, alert.name);
}

// Whether a later message waits for the one at `at`.
bool holds_up_another(const std::vector<health::Message>& outbox,
                      std::vector<health::Message>::const_iterator at) {
  std::set<decltype(subject_of({}))> subjects;
  for (const auto& alert : at->alerts) subjects.insert(subject_of(alert));
  return std::any_of(std::next(at), outbox.end(), [&](const health::Message& later) {
    return std::ranges::any_of(later.alerts,
                               [&](const health::Alert& one) { return subjects.contains(subject_of(one)); });
  });
}

// Replaces a message by one with the alerts before `middle`, and one with the rest. Their ids follow from
// that of the whole, so that the next leader gives them the same.
void split_message(std::vector<health::Message>& outbox, std::size_t position, std::ptrdiff_t middle) {
  const auto at = outbox.begin() + static_cast<std::ptrdiff_t>(position);
  auto first = *at, second = *at;
  first.alerts.erase(first.alerts.begin() + middle, first.alerts.end());
  second.alerts.erase(second.alerts.begin(), second.alerts.begin() + middle);
  Rng rng(checksum(at->id + first.alerts.back().id));
  for (auto* part : {&first, &second}) {
    part->id = make_uuid(rng);
    std::erase_if(part->milder, [&](const health::Alert& before) {
      return std::ranges::find(part->alerts, before.id, &health::Alert::id) == part->alerts.end();
    });
  }
  *at = std::move(second);
  outbox.insert(at, std::move(first));
}

}  // namespace

const health::Message* Courier::take(const health::Ledger& ledger, const MayPost& may_post, Instant now) {
  retry_at_.reset();
  std::set<decltype(subject_of({}))> waiting;
  const health::Message* again = nullptr;
  for (const auto& message : ledger.outbox) {
    const bool follows = std::ranges::any_of(
        message.alerts, [&](const auto& one) { return waiting.contains(subject_of(one)); });
    for (const auto& alert : message.alerts) waiting.insert(subject_of(alert));
    if (follows || !may_post(message)) continue;
    const auto failed = failed_.find(message.id);
    const auto due = failed == failed_.end() ? quiet_until_ : std::max(quiet_until_, failed->second.next);
    if (due > now)
      retry_at_ = earlier(retry_at_, std::optional(due));
    else if (failed == failed_.end())
      return &message;
    else if (again == nullptr || failed->second.next < failed_.at(again->id).next)
      again = &message;
  }
  return again;
}

std::vector<std::string> Courier::reached(const std::string& message) const {
  const auto found = failed_.find(message);
  return found == failed_.end() ? std::vector<std::string>() : found->second.reached;
}

void Courier::hurry() {
  for (auto& [id, attempts] : failed_) attempts.next = {};
}

bool Courier::untangle(health::Ledger& ledger) const {
  if (failed_.empty() || ledger.outbox.size() >= limits::kAlertOutboxMax) return false;
  std::set<decltype(subject_of({}))> stuck;
  for (std::size_t position = 0; position < ledger.outbox.size(); ++position) {
    const auto& message = ledger.outbox[position];
    if (const auto failed = failed_.find(message.id); failed != failed_.end()) {
      if (failed->second.backoff.failures() < kStrikesIfRefused) continue;
      for (const auto& alert : message.alerts) stuck.insert(subject_of(alert));
      continue;
    }
    const auto is_free = [&](const health::Alert& alert) { return !stuck.contains(subject_of(alert)); };
    const auto free = std::ranges::count_if(message.alerts, is_free);
    if (free == 0 || free == std::ssize(message.alerts)) continue;
    auto& alerts = ledger.outbox[position].alerts;
    std::stable_partition(alerts.begin(), alerts.end(), is_free);
    split_message(ledger.outbox, position, free);
    return true;
  }
  return false;
}

// The recipients that have an e-mail already would get its halves too.
bool Courier::can_halve(const health::Message& message) const {
  return message.alerts.size() > 1 && halved_ < kHalvings && reached(message.id).empty();
}

bool Courier::is_refused_for_good(const health::Message& message, const Posted& answer) {
  auto& attempts = failed_[message.id];
  if (blames_content(answer.status)) return true;
  if (!attempts.overtaken || answer.status == kTooManyRequests || (answer.status == 0 && !answer.timed_out)) {
    // The receiver may be down, so this failure is not counted against any message.
    if (attempts.backoff.failures() == 0 || answer.status == 0)
      for (auto& [id, other] : failed_) other.overtaken = false;
    return false;
  }
  const bool refused = answer.status / 100 == 4 && answer.status != 408;
  return ++attempts.strikes >= (refused || can_halve(message) ? kStrikesIfRefused : kStrikesIfFailed);
}

void Courier::give_up(std::size_t position, const std::string& error, health::Ledger& ledger) {
  const auto& message = ledger.outbox[position];
  const bool halves = can_halve(message);
  failed_.erase(message.id);
  if (halves) {
    ++halved_;
    return split_message(ledger.outbox, position, std::ssize(message.alerts) / 2);
  }
  ledger.outbox.erase(ledger.outbox.begin() + static_cast<std::ptrdiff_t>(position));
  ++ledger.dropped;
  ledger.refusal = "a message was dropped: " + error;
}

bool Courier::on_posted(const std::string& message, const Posted& answer, health::AlertFormat format,
                        health::Ledger& ledger, Instant now) {
  const bool paced = !is_accepted(answer) || format == health::AlertFormat::slack;
  quiet_until_ = now + std::clamp(answer.retry_after, paced ? kPostsApart : Duration{}, kLongestRetryAfter);
  const auto error_before = ledger.error;
  const auto found = std::ranges::find(ledger.outbox, message, &health::Message::id);
  bool left = found != ledger.outbox.end();
  if (left && !answer.reached.empty())
    std::ranges::copy(answer.reached, std::back_inserter(failed_[message].reached));
  // A mail server may defer one recipient for good, such as one whose domain it cannot find. That must not
  // keep later messages from the others.
  const auto starves_others = [&] {
    const auto& attempts = failed_[message];
    return answer.status != 0 && !attempts.reached.empty() &&
           attempts.backoff.failures() >= kStrikesIfFailed && holds_up_another(ledger.outbox, found);
  };
  if (is_accepted(answer)) {
    if (left) ledger.outbox.erase(found);
    failed_.erase(message);
    halved_ = 0;
    for (auto& [id, attempts] : failed_)
      if (!std::exchange(attempts.overtaken, true)) attempts.next = {};
  } else if (left && (is_refused_for_good(*found, answer) || starves_others())) {
    give_up(static_cast<std::size_t>(found - ledger.outbox.begin()), answer.error, ledger);
  } else {
    if (std::exchange(left, false)) failed_[message].next = now + failed_[message].backoff.next();
    ledger.error = answer.error;
    return ledger.error != error_before;
  }
  if (failed_.empty()) ledger.error.clear();
  return left || ledger.error != error_before;
}

}  // namespace core::server::alert
