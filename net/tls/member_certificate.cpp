// SPDX-License-Identifier: MPL-2.0
#include "net/tls/member_certificate.h"

#include "core/base/digests/digest.h"
#include "net/uv/address.h"

namespace net::tls {

core::Result<std::string> key_id(const std::string& public_key) {
  TRY(const auto canonical, public_key_of(public_key));
  return core::hex(core::sha256(canonical).substr(0, 16));
}

core::Result<std::string> certify_member(const MemberPlan& plan, const Certificate& authority) {
  CertificatePlan wanted{.name = (plan.server ? "server." : "client.") + plan.region + ".nomad", .names = {}};
  wanted.names = {wanted.name, plan.member, "localhost"};
  wanted.addresses = {"127.0.0.1", "::1"};
  if (plan.server) (uv::is_ip(plan.ip) ? wanted.addresses : wanted.names).push_back(plan.ip);
  wanted.life = plan.life;
  wanted.public_key = plan.public_key;
  TRY(auto made, make_certificate(wanted, authority));
  return std::move(made.certificate);
}

}  // namespace net::tls
