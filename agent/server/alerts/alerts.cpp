// SPDX-License-Identifier: MPL-2.0
#include "agent/server/alerts/alerts.h"

#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "core/health/problems.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/stored_record.h"
#include "core/server/commands/members.h"

namespace agent::server {
namespace {

using namespace std::chrono_literals;
using core::health::Alert;
using core::health::Alerter;
using core::health::AlertKind;
using core::health::Ledger;

constexpr core::Duration kAlertTick = 1s;

std::pair<Ledger, core::Index> ledger_in(const core::model::StateView& view, const std::string& name) {
  const auto record =
      view.record({core::model::RecordKind::cluster, std::string(core::health::kLedgerRecords) + name});
  const auto* ledger = record ? core::model::contents_of<Ledger>(*record) : nullptr;
  return {ledger != nullptr ? *ledger : Ledger{}, record ? record->modify_index : core::Index{}};
}

}  // namespace

struct Alerts::Channel {
  Channel(net::uv::Loop& loop, const config::Alert& block, const config::Config& config)
      : block(block),
        rule(config::rule_of(block, config.server.min_heartbeat_ttl)),
        webhook(loop, block, config.region),
        leaderless({.kinds = rule.kinds, .hold = std::max(rule.hold, core::limits::kAlertLeaderlessMin)}) {}
  config::Alert block;
  Alerter::Rule rule;
  Webhook webhook;
  std::optional<Alerter> alerter;  // while this server leads
  Alerter leaderless;
  Ledger own;         // of `leaderless`
  bool busy = false;  // posting or storing
  core::Backoff retry{1s, 5min};
  core::Instant post_at;
  net::uv::Lifetime lifetime;
};

Alerts::Alerts(Dependencies deps, const config::Config& config, core::Rng rng, core::Logger logger)
    : deps_(std::move(deps)), rng_(rng), log_(std::move(logger)), timer_(deps_.loop, [this] { tick(); }) {
  reload(config);
}

Alerts::~Alerts() = default;

void Alerts::reload(const config::Config& config) {
  auto before = std::exchange(channels_, {});
  for (const auto& block : config.alerts) {
    const auto same =
        std::ranges::find_if(before, [&](const auto& one) { return one && one->block == block; });
    channels_.push_back(same != before.end() ? std::move(*same)
                                             : std::make_unique<Channel>(deps_.loop, block, config));
  }
  if (!channels_.empty()) timer_.arm(deps_.loop.now() + kAlertTick);
}

void Alerts::tick() {
  if (channels_.empty()) return;
  timer_.arm(deps_.loop.now() + kAlertTick);
  for (const auto& channel : channels_) watch_leader(*channel);
  const auto view = deps_.driver.view();
  if (!deps_.driver.leads() || core::model::cluster_level(*view) < core::kLevel3) {
    for (const auto& channel : channels_) channel->alerter.reset();
    return;
  }
  auto problems = deps_.other_problems();
  for (auto& problem : core::health::problems_in(*view)) problems.push_back(std::move(problem));
  const auto silences = core::health::silences_in(*view);
  const auto wall = deps_.loop.wall();
  const Alerter::Facts facts{problems, silences,
                             [&](const Alert& alert) { return core::health::describe(alert, *view, wall); },
                             deps_.loop.now(), wall};
  for (const auto& channel : channels_) lead(*channel, facts);
  remove_obsolete(silences);
}

void Alerts::lead(Channel& channel, const Alerter::Facts& facts) {
  if (!channel.alerter) channel.alerter.emplace(channel.rule);
  const auto [ledger, index] = ledger_in(*deps_.driver.view(), channel.block.name);
  const auto next = channel.alerter->step(ledger, facts, rng_);
  if (channel.busy) return;
  if (next) return store(channel, *next, index);
  post(channel, ledger,
       [this, &channel, index = index](const Ledger& after) { store(channel, after, index); });
}

// All servers that have the same log give the message the same id.
void Alerts::watch_leader(Channel& channel) {
  const auto status = deps_.driver.status();
  had_leader_ = had_leader_ || status.leader.has_value();
  std::vector<Alert> problems;
  if (had_leader_ && !status.leader)
    problems.push_back(
        {.kind = AlertKind::server,
         .name = "leader",
         .summary = "the servers have no leader",
         .text = "Tasks run on, but nothing is scheduled until a majority of the servers is in contact."});
  const auto silences = problems.empty() ? std::vector<core::health::Silence>()
                                         : core::health::silences_in(*deps_.driver.view());
  const auto seed = channel.own.open.empty() ? deps_.driver.cluster_id() + to_string(status.last.index)
                                             : channel.own.open.front().id;
  core::Rng same_everywhere(core::checksum(seed));
  auto next = channel.leaderless.step(channel.own,
                                      {problems, silences, [](const Alert& alert) { return alert.text; },
                                       deps_.loop.now(), deps_.loop.wall()},
                                      same_everywhere);
  if (channel.busy) return;
  if (next) channel.own = std::move(*next);
  post(channel, channel.own, [&channel](Ledger after) { channel.own = std::move(after); });
}

void Alerts::post(Channel& channel, const Ledger& ledger, std::function<void(Ledger)> keep) {
  if (ledger.outbox.empty() || deps_.loop.now() < channel.post_at) return;
  channel.busy = true;
  channel.webhook.post(ledger.outbox.front(), [this, &channel, after = ledger,
                                               keep = std::move(keep)](const core::Status& posted) mutable {
    channel.busy = false;
    if (posted.ok()) {
      channel.retry.reset();
      after.outbox.erase(after.outbox.begin());
      after.error.clear();
      return keep(std::move(after));
    }
    channel.post_at = deps_.loop.now() + channel.retry.next();
    LOG(log_, warn, "cannot post an alert; retrying", {"alert", channel.block.name},
        {"error", posted.error()});
    if (std::exchange(after.error, posted.error().detail) != posted.error().detail) keep(std::move(after));
  });
}

core::Result<core::server::Command> Alerts::for_leader(core::server::Command command) const {
  return core::server::for_cluster_level(std::move(command), *deps_.driver.view(), deps_.loop.wall());
}

void Alerts::submit(core::server::Command command, ServerDriver::AnswerDone done) {
  auto known = for_leader(std::move(command));
  known.ok() ? deps_.forwarder.submit(std::move(*known), std::move(done)) : done(known.error());
}

// If this fails, the next tick decides again from what is stored.
void Alerts::store(Channel& channel, const Ledger& ledger, core::Index only_if) {
  core::server::StoreLedger command{channel.block.name, ledger, only_if};
  channel.busy = true;
  submit(std::move(command), channel.lifetime.guard([this, &channel](const auto& stored) {
    channel.busy = false;
    if (stored.ok()) return timer_.arm(deps_.loop.now());
    // With a full disk the same message would otherwise be posted every second.
    channel.post_at = deps_.loop.now() + 30s;
  }));
}

void Alerts::remove_obsolete(const std::vector<core::health::Silence>& silences) {
  const auto over =
      std::ranges::find_if(silences, [&](const auto& one) { return one.until.at <= deps_.loop.wall(); });
  if (over == silences.end() || std::exchange(removing_, true)) return;
  submit(core::server::RemoveSilence{over->id}, lifetime_.guard([this](const auto&) { removing_ = false; }));
}

void Alerts::status(net::uv::Done<core::health::AlertsStatus> done) {
  deps_.queries.confirm(lifetime_.guard([this, done = std::move(done)](const auto& current) {
    if (!current.ok()) return done(current.error());
    const auto& view = *deps_.driver.view();
    core::health::AlertsStatus out{{}, core::health::silences_in(view)};
    std::erase_if(out.silences, [&](const auto& one) { return one.until.at <= deps_.loop.wall(); });
    for (const auto& channel : channels_) {
      auto ledger = ledger_in(view, channel->block.name).first;
      if (core::model::cluster_level(view) < core::kLevel3)
        ledger.error =
            "alerts are not available until all servers run release " + core::release_of(core::kLevel3);
      out.rules.push_back({channel->block.name, config::format_of(channel->block), ledger.outbox.size(),
                           ledger.error, std::move(ledger.open)});
    }
    done(std::move(out));
  }));
}

void Alerts::test(const std::string& name, net::uv::Done<core::Unit> done) {
  const auto channel =
      std::ranges::find_if(channels_, [&](const auto& one) { return one->block.name == name; });
  if (channel == channels_.end())
    return done(core::Error{core::Errc::not_found, "this server has no alert block " + core::quoted(name)});
  const Alert alert{.id = core::make_uuid(rng_),
                    .kind = AlertKind::server,
                    .name = "test",
                    .summary = "a test of alert " + core::quoted(name),
                    .text = "Sent by `nomad alert test`. Nothing is wrong.",
                    .since = {deps_.loop.wall()},
                    .until = {deps_.loop.wall() + 5min}};
  (*channel)->webhook.post({alert.id, false, {alert}}, std::move(done));
}

core::health::Silence Alerts::new_silence(core::health::Silence silence, core::Duration duration) {
  silence.id = core::make_uuid(rng_).substr(0, 8);
  silence.until = {deps_.loop.wall() + duration};
  return silence;
}

}  // namespace agent::server
