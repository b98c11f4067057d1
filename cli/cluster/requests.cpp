// SPDX-License-Identifier: MPL-2.0
#include "cli/cluster/requests.h"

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
