// SPDX-License-Identifier: MPL-2.0
#include "agent/features/alerts/server/alerts.h"

#include "core/model/settings/cluster_level.h"
#include "core/server/commands/record_commands.h"

namespace agent::server {

Alerts::Alerts(Dependencies deps, const config::Config& config, core::Rng rng)
    : deps_(deps), rng_(rng), webhooks_(deps_.loop) {
  deps_.driver.on_feature_request<core::server::alert::Post>(
      lifetime_.guard([this](core::server::alert::Post& asked) { post(std::move(asked)); }));
  reload(config);
}

void Alerts::reload(const config::Config& config) {
  blocks_.clear();
  webhooks_.reload();
  core::server::alert::Configured configured;
  for (const auto& block : config.alerts) {
    blocks_.push_back({block, config::rule_of(block, config)});
    configured.rules.push_back(blocks_.back().rule);
  }
  deps_.driver.tell_feature(core::server::alert::Input{std::move(configured)});
}

const Alerts::Block* Alerts::find(const std::string& name) const {
  const auto found = std::ranges::find_if(blocks_, [&](const Block& one) { return one.config.name == name; });
  return found == blocks_.end() ? nullptr : &*found;
}

void Alerts::post(core::server::alert::Post post) {
  const auto tell = [this, ticket = post.ticket](core::server::alert::Posted answer) {
    answer.ticket = ticket;
    deps_.driver.tell_feature(core::server::alert::Input{std::move(answer)});
  };
  const auto* block = find(post.rule);
  if (block == nullptr) return tell({.error = "the alert block was removed"});
  webhooks_.post(block->config, std::move(post.request), tell);
}

core::Result<core::server::Command> Alerts::for_leader(core::server::Command command) const {
  return core::server::for_cluster_level(std::move(command), *deps_.driver.view(), deps_.loop.wall());
}

core::health::AlertsStatus Alerts::stored_status() const {
  const auto& view = *deps_.driver.view();
  core::health::AlertsStatus out{{}, core::health::stored_silences(view)};
  std::erase_if(out.silences, [&](const auto& one) { return one.until.at <= deps_.loop.wall(); });
  for (const auto& block : blocks_) {
    auto& rule = out.rules.emplace_back();
    rule.name = block.config.name;
    rule.format = block.rule.format;
    if (core::model::cluster_level(view) < core::kLevel3)
      rule.error =
          "alerts are not available until all servers run release " + core::release_of(core::kLevel3);
    const auto* ledger = core::health::stored_ledger(view, rule.name);
    if (ledger == nullptr) continue;
    rule.queued = ledger->outbox.size();
    rule.error = ledger->error.empty() ? ledger->refusal : ledger->error;
    rule.open = ledger->open;
    rule.dropped = ledger->dropped;
  }
  return out;
}

void Alerts::status(bool stale, net::uv::Done<core::health::AlertsStatus> done) {
  if (stale) return done(stored_status());
  deps_.queries.confirm(lifetime_.guard([this, done = std::move(done)](const auto& current) {
    current.ok() ? done(stored_status()) : done(current.error());
  }));
}

void Alerts::test(const std::string& name, net::uv::Done<core::Unit> done) {
  const auto* block = find(name);
  if (block == nullptr)
    return done(core::Error{core::Errc::not_found, "this server has no alert block " + core::quoted(name)});
  const auto now = deps_.loop.wall();
  const core::health::Alert alert{.id = core::make_uuid(rng_),
                                  .kind = core::health::AlertKind::server,
                                  .name = "test",
                                  .summary = "a test of alert " + core::quoted(name),
                                  .text = "Sent by `nomad alert test`. Nothing is wrong.",
                                  .since = {now},
                                  .until = {now + core::limits::kAlertmanagerMemory}};
  const auto& rule = block->rule;
  webhooks_.post(
      block->config,
      core::health::post_of({alert.id, false, {alert}, {}, rule.pages}, rule.format, rule.sender, now),
      [done = std::move(done)](const core::server::alert::Posted& answer) {
        answer.error.empty() ? done(core::ok_status())
                             : done(core::Error{core::Errc::unavailable, answer.error});
      });
}

core::health::Silence Alerts::new_silence(core::health::Silence silence, core::Duration duration) {
  silence.id = core::make_uuid(rng_).substr(0, 8);
  silence.until = {deps_.loop.wall() + duration};
  return silence;
}

}  // namespace agent::server
