// SPDX-License-Identifier: MPL-2.0
// The only file through which the simulators of the kernel reach those of the features.
#include "tests/sim/feature.h"
#include "tests/sim/features/alerts/alerts.h"
#include "tests/sim/features/alerts/mail.h"
#include "tests/sim/features/alerts/outages.h"
#include "tests/sim/features/compose/projects.h"
#include "tests/sim/features/git/pushes.h"
#include "tests/sim/features/ingress/releases.h"
#include "tests/sim/features/ingress/traffic.h"
#include "tests/sim/features/machines/scheduled_backups.h"
#include "tests/sim/features/maintenance/campaigns.h"
#include "tests/sim/fleet/run.h"

namespace sim {
namespace {

// The order is part of every history: a server's requests reach the participants in it.
Participants all_participants(const HistoryParts& parts) {
  Participants out;
  out.push_back(std::make_unique<ScheduledBackups>(parts.world, parts.cluster, parts.backups_rng));
  out.push_back(
      std::make_unique<AlertReceiver>(parts.world, parts.ledger, parts.cluster, core::Rng(~parts.seed)));
  return out;
}

std::unique_ptr<ClusterHistory> fleet_history(std::uint64_t seed, const Setup& setup) {
  return std::make_unique<fleet::Run>(seed, setup);
}

}  // namespace

const FeatureList& feature_list() {
  static const FeatureList list{
      .participants = all_participants,
      .server_checks = {check_projects, check_campaigns, check_outages, check_mail, check_pushes},
      .client_checks = {check_traffic, check_release},
      .cluster_history = fleet_history};
  return list;
}

}  // namespace sim
