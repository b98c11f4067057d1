// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/features/alerts/alerts.h"

#include <algorithm>

#include "core/model/stored_record.h"

namespace sim {
namespace {

using namespace std::chrono_literals;
using core::health::Alert;

constexpr const char* kAlertRule = "hook";
constexpr core::Duration kDeliveredWithin = 50s;

bool is_refused_object(const std::string& name) { return core::checksum(name) % 5 == 0; }
bool is_failing_object(const std::string& name) { return core::checksum(name) % 5 == 1; }
bool is_unwelcome(const std::string& name) { return is_refused_object(name) || is_failing_object(name); }
bool tells_of_no_leader(const Alert& alert) { return alert.cause == core::health::CauseKind::no_leader; }

}  // namespace

AlertReceiver::AlertReceiver(World& world, Ledger& ledger, Cluster& cluster, core::Rng rng)
    : world_(world), ledger_(ledger), cluster_(cluster), rng_(rng), used_(rng_.chance(400)) {
  if (!used_) return;
  const core::server::alert::Rule rule{
      .sender = {"global", kAlertRule}, .hold = rng_.chance(500) ? 0s : 2s, .gather = 1s};
  for (const auto& node : cluster_.nodes()) {
    node->start_inputs.push_back({core::server::alert::Input{core::server::alert::Configured{{rule}}}});
    node->on_request<core::server::alert::Post>(
        [this](Node& asking, const auto& post) { on_post(asking, post); });
  }
  world_.after(1s, [this] { observe(); });
}

void AlertReceiver::on_post(Node& node, const core::server::alert::Post& post) {
  const auto body = core::from_json<WebhookBody>(post.request.body).value();
  const bool own = tells_of_no_leader(body.alerts.front());
  const auto* stored = core::health::stored_ledger(*node.server().view(), kAlertRule);
  const bool durable = stored != nullptr && std::ranges::any_of(stored->outbox, [&](const auto& message) {
                         return message.id == body.id;
                       });
  if (!durable && !own)
    return world_.fail("I26: " + node.name() + " posts a message that the next leader would not know");
  if (durable && bodies_.try_emplace(body.id, post.request.body).first->second != post.request.body)
    return world_.fail("I26: two messages have the id " + body.id);
  world_.after(rng_.jitter(300ms), [this, &node, life = node.life(), post, durable] {
    auto answer = receive(post.request.body, durable);
    answer.ticket = post.ticket;
    world_.after(answer.timed_out ? 3s : rng_.jitter(300ms), [&node, life, answer] {
      if (!node.alive() || node.life() != life) return;
      node.when_awake([&node, life, answer] {
        if (node.alive() && node.life() == life)
          node.inform(core::server::FeatureInput{core::server::alert::Input{answer}});
      });
    });
  });
}

core::server::alert::Posted AlertReceiver::receive(const std::string& text, bool durable) {
  const auto body = core::from_json<WebhookBody>(text).value();
  const bool unkind = !calm_since_;
  if (unkind && rng_.chance(100)) down_until_ = world_.now() + rng_.jitter(6s);
  if (unkind && world_.now() < down_until_) return {.status = rng_.chance(500) ? 503 : 0, .error = "down"};
  if (unkind && rng_.chance(100)) return {.status = 429, .error = "too many", .retry_after = 2s};
  if (std::ranges::any_of(body.alerts, [](const Alert& alert) { return is_refused_object(alert.name); }))
    return {.status = 400, .error = "refused"};
  if (body.alerts.size() == 1 && is_failing_object(body.alerts.front().name))
    return {.status = 500, .error = "failed"};
  for (const auto& alert : body.alerts) {
    auto& known =
        received_.try_emplace(alert.id, Received{alert, world_.now(), false, durable}).first->second;
    known.alert.severity = std::max(known.alert.severity, alert.severity);
    known.resolved = known.resolved || body.status == "resolved";
    world_.say("the receiver has " + body.status + ": " + alert.summary);
  }
  if (unkind && rng_.chance(100)) return {.timed_out = true, .error = "no answer"};
  return {.status = 200};
}

void AlertReceiver::observe() {
  world_.after(250ms, [this] { observe(); });
  const auto* leader = cluster_.leader();
  if (leader == nullptr) return;
  const auto& view = *leader->server().view();
  const auto now = world_.now();
  if (const auto* stored = core::health::stored_ledger(view, kAlertRule))
    for (const auto& message : stored->outbox)
      for (const auto& alert : message.alerts)
        promised_.try_emplace({alert.id, message.resolved}, Received{alert, now, message.resolved});
  if (!listed_since_) listed_since_ = now;
  const auto before = std::exchange(problems_, {});
  view.each_record(core::model::RecordKind::problem, [&](const core::model::RecordPtr& record) {
    const auto& problem = *core::model::contents_of<core::health::Problem>(*record);
    const auto old = before.find(problem.id);
    const bool same = old != before.end() && old->second.problem.severity == problem.severity &&
                      old->second.problem.since == problem.since;
    problems_.emplace(problem.id, Observed{problem, same ? old->second.since : now});
    last_seen_[problem.id] = now;
  });
}

bool AlertReceiver::is_overdue(core::Instant since) const {
  return world_.now() - std::max(since, calm_since_.value_or(world_.now())) >= kDeliveredWithin;
}

std::string AlertReceiver::check() const {
  // A restore takes back what was stored, and a leader that ends soon afterwards cannot store it again.
  const auto restored = ledger_.restored_at();
  const auto survives = [&](core::Instant at) { return !restored || at > *restored + 5s; };
  for (const auto& [key, promise] : promised_) {
    if (is_unwelcome(promise.alert.name) || !is_overdue(promise.at) || !survives(promise.at)) continue;
    const auto found = received_.find(promise.alert.id);
    if (found == received_.end() || (promise.resolved && !found->second.resolved))
      return "I26: a stored message never arrived: " + promise.alert.summary;
  }
  if (!listed_since_ || !is_overdue(*listed_since_)) return "";
  std::map<std::string, core::health::Severity> firing;
  for (const auto& [id, one] : received_) {
    if (one.resolved || is_unwelcome(one.alert.name)) continue;
    firing[one.alert.problem] = std::max(firing[one.alert.problem], one.alert.severity);
    const auto seen = last_seen_.find(one.alert.problem);
    if (one.durable && survives(one.at) && is_overdue(one.at) &&
        (seen == last_seen_.end() || is_overdue(seen->second)))
      return "I26: the end of a problem was never announced: " + one.alert.summary;
  }
  for (const auto& [id, one] : problems_) {
    // The receiver is told of its own refusals only if they last.
    if (restored || is_unwelcome(one.problem.name) || !is_overdue(one.since) ||
        one.problem.kind == core::health::ObjectKind::webhook)
      continue;
    if (const auto found = firing.find(id); found == firing.end() || found->second < one.problem.severity)
      return "I26: a problem was never announced: " + one.problem.summary;
  }
  return "";
}

}  // namespace sim
