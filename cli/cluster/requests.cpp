// SPDX-License-Identifier: MPL-2.0
#include "cli/cluster/requests.h"

#include <fmt/format.h>

#include "core/base/text/base64.h"
#include "net/secure/at_rest.h"
#include "net/secure/sealed_box.h"

namespace cli::enroll {
namespace {

struct ServersHealth {
  std::vector<ServerHealth> servers;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Servers", &ServersHealth::servers);
  }
};

}  // namespace

core::Result<IssuedTicket> issue_ticket(const Api& api, core::server::MemberRole role, const std::string& ttl,
                                        std::uint64_t uses, const std::string& node_pool) {
  return decoded<IssuedTicket>(
      api.put("/v1/cluster/tickets",
              fmt::format(R"({{"Role":"{}","TTL":{},"MaxUses":{},"NodePool":{}}})", core::to_word(role),
                          core::to_json(ttl), uses, core::to_json(node_pool))));
}

core::Result<std::string> new_recovery_key(const Api& api) {
  const auto key = net::secure::random_key();
  TRY(api.put("/v1/cluster/recovery-key",
              fmt::format(R"({{"PublicKey":"{}"}})", core::to_base64(net::secure::box_public_key(key)))));
  return net::secure::format_key(key);
}

core::Result<std::vector<core::server::ClusterMember>> cluster_members(const Api& api) {
  return decoded<std::vector<core::server::ClusterMember>>(api.get("/v1/cluster/members"));
}

// The status is 429 while a server is unhealthy.
core::Result<std::vector<ServerHealth>> server_health(const Api& api) {
  TRY(const auto response, api.raw(net::http::Method::get, "/v1/operator/autopilot/health", "", {}));
  if (response.status != 200 && response.status != 429)
    return core::Error{core::Errc::rejected, response.body.text()};
  TRY(auto health, core::from_json<ServersHealth>(response.body.text()));
  for (auto& server : health.servers) server.name = server.name.substr(0, server.name.rfind('.'));
  return std::move(health.servers);
}

}  // namespace cli::enroll
