// SPDX-License-Identifier: MPL-2.0
#include "cli/features/machines/requests.h"

#include <format>

#include "core/base/text/base64.h"
#include "net/secure/at_rest.h"
#include "net/secure/sealed_box.h"

namespace cli::enroll {

core::Result<IssuedTicket> issue_ticket(const Api& api, core::server::MemberRole role, const std::string& ttl,
                                        std::uint64_t uses, const std::string& node_pool) {
  return decoded<IssuedTicket>(
      api.put("/v1/cluster/tickets",
              std::format(R"({{"Role":"{}","TTL":{},"MaxUses":{},"NodePool":{}}})", core::to_word(role),
                          core::to_json(ttl), uses, core::to_json(node_pool))));
}

core::Result<std::string> new_recovery_key(const Api& api) {
  const auto key = net::secure::random_key();
  TRY(api.put("/v1/cluster/recovery-key",
              std::format(R"({{"PublicKey":"{}"}})", core::to_base64(net::secure::box_public_key(key)))));
  return net::secure::format_key(key);
}

core::Result<std::vector<core::server::ClusterMember>> cluster_members(const Api& api) {
  return decoded<std::vector<core::server::ClusterMember>>(api.get("/v1/cluster/members"));
}

}  // namespace cli::enroll
