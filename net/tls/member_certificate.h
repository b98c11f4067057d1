// SPDX-License-Identifier: MPL-2.0
// The certificates that a cluster's own CA gives to its machines.
#pragma once

#include <string>
#include <vector>

#include "core/base/time.h"
#include "net/tls/certificates.h"

namespace net::tls {

inline constexpr core::Duration kMemberCertificateLife = std::chrono::hours(365 * 24);

// 32 hex digits that name a public key.
core::Result<std::string> key_id(const std::string& public_key);

struct MemberPlan {
  std::string public_key, region;
  std::string member;  // the DNS name that tells it from other machines
  bool server = false;
  std::string ip;  // only a server's is certified, so that no client can pose as a server to commands
  core::Duration life = kMemberCertificateLife;
};
core::Result<std::string> certify_member(const MemberPlan& plan, const Certificate& authority);

}  // namespace net::tls
