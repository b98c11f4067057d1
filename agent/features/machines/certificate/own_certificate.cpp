// SPDX-License-Identifier: MPL-2.0
#include "agent/features/machines/certificate/own_certificate.h"

#include "agent/server/keys/pem_file.h"
#include "core/features/machines/membership/enrollment.h"
#include "net/tls/member_certificate.h"

namespace agent {
namespace {

core::Result<net::tls::MemberPlan> own_plan(const config::Config& config) {
  TRY(const auto public_key, own_public_key(config));
  TRY(const auto id, net::tls::key_id(public_key));
  TRY(const auto address, core::parse_host_port(config.advertise.http, 0));
  const auto life = config.tls.certificate_ttl;
  return net::tls::MemberPlan{.public_key = public_key,
                              .region = config.region,
                              .member = core::server::member_name(id, config.region),
                              .server = config.server.enabled,
                              .ip = address.host,
                              .life = life.count() > 0 ? life : net::tls::kMemberCertificateLife,
                              .more_names = config.tls.subject_alt_names};
}

}  // namespace

core::Result<std::string> own_public_key(const config::Config& config) {
  TRY(const auto key, net::tls::read_pem(config.tls.key_file));
  auto public_key = net::tls::public_key_of(key);
  return public_key.ok() ? public_key : core::within(config.tls.key_file, public_key.error());
}

core::Result<std::string> own_member(const config::Config& config) {
  TRY(const auto public_key, own_public_key(config));
  return net::tls::key_id(public_key);
}

core::Result<core::server::HeldCertificate> held_certificate(const config::Config& config) {
  if (!config.tls.auto_renew) return core::Error{core::Errc::unsupported, "tls.auto_renew is not set"};
  core::server::HeldCertificate out;
  out.signs = !config.tls.ca_key_file.empty();
  out.address = config.advertise.http;
  out.server = config.server.enabled;
  TRY(const auto authorities, net::tls::read_pem(config.tls.ca_file));
  out.authorities = net::tls::certificates_in(authorities);
  if (out.authorities.empty()) return core::invalid(config.tls.ca_file + ": no certificate in PEM format");
  TRY(const auto plan, own_plan(config));
  const auto pem = net::tls::read_pem(config.tls.cert_file);
  const auto facts = pem.ok() ? net::tls::read_certificate(*pem) : pem.error();
  if (!facts.ok()) {
    if (out.signs) return out;
    return core::within("tls.cert_file", facts.error());
  }
  out.valid_from = facts->not_before;
  out.issued = facts->issued;
  out.expires = facts->not_after;
  out.names_fit = net::tls::has_names_of(*facts, plan);
  out.by_signer = net::tls::signed_by(*pem, out.authorities.front());
  return out;
}

core::Result<std::string> sign_own_certificate(const config::Config& config) {
  TRY(const auto plan, own_plan(config));
  net::tls::Certificate authority;
  TRY(authority.certificate, net::tls::read_pem(config.tls.ca_file));
  TRY(authority.key, net::tls::read_pem(config.tls.ca_key_file));
  return net::tls::certify_member(plan, authority);
}

core::Status store_certificate(const config::Config& config, const std::string& certificate,
                               const core::Logger& log) {
  TRY(const auto facts, net::tls::read_certificate(certificate));
  TRY(server::replace_pem(config.tls.cert_file, certificate));
  LOG(log, info, "renewed the certificate", {"expires", facts.expires});
  return core::ok_status();
}

core::Status repair_certificate(const config::Config& config, core::WallTime now, const core::Logger& log) {
  if (!config.tls.auto_renew) return core::ok_status();
  TRY(const auto held, held_certificate(config));
  const char* const reason = core::server::reason_to_sign(held, now);
  if (reason == nullptr) return core::ok_status();
  LOG(log, info, "replacing this server's certificate", {"reason", reason});
  TRY(const auto certificate, sign_own_certificate(config));
  return store_certificate(config, certificate, log);
}

}  // namespace agent
