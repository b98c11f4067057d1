// SPDX-License-Identifier: MPL-2.0
// Vault's answers about secrets and their leases.
#pragma once

#include <string>

#include "core/base/time.h"
#include "core/template/answers.h"
#include "core/vault/protocol.h"

namespace core::vault {

// The secrets engine that contains a path. In KV version 2 the path has "data" or "metadata" after the
// engine's name, which templates leave out.
struct Mount {
  std::string name;  // "secret/"
  bool versioned = false;
};
Result<Mount> parse_mount(const std::string& json);
std::string path_in(const Mount& mount, const std::string& path, bool list);

struct LeasedSecret {
  tmpl::Value value;
  tmpl::Lease lease;
  Duration refresh{};  // when to renew the lease or read the secret again; 0: it has no lease
};
Result<LeasedSecret> parse_secret(const std::string& json, WallTime now);
Result<tmpl::Value> parse_list(const std::string& json);

Request renew_request(const std::string& lease_id, Duration increment);
// Vault may grant less than was asked for.
struct LeaseRenewal {
  Duration lease{};
  bool renewable = false;
};
Result<LeaseRenewal> parse_renewal(const std::string& json);

}  // namespace core::vault
