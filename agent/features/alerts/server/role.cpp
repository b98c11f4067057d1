// SPDX-License-Identifier: MPL-2.0
// Starts the alerts of a server.
#include "agent/features/alerts/server/alerts.h"
#include "agent/server/feature_table.h"
#include "net/secure/keys.h"

namespace agent::server {
namespace {

core::Result<std::unique_ptr<FeatureRole>> start_alerts(const RoleParts& parts, const config::Config& config,
                                                        const core::Logger& logger) {
  return std::unique_ptr<FeatureRole>(std::make_unique<Alerts>(
      Alerts::Dependencies{parts.loop, parts.env, parts.driver, parts.queries, parts.secrets}, config,
      core::Rng(net::secure::random_seed()), logger.named("alerts")));
}

}  // namespace

extern const FeatureTable kAlertsServerTable{.start_role = start_alerts};

}  // namespace agent::server
