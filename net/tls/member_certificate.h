// SPDX-License-Identifier: MPL-2.0
// The certificates that a cluster's own CA gives to its machines.
#pragma once

#include <string>
#include <vector>

#include "core/base/time.h"
#include "net/tls/certificates.h"

namespace net::tls {

inline constexpr core::Duration kMemberCertificateLife = std::chrono::hours(365 * 24);
inline constexpr int kAuthorityDays = 30 * 365;  // the CA is not renewed automatically

// 32 hex digits that name a public key.
core::Result<std::string> key_id(const std::string& public_key);

struct MemberPlan {
  std::string public_key, region;
  std::string member;  // the DNS name that tells it from other machines
  bool server = false;
  std::string ip;  // only a server's is certified, so that no client can pose as a server to commands
  core::Duration life = kMemberCertificateLife;
  std::vector<std::string> more_names = {};  // DNS names and IP addresses; likewise only a server's
};
core::Result<std::string> certify_member(const MemberPlan& plan, const Certificate& authority);
// Whether a certificate has exactly the names and addresses that certify_member() would give it.
bool has_names_of(const CertificateFacts& certificate, const MemberPlan& plan);
// For MemberPlan::more_names. Names below .nomad are refused: they say what an agent is, and whose.
core::Status check_alt_name(const std::string& name);

}  // namespace net::tls
