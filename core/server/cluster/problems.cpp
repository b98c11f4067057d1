// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/problems.h"

#include <algorithm>

#include "core/health/disks.h"
#include "core/health/machines.h"
#include "core/model/settings/server_conditions.h"
#include "core/model/stored_record.h"
#include "core/server/cluster/member_names.h"

namespace core::server {
namespace {

using health::CauseKind;
using health::Problem;
using health::Severity;

// A server is down after this silence; sooner if gossip agrees, since autopilot may then remove it.
constexpr Duration kServerSilence = 5s, kFailedServerSilence = 1s;
// A cluster has two servers for a moment while it grows, or while one is replaced.
constexpr Duration kTwoServersTolerated = 1min;

std::string without_region(const std::string& name) { return name.substr(0, name.rfind('.')); }

bool is_silent(const ServerContact& server) {
  return server.silent >= (server.failed ? kFailedServerSilence : kServerSilence);
}

bool was_removed(const ServerFacts& facts, const Problem& down) {
  return std::ranges::any_of(facts.removed, [&](const RemovedServer& removed) {
    return removed.id.text == down.object_id ||
           (removed.name == without_region(down.name) && removed.at > down.since.at);
  });
}

// The names of the servers that are down, by id.
std::map<std::string, std::string> servers_down(const ServerFacts& facts,
                                                const std::map<std::string, Problem>& listed) {
  std::map<std::string, std::string> down;
  for (auto one = listed.lower_bound("server/"); one != listed.end() && one->first.starts_with("server/");
       ++one)
    if (one->second.cause == CauseKind::server_down && !was_removed(facts, one->second))
      down[one->second.object_id] = one->second.name;
  for (const auto& server : facts.servers)
    if (server.voter && is_silent(server))
      down.try_emplace(server.id.text, server.name.empty() ? server.id.text : server.name);
  std::erase_if(down, [&](const auto& one) {
    return facts.dismissed.contains(ServerId{one.first}) ||
           std::ranges::any_of(facts.servers, [&](const ServerContact& server) {
             return server.heard && !is_silent(server) &&
                    (server.id.text == one.first || server.name == one.second);
           });
  });
  return down;
}

Problem overload_problem(const ServerContact& server) {
  const auto& load = *server.overload;
  const auto& name = server.name.empty() ? server.id.text : server.name;
  const auto rounded = [](Duration time) { return format_duration(time - time % 1ms); };
  std::string detail = load.refuses ? "It refuses requests. When this was found, " : "When this was found, ";
  if (!load.busiest.empty())
    detail += "a turn of its event loop took up to " + rounded(load.turn) + ", mostly for " +
              quoted(load.busiest) + ", and ";
  return health::identified(
      {.kind = health::ObjectKind::server,
       .name = name,
       .object_id = server.id.text,
       .cause = CauseKind::server_overloaded,
       .summary = "server " + name + " is overloaded",
       .detail = detail + "writes waited " + rounded(load.unapplied) + " to be applied.",
       .remedy = "Send fewer requests, or give it more processor time or a faster "
                 "disk: see docs/reference/overload.md"});
}

// A server knows only its own directory. The node of the same machine knows what fills the disk.
std::vector<Problem> problems_of_conditions(const model::StateView& view, const Problem& machine,
                                            const model::TroubledServer& server) {
  constexpr auto kDisk = model::ConditionKind::disk_full;
  const auto* own = model::find_condition(server.conditions, kDisk);
  model::NodePtr informed;
  if (own != nullptr)
    view.each_node([&](const model::NodePtr& node) {
      const auto* known =
          node->name == server.name ? model::find_condition(node->conditions, kDisk) : nullptr;
      if (known != nullptr && !node->away()) informed = node;
    });
  if (!informed) return health::condition_problems(machine, server.conditions);
  auto conditions = server.conditions;
  std::optional disk = *model::find_condition(informed->conditions, kDisk);
  // The server's directory may be on another disk, which is worse off.
  if (own->severe && !disk->severe) return health::condition_problems(machine, conditions);
  if (health::disk_stays_with_node(*informed, conditions)) disk.reset();
  model::set_condition(conditions, kDisk, std::move(disk));
  auto out = health::condition_problems(machine, conditions);
  for (auto& problem : out)
    if (problem.cause == CauseKind::disk_full) health::add_disk_cause(*informed, problem);
  return out;
}

std::optional<Problem> backup_problem(const ServerFacts& facts,
                                      const std::map<std::string, std::string>& down, WallTime now) {
  const auto& backup = facts.backup;
  const auto found = [](Severity severity, CauseKind cause, const char* summary, std::string detail,
                        const char* remedy) {
    return health::identified({.kind = health::ObjectKind::backup,
                               .name = "backup",
                               .severity = severity,
                               .cause = cause,
                               .summary = summary,
                               .detail = std::move(detail),
                               .remedy = remedy});
  };
  if (backup.every.count() == 0) return std::nullopt;
  if (!backup.error.empty())
    return found(Severity::critical, CauseKind::backup_failed, "backups fail",
                 "the last backup failed: " + backup.error,
                 "Remove the cause, and try again: nomad cluster backup -now");
  if (!backup.saved.at.set()) return std::nullopt;
  if (backup_overdue(backup, now))
    return found(Severity::critical, CauseKind::backup_overdue, "backups are missing",
                 "the newest backup is from " + format_rfc3339(backup.saved.at),
                 "Check that all servers have a snapshot_schedule block.");
  if (!backup.where.starts_with('/') || backup.remote) return std::nullopt;
  const auto holder = backup.server + "." + facts.region;
  const bool gone = std::ranges::any_of(down, [&](const auto& one) { return one.second == holder; }) ||
                    std::ranges::none_of(facts.servers, [&](const ServerContact& server) {
                      return server.name.empty() || server.name == holder;
                    });
  if (gone)
    return found(Severity::critical, CauseKind::backup_lost, "the newest backup is on a server that is gone",
                 "it is in " + backup.server + ":" + backup.where,
                 "Make a new one: nomad cluster backup -now");
  if (!backup.beside_state) return std::nullopt;
  return found(Severity::warning, CauseKind::backup_on_one_disk, "backups are on one disk only",
               "they are on the same disk as the data_dir of the server that makes them",
               "Set snapshot_schedule.path to s3://bucket/prefix, or to a directory on other storage.");
}

// Of the nodes whose certificates the cluster does not renew. One that was drained and shut down needs none.
std::vector<AgentFacts> certificates_of_nodes(const model::StateView& view) {
  std::map<std::string_view, std::vector<model::NodePtr>> machines;
  view.each_node([&](const model::NodePtr& node) { machines[node->name].push_back(node); });
  std::vector<AgentFacts> out;
  for (const auto& [name, same] : machines) {
    const auto node = health::present_node(same);
    const auto end = node->attributes.find(health::kCertificateExpiresAttribute);
    if (!end || (node->away() && node->eligibility != model::Eligibility::eligible)) continue;
    const auto issued =
        parse_rfc3339(node->attributes.find(health::kCertificateIssuedAttribute).value_or(""));
    const auto expires = parse_rfc3339(*end);
    // The times come from a client, and their difference must not overflow.
    if (!issued.ok() || !expires.ok() || issued->ns < 0 || expires->ns < 0) continue;
    auto& facts = out.emplace_back();
    facts.name = node->name;
    facts.certificate_issued = {*issued};
    facts.certificate_expires = {*expires};
  }
  return out;
}

}  // namespace

std::vector<health::Suspicion> server_problems(const model::StateView& view, const ServerFacts& facts,
                                               const std::map<std::string, Problem>& listed, WallTime now) {
  std::vector<health::Suspicion> out;
  const auto down = servers_down(facts, listed);
  const auto voters = std::ranges::count_if(facts.servers, &ServerContact::voter);
  const auto answering = std::ranges::count_if(facts.servers, [&](const ServerContact& server) {
    return server.voter && !down.contains(server.id.text);
  });
  const auto tolerance = answering - (voters / 2 + 1);
  for (const auto& [id, name] : down)
    out.push_back({health::identified(
        {.kind = health::ObjectKind::server,
         .name = name,
         .object_id = id,
         .severity = tolerance > 0 ? Severity::warning : Severity::critical,
         .cause = CauseKind::server_down,
         .summary = "server " + name + " is not in contact with the leader",
         .detail = tolerance > 0
                       ? std::to_string(tolerance) + " more may fail."
                       : "No failure tolerance is left: the next failure of a server ends the majority.",
         .remedy = "Start its agent, or take it out: nomad cluster remove " + without_region(name)})});
  if (down.empty() && voters == 2)
    out.push_back({health::identified({.kind = health::ObjectKind::server,
                                       .name = "servers",
                                       .cause = CauseKind::no_failure_tolerance,
                                       .summary = "the servers have no failure tolerance",
                                       .detail = "2 servers vote: the failure of either ends the majority.",
                                       .remedy = "Add one: nomad cluster ticket -server"}),
                   kTwoServersTolerated});
  for (const auto& [id, server] : model::server_conditions(view).servers) {
    if (down.contains(id) ||
        std::ranges::find(facts.servers, ServerId{id}, &ServerContact::id) == facts.servers.end())
      continue;
    for (auto& problem : problems_of_conditions(
             view,
             {.kind = health::ObjectKind::server, .name = server.name + "." + facts.region, .object_id = id},
             server))
      out.push_back({std::move(problem)});
  }
  for (const auto& server : facts.servers)
    if (server.overload != nullptr && !down.contains(server.id.text))
      out.push_back({overload_problem(server)});
  if (auto problem = backup_problem(facts, down, now)) out.push_back({std::move(*problem)});
  return out;
}

std::vector<ServerHealth> missed_servers(const model::StateView& view) {
  std::vector<ServerHealth> out;
  view.each_record(model::RecordKind::problem, [&](const model::RecordPtr& record) {
    const auto* problem = model::contents_of<Problem>(*record);
    if (problem == nullptr || problem->cause != CauseKind::server_down) return;
    out.emplace_back().id = ServerId{problem->object_id};
    out.back().name = problem->name;
  });
  return out;
}

std::vector<health::Suspicion> certificate_problems(const model::StateView& view, const AgentFacts& own,
                                                    WallTime now) {
  std::vector<health::Suspicion> out;
  const auto examine = [&](AgentFacts facts) {
    facts.time = {now};
    for (const auto& found : examine_machine(facts))
      if (found.check == "certificates")
        out.push_back({health::identified(
            {.kind = health::ObjectKind::certificate,
             .name = facts.name,
             .severity = found.verdict == Verdict::failure ? Severity::critical : Severity::warning,
             .cause = CauseKind::certificate_expiring,
             .summary = "the certificate of " + facts.name +
                        (facts.certificate_expires.at <= now ? " has expired" : " is near its end"),
             .detail = found.text,
             .remedy = found.advice})});
  };
  if (!own.renews) examine(own);
  for (auto& facts : certificates_of_nodes(view))
    if (facts.name != own.name) examine(std::move(facts));
  if (!own.renews) return out;
  // All certificates that the cluster issues are valid for as long as this server's own.
  const auto life = own.certificate_expires.at - own.certificate_issued.at;
  for (const auto& member : members_of(view)) {
    if (member.removed || !member.expires.at.set()) continue;
    AgentFacts facts;
    facts.name = member.name;
    facts.renews = true;
    facts.certificate_issued = {member.expires.at + -life};
    facts.certificate_expires = member.expires;
    examine(std::move(facts));
  }
  return out;
}

}  // namespace core::server
