// SPDX-License-Identifier: MPL-2.0
#include "agent/features/machines/server/enrollment_role.h"

#include "agent/server/feature_table.h"
#include "core/server/rpc/methods.h"

namespace agent::server {
namespace {

void serve_enrollment(net::rpc::Dispatcher& dispatcher, const EnrollmentRole& role) {
  dispatcher.on_request(
      core::server::kAskStanding, net::rpc::kClients,
      [&role](const net::rpc::Inbound& inbound) { role.ca_rotation->answer_standing(inbound); });
  dispatcher.on_request(core::server::kFetchAuthorityKey, net::rpc::kServers,
                        [&role](const net::rpc::Inbound& inbound) { role.ca_rotation->answer_key(inbound); });
  dispatcher.on_request(
      core::server::kRenewCertificate, net::rpc::kClients,
      [&role](const net::rpc::Inbound& inbound) { role.authority->renew_for_peer(inbound); });
}

core::Result<std::unique_ptr<FeatureRole>> start_enrollment(const RoleParts& parts,
                                                            const config::Config& config,
                                                            const core::Logger& logger) {
  auto role = std::make_unique<EnrollmentRole>();
  TRY(role->authority,
      Authority::open({parts.loop, parts.driver, parts.forwarder, parts.queries, parts.gossip}, config,
                      logger.named("authority")));
  role->backups = std::make_unique<Backups>(
      Backups::Dependencies{parts.loop, parts.env, parts.driver, parts.forwarder, parts.queries,
                            parts.archives, parts.wrapping, *role->authority, parts.tunnels},
      config, parts.metrics, logger.named("backup"));
  role->backups->reach_nodes_with(parts.other_agents);
  role->ca_rotation = std::make_unique<CaRotation>(
      CaRotation::Dependencies{parts.driver, parts.forwarder, parts.peers, parts.wire, parts.gossip,
                               parts.gossip_keys, parts.wrapping, *role->authority, *role->backups},
      config, logger.named("authority"));
  serve_enrollment(parts.dispatcher, *role);
  return std::unique_ptr<FeatureRole>(std::move(role));
}

}  // namespace

extern const FeatureTable kMachinesServerTable{.start_role = start_enrollment};

}  // namespace agent::server
