// SPDX-License-Identifier: MPL-2.0
// Upgrades and reboots as procedures.
#include "core/features/maintenance/model/campaign.h"
#include "core/procedures/feature_table.h"

namespace core::procedures {
namespace {

// The leader gives up a step by its own timeouts, so only a stopped upgrade is ever stuck.
constexpr Duration kHasOwnTimeouts = 48h;
constexpr Stage kCancelledCampaign{"cancelled", "Canceled"};
constexpr Stage kUpgradeStages[] = {
    {"trying", "Trying the new program on each machine", "servers stopped undoing failed", kHasOwnTimeouts,
     kCancelable},
    {"servers", "Upgrading the servers", "clients stopped undoing failed", kHasOwnTimeouts, kCancelable},
    {"clients", "Upgrading the clients", "finishing stopped undoing failed", kHasOwnTimeouts, kCancelable},
    {"finishing", "Finishing the installations", "proxies failed", kHasOwnTimeouts},
    {"proxies", "Upgrading the proxies", "done failed", kHasOwnTimeouts},
    {"stopped", "Stopped; `nomad cluster upgrade` goes on, and with -undo goes back", "trying undoing", 0s,
     kCancelable},
    {"undoing", "Returning to the old program", "cancelled stopped failed", kHasOwnTimeouts},
    kCancelledCampaign,
    kFailed,
    kDone};
constexpr Stage kRebootStages[] = {
    {"rebooting", "Rebooting the machines in turn", "parting ending", kHasOwnTimeouts, kCancelable},
    {"parting", "Parting the replicas that are on one machine", "done ending", kHasOwnTimeouts, kCancelable},
    {"ending", "Ending the reboot", "cancelled failed", kHasOwnTimeouts},
    kCancelledCampaign,
    kFailed,
    kDone};

std::vector<Procedure> campaigns_in(const model::Record& record) {
  const auto* campaign = model::contents_of<maintenance::Campaign>(record);
  if (campaign == nullptr) return {};
  return {{.id = campaign->id,
           .kind = campaign->request.reboots ? Kind::reboot : Kind::upgrade,
           .subject = "cluster",
           .title = std::string(campaign->noun()) + " of the cluster" +
                    (campaign->release.empty() ? "" : " to " + campaign->release),
           .stage = std::string(to_word(campaign->stage)),
           .since = campaign->changed,
           .error = campaign->error.empty() ? campaign->waiting : campaign->error}};
}

constexpr KindRow kMaintenanceKinds[] = {{Kind::upgrade, kUpgradeStages}, {Kind::reboot, kRebootStages}};
constexpr Source kMaintenanceSources[] = {{maintenance::Campaign::kPlace, campaigns_in}};

}  // namespace

extern const FeatureTable kMaintenanceTable{kMaintenanceKinds, kMaintenanceSources};

}  // namespace core::procedures
