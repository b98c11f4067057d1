// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/diagnosis.h"

#include <algorithm>
#include <format>
#include <map>

#include "core/base/text/join.h"

namespace core::server {
namespace {

using Findings = std::vector<Finding>;

constexpr std::uint64_t kDiskMiB = 1 << 20;
constexpr Duration kCertificateNotice = std::chrono::hours(30 * 24);
// A skew of seconds affects locks and schedules; tokens and new certificates are refused after a minute or
// more.
constexpr Duration kSkewNoticed = std::chrono::seconds(2), kSkewHarmful = std::chrono::minutes(1);

std::string in_seconds(Duration d) { return format_duration(std::chrono::round<std::chrono::seconds>(d)); }

void examine_disk(const AgentFacts& facts, Findings& out) {
  const auto free = facts.disk_free_bytes;
  // A large disk is not short of space at 90 %.
  if (facts.disk_bytes == 0 || free >= std::min(facts.disk_bytes / 10, 20 * 1024 * kDiskMiB)) return;
  out.push_back({"disk", free < 256 * kDiskMiB ? Verdict::failure : Verdict::warning,
                 std::format("{}: {} has {} of {} MiB free", facts.name, facts.directory, free / kDiskMiB,
                             facts.disk_bytes / kDiskMiB),
                 "Free space there; `nomad system gc` deletes what finished jobs have left."});
}

void examine_certificate(const AgentFacts& facts, Findings& out) {
  const auto end = facts.certificate_expires.at;
  const auto left = end - facts.time.at, life = end - facts.certificate_issued.at;
  if (!end.set() || left > (facts.renews ? life / 3 : kCertificateNotice)) return;
  out.push_back({"certificates", left < life / 50 ? Verdict::failure : Verdict::warning,
                 std::format("{}: its certificate expires at {}", facts.name, format_rfc3339(end)),
                 facts.renews ? "It should have been renewed: the agent's log says why it was not."
                              : "Replace tls.cert_file, and reload the agent."});
}

void examine_clocks(const ClusterFacts& cluster, Findings& out) {
  for (const auto& [facts, asked, answered] : cluster.agents) {
    const auto ahead = facts.time.at - answered, behind = asked - facts.time.at;
    const auto skew = std::max(ahead, behind);
    if (skew < kSkewNoticed) continue;
    out.push_back({"clocks", skew < kSkewHarmful ? Verdict::warning : Verdict::failure,
                   std::format("{}: its clock is {} {} this machine's", facts.name, in_seconds(skew),
                               skew == ahead ? "ahead of" : "behind"),
                   "Run a time service on all machines: timedatectl set-ntp true"});
  }
}

void examine_releases(const ClusterFacts& cluster, Findings& out) {
  std::map<std::string, std::vector<std::string>> names;
  for (const auto& agent : cluster.agents) names[agent.facts.release].push_back(agent.facts.name);
  if (names.size() < 2) return;
  std::vector<std::string> parts;
  for (const auto& [release, agents] : names)
    parts.push_back(std::format("{} on {}", release, join(agents, ", ")));
  out.push_back({"releases", Verdict::warning, join(parts, "; "), "Finish the upgrade, servers first."});
}

bool is_listed(const ClusterFacts& cluster, health::CauseKind cause, const std::string& machine) {
  return std::ranges::any_of(cluster.problems, [&](const health::Problem& one) {
    return one.cause == cause && (one.name == machine || one.name.starts_with(machine + "."));
  });
}

void examine_members(const ClusterFacts& cluster, Findings& out) {
  if (cluster.voters != 0 && cluster.voters % 2 == 0 &&
      !is_listed(cluster, health::CauseKind::no_failure_tolerance, "servers"))
    out.push_back({"servers", Verdict::warning,
                   std::format("{} servers vote, and survive no more failures than {} would", cluster.voters,
                               cluster.voters - 1),
                   "Add one: nomad cluster ticket -server"});
  for (const auto& name : cluster.unhealthy_servers)
    out.push_back({"servers", Verdict::failure, name + " is not in contact with the leader",
                   "Start its agent, or take it out: nomad cluster remove " + name});
  if (!cluster.down_nodes.empty())
    out.push_back({"nodes", Verdict::warning,
                   std::format("no heartbeats from {}", join(cluster.down_nodes, ", ")),
                   "Start their agents, or take them out: nomad cluster remove <name>"});
}

std::string check_of(const health::Problem& problem) {
  using health::ObjectKind;
  if (problem.cause == health::CauseKind::disk_full) return "disk";
  if (problem.cause == health::CauseKind::clock_wrong) return "clocks";
  if (problem.cause == health::CauseKind::unreachable || problem.cause == health::CauseKind::network_failed)
    return "network";
  return std::string(to_word(problem.kind)) + (problem.kind == ObjectKind::backup ? "" : "s");
}

// Leaves out the facts that the list has already.
ClusterFacts without_listed(ClusterFacts cluster) {
  using health::CauseKind;
  std::erase_if(cluster.unhealthy_servers,
                [&](const auto& name) { return is_listed(cluster, CauseKind::server_down, name); });
  std::erase_if(cluster.down_nodes,
                [&](const auto& name) { return is_listed(cluster, CauseKind::node_down, name); });
  for (auto& agent : cluster.agents) {
    auto& facts = agent.facts;
    if (is_listed(cluster, CauseKind::disk_full, facts.name)) facts.disk_bytes = 0;
    if (is_listed(cluster, CauseKind::certificate_expiring, facts.name)) facts.certificate_expires = {};
    if (is_listed(cluster, CauseKind::clock_wrong, facts.name)) agent.asked = agent.answered = facts.time.at;
  }
  return cluster;
}

}  // namespace

Finding examine_backup(const BackupStatus& backup, WallTime now) {
  const auto age = in_seconds(now - backup.saved.at);
  if (backup.every.count() == 0)
    return {"backup", Verdict::warning, "no backups are scheduled",
            "Add a snapshot_schedule block to the configuration of all servers."};
  if (!backup.error.empty())
    return {"backup", Verdict::failure,
            "the last backup failed: " + backup.error +
                (backup.saved.at.set() ? "; the newest good one is " + age + " old" : "; there is none"),
            "Remove the cause, and try again: nomad cluster backup -now"};
  if (!backup.saved.at.set()) return {"backup", Verdict::ok, "the first backup is due within a minute"};
  if (backup_overdue(backup, now))
    return {"backup", Verdict::failure, "the newest backup is " + age + " old",
            "Check that all servers have a snapshot_schedule block."};
  if (!backup.has_keys)
    return {"backup", Verdict::warning, "backups lack the keys of variables",
            "Make a key that seals them into each backup: nomad cluster recovery-key"};
  return {"backup", Verdict::ok,
          std::format("{} old: {}{}", age, backup.where.starts_with('/') ? backup.server + ":" : "",
                      backup.where)};
}

Findings examine_machine(const AgentFacts& facts) {
  Findings out;
  const auto here = facts.name + ": ";
  if (!facts.cgroups.empty())
    out.push_back(
        {"cgroups", Verdict::warning, here + facts.cgroups,
         "Run the agent as root on a system with cgroup v2, so that tasks are limited and isolated."});
  if (!facts.packages.empty())
    out.push_back({"packages", Verdict::warning,
                   here + "containers, bridge networks or Git artifacts need programs that are missing",
                   std::format("apt install {}", join(facts.packages, " "))});
  for (const auto& fault : facts.unusable)
    out.push_back({"packages", Verdict::warning, here + fault,
                   "Install a version that works; one in /usr/local/bin comes first."});
  if (facts.only_ipv6)
    out.push_back(
        {"network", Verdict::warning,
         here + "it has only IPv6, so containers, which have IPv4, reach nothing outside the cluster",
         "Give the machine an IPv4 address with a default route; a private one behind NAT will do."});
  for (const auto& port : facts.closed_ports)
    out.push_back({"ports", Verdict::failure, facts.name + " does not reach " + port,
                   "Between servers, open the RPC port for TCP and the gossip port for TCP and UDP."});
  for (const auto& duplicate : facts.duplicates)
    out.push_back({"nodes", Verdict::warning, duplicate,
                   "On the clone, run `nomad cluster leave` or, without a ticket, empty the data_dir. "
                   "This warning ends about an hour later."});
  if (!facts.wrong_address.empty())
    out.push_back({"ports", Verdict::failure, here + facts.wrong_address, kAddressAdvice});
  if (!facts.open_rpc.empty())
    out.push_back({"security", Verdict::failure, here + facts.open_rpc, "Set a key, or turn on tls.rpc."});
  if (!facts.open_http.empty())
    out.push_back({"security", Verdict::failure, here + facts.open_http, "Turn on acl and tls.http."});
  examine_disk(facts, out);
  examine_certificate(facts, out);
  return out;
}

Findings examine_cluster(const ClusterFacts& given) {
  const auto cluster = without_listed(given);
  Findings out;
  for (const auto& problem : cluster.problems)
    out.push_back({check_of(problem),
                   problem.severity == health::Severity::critical ? Verdict::failure : Verdict::warning,
                   problem.summary + ": " + problem.detail, problem.remedy});
  for (const auto& agent : cluster.agents)
    for (auto& finding : examine_machine(agent.facts)) out.push_back(std::move(finding));
  examine_clocks(cluster, out);
  examine_releases(cluster, out);
  examine_members(cluster, out);
  if (cluster.backup) {
    auto found = examine_backup(*cluster.backup, cluster.now);
    const auto listed = std::ranges::find(out, found.check, &Finding::check);
    if (listed == out.end() || found.verdict == Verdict::warning || found.verdict > listed->verdict)
      out.push_back(std::move(found));
  }
  const auto passes = [&](const char* check, std::string text) {
    if (std::ranges::find(out, check, &Finding::check) == out.end())
      out.push_back({check, Verdict::ok, std::move(text)});
  };
  if (cluster.voters != 0)
    passes("servers", std::format("{} voting; {} may fail", cluster.voters, (cluster.voters - 1) / 2));
  if (std::ranges::any_of(cluster.agents, [](const AskedAgent& agent) { return agent.facts.client; })) {
    passes("cgroups", "tasks get their limits");
    passes("packages", "nftables and git work");
  }
  if (cluster.voters > 1) passes("ports", "the servers reach each other");
  if (!cluster.agents.empty()) passes("releases", cluster.agents.front().facts.release);
  passes("security", "neither RPC nor HTTP is open to strangers");
  passes("certificates", "no certificate expires soon");
  passes("clocks", "they agree");
  passes("disk", "there is space");
  std::ranges::stable_sort(out, std::ranges::greater(), &Finding::verdict);
  return out;
}

}  // namespace core::server
