// SPDX-License-Identifier: MPL-2.0
#include "net/tls/member_certificate.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <optional>

#include "core/base/digests/digest.h"
#include "core/base/text/ascii.h"

namespace net::tls {
namespace {

// As CertificateFacts spells it.
std::optional<std::string> canonical_ip(const std::string& text) {
  const int family = text.find(':') == std::string::npos ? AF_INET : AF_INET6;
  in6_addr bytes{};
  std::array<char, INET6_ADDRSTRLEN> shown{};
  if (::inet_pton(family, text.substr(0, text.find('%')).c_str(), &bytes) != 1) return std::nullopt;
  return ::inet_ntop(family, &bytes, shown.data(), shown.size());
}

CertificatePlan certificate_plan(const MemberPlan& plan) {
  CertificatePlan out{.name = (plan.server ? "server." : "client.") + plan.region + ".nomad", .names = {}};
  out.names = {out.name, plan.member, "localhost"};
  out.addresses = {"127.0.0.1", "::1"};
  out.life = plan.life;
  out.public_key = plan.public_key;
  if (!plan.server) return out;
  const auto add = [&](const std::string& name) {
    const auto ip = canonical_ip(name);
    (ip ? out.addresses : out.names).push_back(ip.value_or(name));
  };
  add(plan.ip);
  std::ranges::for_each(plan.more_names, add);
  return out;
}

bool is_dns_label(std::string_view label) {
  const auto fits = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; };
  return !label.empty() && label.size() < 64 && std::ranges::all_of(label, fits);
}

}  // namespace

core::Result<std::string> key_id(const std::string& public_key) {
  TRY(const auto canonical, public_key_of(public_key));
  return core::hex(core::sha256(canonical).substr(0, 16));
}

core::Result<std::string> certify_member(const MemberPlan& plan, const Certificate& authority) {
  TRY(auto made, make_certificate(certificate_plan(plan), authority));
  return std::move(made.certificate);
}

bool has_names_of(const CertificateFacts& certificate, const MemberPlan& plan) {
  const auto wanted = certificate_plan(plan);
  return std::ranges::is_permutation(certificate.names, wanted.names) &&
         std::ranges::is_permutation(certificate.addresses, wanted.addresses);
}

core::Status check_alt_name(const std::string& name) {
  if (canonical_ip(name)) return core::ok_status();
  std::string last;
  for (std::size_t begin = name.starts_with("*.") ? 2 : 0; begin <= name.size(); begin += last.size() + 1) {
    last = name.substr(begin, name.find('.', begin) - begin);
    if (!is_dns_label(last))
      return core::invalid(core::quoted(name) + " is neither a DNS name nor an IP address");
  }
  if (std::ranges::all_of(last, [](unsigned char c) { return std::isdigit(c) != 0; }))
    return core::invalid(core::quoted(name) + " is not a valid IP address");
  std::ranges::transform(last, last.begin(), [](char c) { return core::ascii::lower(c); });
  if (last != "nomad") return core::ok_status();
  return core::invalid(core::quoted(name) + " is reserved: names below .nomad identify agents");
}

}  // namespace net::tls
