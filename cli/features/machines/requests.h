// SPDX-License-Identifier: MPL-2.0
// Requests about tickets, members and the recovery key.
#pragma once

#include <string>
#include <vector>

#include "cli/cluster/requests.h"
#include "core/features/machines/membership/enrollment.h"

namespace cli::enroll {

struct IssuedTicket : core::server::JoinTicket {
  std::string text;
  template <class Visit>
  static void fields(Visit&& visit) {
    JoinTicket::fields(visit);
    visit("Ticket", &IssuedTicket::text);
  }
  std::string command() const {
    return std::string("nomad cluster join ") + (role == core::server::MemberRole::server ? "-server " : "") +
           text;
  }
};
// An empty `ttl` is the role's default.
core::Result<IssuedTicket> issue_ticket(const Api& api, core::server::MemberRole role, const std::string& ttl,
                                        std::uint64_t uses, const std::string& node_pool = "");
// Generates a recovery key, sends its public half to the cluster, and returns the private key.
core::Result<std::string> new_recovery_key(const Api& api);
core::Result<std::vector<core::server::ClusterMember>> cluster_members(const Api& api);

}  // namespace cli::enroll
