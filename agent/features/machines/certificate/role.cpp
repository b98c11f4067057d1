// SPDX-License-Identifier: MPL-2.0
#include "agent/features/machines/certificate/role.h"

#include "agent/client/client_role.h"
#include "agent/features/machines/certificate/own_certificate.h"
#include "agent/features/machines/server/enrollment_role.h"
#include "agent/server/server_role.h"

namespace agent {
namespace {

void repair_before_start(const config::Config& config, core::WallTime now, const core::Logger& logger) {
  if (const auto repaired = repair_certificate(config, now, logger.named("tls")); !repaired.ok())
    LOG(logger, warn, "cannot renew the certificate", {"error", repaired.error()});
}

std::unique_ptr<FeatureRole> start_certificate_role(const AgentParts& parts, const core::Logger& logger) {
  return std::make_unique<CertificateRole>(parts, logger);
}

}  // namespace

extern const FeatureTable kMachinesAgentTable{.before_start = repair_before_start,
                                              .start_role = start_certificate_role};

CertificateRole::CertificateRole(const AgentParts& parts, const core::Logger& logger)
    : parts_(parts),
      renewal_(parts.loop, parts.config, {parts.server, parts.client}, parts.reload_tls,
               logger.named("tls")) {}

core::server::ClusterInfo CertificateRole::cluster_info() const {
  const auto& config = parts_.config;
  core::server::ClusterInfo out{.region = config.region, .authority = {}, .time = {parts_.loop.wall()}};
  out.ready = (parts_.client == nullptr || parts_.client->registered()) &&
              (parts_.server == nullptr || parts_.server->has_leader()) &&
              (!config.tls.auto_renew || renewal_.listed());
  if (parts_.server == nullptr) return out;
  if (const auto& server = *parts_.server; !out.ready && (server.has_leader() || !server.unformed()))
    out.catch_up = {
        .index = server.state()->index().value, .loading = server.loading(), .done = renewal_.listed()};
  out.authority = parts_.server->feature_roles().get<server::EnrollmentRole>().authority->certificate();
  out.rpc_port = static_cast<std::uint64_t>(config.ports.rpc);
  out.gossip_port = static_cast<std::uint64_t>(config.ports.serf);
  return out;
}

}  // namespace agent
