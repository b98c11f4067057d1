// SPDX-License-Identifier: MPL-2.0
// /v1/ingress: its settings, routes and certificates.
#include "agent/http/feature_table.h"
#include "agent/http/request_body.h"
#include "agent/http/streams.h"
#include "core/base/text/ascii.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/report.h"
#include "core/features/ingress/server/ingress_commands.h"
#include "core/features/ingress/server/queries.h"
#include "net/tls/certificates.h"

namespace agent::http {
namespace {

struct IngressRequest {
  core::ingress::Settings settings;
  std::optional<core::model::Items> environment;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Settings", &IngressRequest::settings);
    visit("LegoEnvironment", &IngressRequest::environment);
  }
};

struct CertificateRequest {
  std::string chain, key;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Chain", &CertificateRequest::chain);
    visit("Key", &CertificateRequest::key);
  }
};

std::string ingress_index(const cs::Answer& answer) {
  return "{\"Index\":" + core::to_string(answer.index) + "}";
}

void change_ingress(const Call& call, cs::Command command) { call.write(std::move(command), ingress_index); }

// Makes the self-signed certificate for hosts that have none. No client trusts it, and the key of its CA is
// discarded.
core::Result<cs::SetVariable> fallback_certificate() {
  constexpr int kDays = 3650;
  TRY(const auto authority, net::tls::make_authority({.name = "Nomad ingress, self-signed", .days = kDays}));
  TRY(const auto made,
      net::tls::make_certificate({.name = "ingress.invalid", .names = {"ingress.invalid"}, .days = kDays},
                                 authority));
  return cs::SetVariable{
      .variable = {std::string(core::model::kIngressNamespace), core::ingress::kFallbackVariable},
      .items = {{core::ingress::kChainItem, made.certificate}, {core::ingress::kKeyItem, made.key}},
      .sealed = {},
      .check_index = core::Index{}};
}

// Filters the report by the caller's rights. The settings need a management token, because lego's arguments
// may contain credentials.
core::Status answer_ingress(const Call& call, cs::QueryAnswer found) {
  TRY(auto report, core::from_json<core::ingress::Report>(*found.json, {.bytes = found.json->size()}));
  const auto& asker = call.asker();
  const bool operates = may(asker, Right::operator_read, "");
  if (!asker.free()) report.settings.reset();
  const auto hidden = [&](const auto& one) {
    return !operates && (one.ns.empty() || !may(asker, Right::read_job, one.ns));
  };
  std::erase_if(report.jobs, hidden);
  std::erase_if(report.certificates, hidden);
  found.json = std::make_shared<const std::string>(core::to_json(report));
  call.answer(found, "");
  return core::ok_status();
}

core::Status read_ingress(const Call& call) {
  if (const auto& asker = call.asker();
      !may(asker, Right::read_job, "*") && !may(asker, Right::operator_read, ""))
    return permission_denied(asker,
                             describe(Right::read_job, "*") + ", or " + describe(Right::operator_read, ""));
  TRY(auto query, call.query(cs::GetIngress{.now = call.api().streams.loop.wall()}));
  call.gateway().query(std::move(query), [call](const core::Result<cs::QueryAnswer>& found) {
    const auto answered = found.ok() ? answer_ingress(call, *found) : core::Status(found.error());
    if (!answered.ok()) call.fail(answered.error());
  });
  return core::ok_status();
}

void job_ingress(const Call& call) {
  call.read(cs::GetIngress{call.id(), call.api().streams.loop.wall()}, "job not found");
}

core::Status enable_ingress(const Call& call) {
  TRY(auto body, body_as<IngressRequest>(call));
  body.settings.enabled = true;
  const bool clears = body.environment && body.environment->empty();
  TRY(const auto fallback, fallback_certificate());
  call.submit(cs::ConfigureIngress{std::move(body.settings), std::move(body.environment), clears},
              [call, fallback](const core::Result<cs::Answer>& answer) {
                if (!answer.ok()) return call.fail(answer.error());
                // The result is ignored: the write is refused if a fallback certificate exists, and the
                // proxies also work without one.
                call.submit(fallback, [call, enabled = *answer](const core::Result<cs::Answer>&) {
                  call.ok(ingress_index(enabled), enabled.index);
                });
              });
  return core::ok_status();
}

void disable_ingress(const Call& call) { change_ingress(call, cs::ConfigureIngress{}); }

core::Status add_ingress_certificate(const Call& call) {
  TRY(auto body, body_as<CertificateRequest>(call));
  change_ingress(call, cs::ChangeCertificate{.files = {std::move(body.chain), std::move(body.key)}});
  return core::ok_status();
}

void remove_ingress_certificate(const Call& call) {
  change_ingress(call, cs::ChangeCertificate{cs::CertificateVerb::remove, core::ascii::lower(call.id())});
}

void retry_ingress_certificate(const Call& call) {
  change_ingress(call, cs::ChangeCertificate{cs::CertificateVerb::retry, core::ascii::lower(call.id())});
}

constexpr Route kIngressRoutes[] = {
    {"/v1/job/:job/ingress", kGet, Right::read_job, job_ingress, "", For::server},
    {"/v1/ingress", kGet, Right::own, read_ingress, "", For::server},
    {"/v1/ingress", kWrite, Right::management, enable_ingress, "", For::server},
    {"/v1/ingress", kDelete, Right::management, disable_ingress, "", For::server},
    {"/v1/ingress/certificates", kWrite, Right::management, add_ingress_certificate, "", For::server},
    {"/v1/ingress/certificate/:host/retry", kWrite, Right::operator_write, retry_ingress_certificate, "",
     For::server},
    {"/v1/ingress/certificate/:host", kDelete, Right::management, remove_ingress_certificate, "",
     For::server},
};

}  // namespace

extern const FeatureTable kIngressHttpTable{.routes = kIngressRoutes};

}  // namespace agent::http
