// SPDX-License-Identifier: MPL-2.0
#include "agent/features/alerts/server/alerts.h"

#include "agent/features/alerts/server/mark_file.h"
#include "core/base/limits/alerts.h"
#include "core/features/alerts/receiver_commands.h"
#include "core/model/stored_record.h"
#include "net/tls/certificates.h"

namespace agent::server {
namespace {

namespace alert = core::server::alert;

core::health::AlertsStatus::Rule receiver_status(const core::health::Receiver& receiver,
                                                 const core::model::StateView& view) {
  core::health::AlertsStatus::Rule out;
  out.name = receiver.name;
  out.format = receiver.format;
  out.target = receiver.target;
  out.heartbeat = receiver.heartbeat;
  const auto failed =
      view.record({core::model::RecordKind::problem, alert::heartbeat_problem(out.name, "").id});
  if (const auto* problem = failed ? core::model::contents_of<core::health::Problem>(*failed) : nullptr)
    out.heartbeat_error = problem->detail;
  const auto* ledger = core::health::stored_ledger(view, out.name);
  if (ledger == nullptr || out.format == core::health::AlertFormat::heartbeat) return out;
  out.queued = ledger->outbox.size();
  out.error = ledger->error.empty() ? ledger->refusal : ledger->error;
  out.open = ledger->open;
  out.dropped = ledger->dropped;
  return out;
}

}  // namespace

Alerts::Alerts(Dependencies deps, const config::Config& config, core::Rng rng, core::Logger logger)
    : deps_(deps),
      rng_(rng),
      log_(std::move(logger)),
      directory_(config.server.data_dir),
      deliveries_(deps_.loop) {
  deps_.driver.on_feature_request<alert::Post>(lifetime_.guard([this](alert::Post& post) {
    const auto to = destination_of(post.rule);
    const auto done = answer_to(post.ticket);
    to.ok() ? deliveries_.post(*to, std::move(post), done) : done({.error = to.error().detail});
  }));
  deps_.driver.on_feature_request<alert::Ping>(lifetime_.guard([this](const alert::Ping& ping) {
    const auto to = destination_of(ping.rule);
    const auto done = answer_to(ping.ticket);
    to.ok() ? deliveries_.ping(*to, done) : done({.error = to.error().detail});
  }));
  deps_.driver.on_feature_request<alert::Mark>(
      lifetime_.guard([this](const alert::Mark& mark) { write_mark(mark.at); }));
  if (const auto mark = read_leader_mark(deps_.env, directory_))
    deps_.driver.tell_feature(alert::Input{alert::Recalled{*mark}});
  reload(config);
}

void Alerts::reload(const config::Config& config) {
  blocks_.clear();
  deliveries_.reload();
  configured_ = {{}, config::common_rule(config)};
  for (const auto& block : config.alerts) {
    const auto request = config::request_of(block);
    const auto receiver = config::check_receiver(block.name, request).value();
    blocks_.emplace(block.name, Block{receiver, static_cast<const core::health::Destination&>(request)});
    configured_.rules.push_back(alert::rule_of(receiver, configured_.common));
  }
  deps_.driver.tell_feature(alert::Input{configured_});
}

core::Result<core::health::Destination> Alerts::destination_of(const std::string& name) const {
  if (const auto block = blocks_.find(name); block != blocks_.end()) return block->second.destination;
  const auto variable = deps_.driver.view()->variable(core::health::destination_variable(name));
  if (!variable) return core::Error{core::Errc::unavailable, "this server has not loaded the receiver"};
  TRY(const auto plain, deps_.secrets.open(*variable));
  return core::from_json<core::health::Destination>(plain);
}

Deliveries::Done Alerts::answer_to(std::uint64_t ticket) {
  return [this, ticket](alert::Posted answer) {
    answer.ticket = ticket;
    deps_.driver.tell_feature(alert::Input{std::move(answer)});
  };
}

void Alerts::write_mark(core::WallTime at) {
  deps_.driver.on_log_thread(
      [&env = deps_.env, directory = directory_, at] { return write_leader_mark(env, directory, at); },
      lifetime_.guard([this](const core::Status& written) {
        if (!std::exchange(mark_fails_, !written.ok()) && !written.ok())
          LOG(log_, warn, "cannot note the time; the next outage may be overstated",
              {"error", written.error()});
      }));
}

core::health::AlertsStatus Alerts::stored_status() const {
  const auto& view = *deps_.driver.view();
  core::health::AlertsStatus out{{}, core::health::stored_silences(view)};
  std::erase_if(out.silences, [&](const auto& one) { return one.until.at <= deps_.loop.wall(); });
  for (const auto& rule : configured_.rules)
    out.rules.push_back(receiver_status(blocks_.at(rule.sender.rule).receiver, view));
  view.each<core::health::Receiver>([&](const core::health::Receiver& receiver) {
    auto& rule = out.rules.emplace_back(receiver_status(receiver, view));
    rule.stored = true;
    if (!has_block(receiver.name)) return;
    rule.open.clear();
    rule.error = "not used: this server has an alert block of the same name";
  });
  return out;
}

void Alerts::status(bool stale, net::uv::Done<core::health::AlertsStatus> done) {
  if (stale) return done(stored_status());
  deps_.queries.confirm(lifetime_.guard([this, done = std::move(done)](const auto& current) mutable {
    current.ok() ? done(stored_status()) : done(current.error());
  }));
}

void Alerts::seal(const std::string& name, const core::health::ReceiverRequest& request,
                  net::uv::Done<core::server::Command> done) {
  const auto receiver = config::check_receiver(name, request);
  if (!receiver.ok()) return done(receiver.error());
  if (core::to_json(request).size() > core::limits::kReceiverBytesMax)
    return done(core::invalid("the settings of a receiver are limited to " +
                              std::to_string(core::limits::kReceiverBytesMax) + " bytes"));
  if (has_block(name))
    return done(
        core::Error{core::Errc::conflict, "this server has an alert block of that name: choose another"});
  // Only the certificates are kept: the file may also have had a key.
  auto destination = static_cast<const core::health::Destination&>(request);
  destination.ca.clear();
  for (const auto& certificate : net::tls::certificates_in(request.ca)) destination.ca += certificate;
  if (destination.ca.empty() != request.ca.empty())
    return done(core::invalid("the CA has no certificate in PEM format"));
  deps_.secrets.when_ready(
      lifetime_.guard([this, receiver = *receiver, plain = core::to_json(destination),
                       replace = request.replace, done = std::move(done)](const core::Status& ready) mutable {
        if (!ready.ok()) return done(ready.error());
        const auto sealed = deps_.secrets.seal(core::health::destination_variable(receiver.name), plain);
        if (!sealed.ok()) return done(sealed.error());
        done(core::server::Command(core::server::StoreReceiver{receiver, *sealed, replace}));
      }));
}

// A follower may not have applied a receiver that was just added. Without a leader, the test shows what this
// server can still send.
void Alerts::test(const std::string& name, net::uv::Done<core::Unit> done) {
  auto send = lifetime_.guard([this, name, done = std::move(done)](const auto&) mutable {
    if (const auto sent = send_test(name, done); !sent.ok()) done(sent);
  });
  if (has_block(name) || !deps_.driver.has_leader()) return send(core::ok_status());
  deps_.queries.confirm(std::move(send));
}

core::Status Alerts::send_test(const std::string& name, net::uv::Done<core::Unit>& done) {
  const auto rules = alert::rules_of(configured_, *deps_.driver.view());
  const auto rule = std::ranges::find(rules, name, [](const alert::Rule& one) { return one.sender.rule; });
  if (rule == rules.end())
    return core::Error{core::Errc::not_found, "this server has no alert block " + core::quoted(name) +
                                                  ", and no stored receiver of that name"};
  TRY(const auto to, destination_of(name));
  const auto finish = [done = net::uv::SharedDone(std::move(done))](const std::string& error) {
    done(error.empty() ? core::ok_status() : core::Error{core::Errc::unavailable, error});
  };
  const auto then_ping = [this, to, finish](const alert::Posted& posted) {
    if (!posted.error.empty() || to.heartbeat.empty()) return finish(posted.error);
    if (!deps_.driver.has_leader()) return finish("the heartbeat is not sent while there is no leader");
    deliveries_.ping(to, [finish](const alert::Posted& pinged) {
      finish(pinged.error.empty() ? "" : "the heartbeat failed: " + pinged.error);
    });
  };
  const auto now = deps_.loop.wall();
  const core::health::Alert example{.id = core::make_uuid(rng_),
                                    .kind = core::health::AlertKind::server,
                                    .name = "test",
                                    .summary = "a test of alert " + core::quoted(name),
                                    .text = "Sent by `nomad alert test`. Nothing is wrong.",
                                    .since = {now},
                                    .until = {now + core::limits::kAlertmanagerMemory}};
  const core::health::Message message{example.id, false, {example}, {}, rule->pages};
  if (rule->format == core::health::AlertFormat::heartbeat)
    then_ping({});
  else
    deliveries_.post(to, {0, name, core::health::post_of(message, rule->format, rule->sender, now)},
                     then_ping);
  return core::ok_status();
}

core::health::Silence Alerts::new_silence(core::health::Silence silence, core::Duration duration) {
  silence.id = core::make_uuid(rng_).substr(0, 8);
  silence.until = {deps_.loop.wall() + duration};
  return silence;
}

}  // namespace agent::server
