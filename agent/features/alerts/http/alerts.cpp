// SPDX-License-Identifier: MPL-2.0
// /v1/alerts: announced alerts, receivers, test messages and silences.
#include "agent/features/alerts/server/alerts.h"
#include "agent/http/feature_table.h"
#include "agent/http/request_body.h"
#include "core/base/limits.h"
#include "core/features/alerts/commands.h"
#include "core/features/alerts/receiver_commands.h"

namespace agent::http {
namespace {

struct SilenceBody {
  std::string name = "*", ns, kind, duration = "1h", comment;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &SilenceBody::name);
    visit("Namespace", &SilenceBody::ns);
    visit("Kind", &SilenceBody::kind);
    visit("For", &SilenceBody::duration);
    visit("Comment", &SilenceBody::comment);
  }
};

server::Alerts& alerts_of(const Call& call) { return call.api().server_roles->get<server::Alerts>(); }

auto answer_empty(const Call& call) {
  return [call](const auto& done) { done.ok() ? call.ok("{}") : call.fail(done.error()); };
}

// Filters the status by the caller's rights. A silence without a namespace applies to the whole cluster, and
// all operators see it.
core::health::AlertsStatus readable_by(const Asker& asker, core::health::AlertsStatus status) {
  const auto hides = [&](const std::string& ns) {
    return !ns.empty() && !may(asker, Right::read_job, ns) && !may(asker, Right::list_jobs, ns);
  };
  for (auto& rule : status.rules)
    std::erase_if(rule.open, [&](const core::health::Alert& alert) {
      return alert.kind == core::health::AlertKind::node ? !may(asker, Right::node_read, "")
                                                         : hides(alert.ns);
    });
  std::erase_if(status.silences, [&](const auto& silence) { return hides(silence.ns); });
  return status;
}

void list_alerts(const Call& call) {
  const bool stale = call.request().query.get("stale").value_or("false") != "false";
  alerts_of(call).status(stale, [call](const auto& status) {
    status.ok() ? call.ok(core::to_json(readable_by(call.asker(), *status))) : call.fail(status.error());
  });
}

void test_alert(const Call& call) { alerts_of(call).test(call.id(), answer_empty(call)); }

// A receiver makes the servers send requests to any address, for good. Without ACLs nothing shows who asks,
// so the request must at least come from the server's own machine.
core::Status add_receiver(const Call& call) {
  const auto& request = call.request();
  if (!call.asker().manages() &&
      (request.passed != net::http::Passed::no || !net::http::is_loopback_host(request.peer.ip)))
    return core::Error{
        core::Errc::denied,
        "without ACLs, a receiver can only be added on a server, through its loopback address: "
        "enable ACLs, or write an alert block"};
  TRY(const auto body, body_as<core::health::ReceiverRequest>(call));
  alerts_of(call).seal(call.id(), body, [call](core::Result<cs::Command> command) {
    command.ok() ? call.submit(std::move(*command), answer_empty(call)) : call.fail(command.error());
  });
  return core::ok_status();
}

void remove_receiver(const Call& call) {
  call.submit(cs::RemoveReceiver{call.id()}, [call](const core::Result<cs::Answer>& done) {
    if (!done.ok() && done.error().code == core::Errc::not_found && alerts_of(call).has_block(call.id()))
      return call.fail(400,
                       "that receiver is an alert block: remove it from the configuration of each server");
    answer_empty(call)(done);
  });
}

core::Status add_silence(const Call& call) {
  TRY(const auto body, body_as<SilenceBody>(call));
  const auto duration = core::parse_duration(body.duration);
  if (!duration.ok() || *duration <= core::Duration::zero() || *duration > core::limits::kSilenceMax)
    return core::invalid("the field For must be a duration of at most a year, like \"2h\"");
  const auto silence = alerts_of(call).new_silence(
      {.id = {}, .name = body.name, .ns = body.ns, .kind = body.kind, .until = {}, .comment = body.comment},
      *duration);
  call.write(cs::AddSilence{silence}, [silence](const auto&) { return core::to_json(silence); });
  return core::ok_status();
}

void remove_silence(const Call& call) {
  alerts_of(call).status(false, [call](const core::Result<core::health::AlertsStatus>& status) {
    if (!status.ok()) return call.fail(status.error());
    if (std::ranges::find(status->silences, call.id(), &core::health::Silence::id) == status->silences.end())
      return call.fail(404, "silence not found");
    call.submit(cs::RemoveSilence{call.id()}, answer_empty(call));
  });
}

constexpr Route kAlertsRoutes[] = {
    {"/v1/alerts", kGet, Right::operator_read, list_alerts, "", For::server},
    {"/v1/alerts/test/:rule", kWrite, Right::operator_write, test_alert, "", For::server},
    {"/v1/alerts/receiver/:receiver", kWrite, Right::management, add_receiver, "", For::server},
    {"/v1/alerts/receiver/:receiver", kDelete, Right::management, remove_receiver, "", For::server},
    {"/v1/alerts/silences", kWrite, Right::operator_write, add_silence, "", For::server},
    {"/v1/alerts/silence/:silence", kDelete, Right::operator_write, remove_silence, "", For::server},
};

}  // namespace

extern const FeatureTable kAlertsHttpTable{.routes = kAlertsRoutes};

}  // namespace agent::http
