// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/problems.h"

#include "core/server/cluster/enrollment.h"

namespace core::server {

std::vector<health::Alert> cluster_problems(const model::StateView& view, const ClusterHealth& servers,
                                            const BackupStatus& backup, const AgentFacts& own) {
  using health::AlertKind;
  std::vector<health::Alert> out;
  for (const auto& server : servers.servers)
    if (!server.healthy && server.voter)
      out.push_back({.kind = AlertKind::server,
                     .name = server.name,
                     .summary = "server " + server.name + " is not in contact with the leader",
                     .text = std::to_string(servers.failure_tolerance) + " more may fail."});
  if (const auto found = examine_backup(backup, own.time.at); found.verdict == Verdict::failure)
    out.push_back({.kind = AlertKind::backup,
                   .name = "backup",
                   .summary = "backups fail",
                   .text = found.text + "\n" + found.advice});
  const auto examine = [&](const AgentFacts& facts) {
    for (const auto& found : examine_machine(facts))
      if (found.check == "certificates")
        out.push_back({.kind = AlertKind::certificate,
                       .name = facts.name,
                       .summary = "the certificate of " + facts.name + " is near its end",
                       .text = found.text + "\n" + found.advice});
  };
  examine(own);
  // All certificates that the cluster issues are valid for as long as this server's own.
  const auto life = own.certificate_expires.at - own.certificate_issued.at;
  for (const auto& member : own.renews ? members_of(view) : std::vector<ClusterMember>()) {
    if (member.removed || !member.expires.at.set() || member.name == own.name) continue;
    AgentFacts facts;
    facts.name = member.name;
    facts.time = own.time;
    facts.renews = true;
    facts.certificate_issued = {member.expires.at + -life};
    facts.certificate_expires = member.expires;
    examine(facts);
  }
  return out;
}

}  // namespace core::server
