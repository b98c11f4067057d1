// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/readiness.h"

#include <format>
#include <set>

#include "core/base/text/join.h"

namespace core::server {
namespace {

constexpr std::size_t kRedundantVoters = 3;

Finding examine_redundancy(std::size_t voters) {
  if (voters >= kRedundantVoters)
    return {"redundancy", Verdict::ok, "the cluster survives the loss of a server"};
  return {"redundancy", Verdict::warning, "the cluster does not survive the loss of a server",
          "Run three servers: nomad cluster ticket -server"};
}

Finding examine_alerting(std::size_t rules) {
  if (rules != 0) return {"alerts", Verdict::ok, "problems are posted to a webhook"};
  return {"alerts", Verdict::warning, "no problem is posted to a webhook",
          "Add a receiver: nomad alert add -h"};
}

void examine_volume_protection(const std::vector<VolumeProtection>& volumes, std::vector<Finding>& out) {
  std::set<std::string> unsaved, local;  // volumes of one name on several nodes are named once
  for (const auto& volume : volumes) {
    if (volume.backup_place.empty()) unsaved.insert(volume.ns + "/" + volume.name);
    if (volume.backup_place.starts_with('/')) local.insert(volume.ns + "/" + volume.name);
  }
  if (!unsaved.empty())
    out.push_back({"volume-backups", Verdict::warning, std::format("no backups of {}", join(unsaved, ", ")),
                   "Give each volume with data a backup block, or x-backup in a Compose file."});
  if (!local.empty())
    out.push_back({"volume-backups", Verdict::warning,
                   std::format("the backups of {} are in a directory of their node", join(local, ", ")),
                   "Send them to S3, unless that directory is on another machine."});
  if (unsaved.empty() && local.empty())
    out.push_back({"volume-backups", Verdict::ok,
                   volumes.empty() ? "the token sees no host volume" : "each host volume has backups to S3"});
}

}  // namespace

std::vector<Finding> examine_readiness(const ReadinessFacts& facts) {
  std::vector<Finding> out;
  if (facts.voters) out.push_back(examine_redundancy(*facts.voters));
  if (facts.alert_rules) out.push_back(examine_alerting(*facts.alert_rules));
  if (facts.volumes) examine_volume_protection(*facts.volumes, out);
  return out;
}

}  // namespace core::server
