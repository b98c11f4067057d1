// SPDX-License-Identifier: MPL-2.0
#include "agent/features/machines/certificate/renewal.h"

#include <utility>

#include "agent/client/client_role.h"
#include "agent/features/machines/certificate/own_certificate.h"
#include "agent/features/machines/server/enrollment_role.h"
#include "agent/server/keys/pem_file.h"
#include "agent/server/server_role.h"
#include "core/server/rpc/methods.h"

namespace agent {
namespace {

const server::EnrollmentRole& enrollment_of(const server::ServerRole& server) {
  return server.feature_roles().get<server::EnrollmentRole>();
}

}  // namespace

Renewal::Renewal(net::uv::Loop& loop, const config::Config& config, Roles roles,
                 std::function<core::Status()> reload, core::Logger logger)
    : config_(config),
      roles_(roles),
      reload_(std::move(reload)),
      log_(std::move(logger)),
      machine_(
          loop,
          [this](const Machine::Output& calls) {
            for (const auto& call : calls.started)
              std::visit([&](const auto& request) { start(call.id, request); }, call.request);
          },
          [this] { return held_certificate(config_); }, log_) {
  machine_.tell_soon(Machine::Changed{});
}

bool Renewal::listed() const {
  if (roles_.server == nullptr) return true;
  const auto member = own_member(config_);
  return member.ok() && enrollment_of(*roles_.server).authority->knows(*member);
}

core::Status Renewal::install(const core::Result<std::string>& certificate) {
  if (!certificate.ok()) return certificate.error();
  TRY(store_certificate(config_, *certificate, log_));
  return reload_();
}

core::Status Renewal::trust(const std::vector<std::string>& authorities) {
  TRY(const auto held, held_certificate(config_));
  if (held.authorities != authorities) {
    std::string text;
    for (const auto& authority : authorities) text += authority;
    TRY(server::replace_pem(config_.tls.ca_file, text));
    LOG(log_, info, "changed the trusted CAs", {"path", config_.tls.ca_file}, {"count", authorities.size()});
  }
  return reload_();
}

void Renewal::start(core::CallId call, const Machine::Sign&) {
  machine_.reply_to<Machine::Replied>(call)(install(sign_own_certificate(config_)));
}

// A server signs its certificate itself here too, since only it knows its `tls.subject_alt_names`.
void Renewal::start(core::CallId call, const Machine::Ask&) {
  net::uv::Done<core::Unit> done = machine_.reply_to<Machine::Replied>(call);
  const auto public_key = own_public_key(config_);
  if (!public_key.ok()) return done(public_key.error());
  const core::server::AskCertificate ask{
      .secret = {}, .name = config_.node_name, .address = config_.advertise.http, .public_key = *public_key};
  auto issued = lifetime_.guard([this, done = std::move(done)](
                                    const core::Result<std::string>& certificate) mutable {
    done(install(certificate.ok() && roles_.server != nullptr ? sign_own_certificate(config_) : certificate));
  });
  if (roles_.server != nullptr)
    return enrollment_of(*roles_.server)
        .authority->renew(ask, core::server::MemberRole::server, std::move(issued));
  roles_.client->ask_servers(core::server::kRenewCertificate, core::to_compact_json(ask), std::move(issued));
}

void Renewal::start(core::CallId call, const core::server::AskStanding& ask) {
  net::uv::Done<core::server::Standing> done = machine_.reply_to<Machine::Replied>(call);
  if (roles_.server == nullptr)
    return roles_.client->ask_servers(
        core::server::kAskStanding, core::to_compact_json(ask),
        [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
          done(body.ok() ? core::from_json<core::server::Standing>(*body) : body.error());
        });
  const auto member = own_member(config_);
  member.ok() ? enrollment_of(*roles_.server).ca_rotation->standing(*member, true, ask, std::move(done))
              : done(member.error());
}

void Renewal::start(core::CallId call, const Machine::Adopt& adopt) {
  net::uv::Done<core::Unit> done = machine_.reply_to<Machine::Replied>(call);
  if (adopt.step == core::server::AdoptionStep::trust) return done(trust(adopt.authorities));
  enrollment_of(*roles_.server).ca_rotation->adopt(adopt, std::move(done));
}

void Renewal::check_certificate() { machine_.tell(Machine::Changed{}); }

}  // namespace agent
