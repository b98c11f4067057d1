// SPDX-License-Identifier: MPL-2.0
// Gives the list of problems (core/leader/problems/tracker.h) the facts that are not in the state.
#include <algorithm>

#include "core/features/ingress/jobs.h"
#include "core/features/ingress/report.h"
#include "core/features/ingress/traffic/problems.h"
#include "core/features/volumes/backups/problems.h"
#include "core/features/volumes/copies/problems.h"
#include "core/features/volumes/standby/problems.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/cluster/problems.h"
#include "core/server/procedures/stuck.h"
#include "core/server/state.h"

namespace core::server {
namespace {

using ProblemPart = leader::ProblemTracker::Part;

constexpr Duration kServerLooksApart = 1s, kRouteLooksApart = 3s, kQuietLooksApart = 1min;
// A dismissed server may stay in the configuration for a moment, if another change is under way.
constexpr Duration kDismissalLasts = 30s;

ServerFacts facts_of_servers(State& s) {
  auto& duties = *s.duties;
  const auto& region = s.config.region;
  const auto raft = s.raft.status();
  ServerFacts out{{{.id = s.config.raft.self, .name = s.config.name + "." + region}},
                  region,
                  {},
                  s.backups.status(*s.view)};
  for (const auto& other : raft.peers) {
    const auto failed = std::ranges::find(s.failed_servers, other.peer.id, &FailedServer::id);
    const bool has_failed = failed != s.failed_servers.end();
    out.servers.push_back({.id = other.peer.id,
                           .name = has_failed ? failed->name + "." + region : s.levels.name_of(other.peer.id),
                           .voter = other.peer.voter,
                           .heard = other.heard_at.has_value(),
                           .silent = s.now - std::max(other.heard_at.value_or(duties.began), duties.began),
                           .failed = has_failed});
  }
  if (model::cluster_level(*s.view) >= kLevel5)
    for (auto& server : out.servers) server.overload = s.pressure.overload_of(server.id, s.now);
  std::erase_if(duties.dismissed, [&](const auto& one) { return s.now - one.second > kDismissalLasts; });
  for (const auto& [id, at] : duties.dismissed) out.dismissed.insert(id);
  // If it joins and dies again, it is missed again.
  std::erase_if(duties.dismissed,
                [&](const auto& one) { return raft.configuration.find(one.first) == nullptr; });
  return out;
}

void look_at_servers(State& s) {
  auto& problems = s.duties->problems;
  const auto facts = facts_of_servers(s);
  const bool watchful =
      facts.servers.size() > 1 || facts.backup.every > Duration::zero() || s.pressure.any_far_behind(s.now);
  problems.report(ProblemPart::servers, server_problems(*s.view, facts, problems.current(), s.wall),
                  watchful ? kServerLooksApart : kQuietLooksApart, s.now, s.wall);
}

void look_at_certificates(State& s) {
  AgentFacts own;
  own.name = s.certificate.holder;
  own.certificate_issued = s.certificate.issued;
  own.certificate_expires = s.certificate.expires;
  own.renews = s.certificate.renews;
  const auto life = own.certificate_expires.at - own.certificate_issued.at;
  const auto next =
      life > Duration::zero() ? std::clamp(life / 50, kServerLooksApart, kQuietLooksApart) : kQuietLooksApart;
  auto found = certificate_problems(*s.view, own, s.wall);
  for (auto& one : ingress::problems_of(*s.view, s.wall)) found.push_back(std::move(one));
  s.duties->problems.report(ProblemPart::certificates, std::move(found), next, s.now, s.wall);
}

void look_at_volumes(State& s) {
  auto [found, next] = volume_backup_problems(*s.view, s.wall);
  if (model::cluster_level(*s.view) >= kLevel5) {
    for (auto& one : copy_problems(*s.view)) found.push_back(std::move(one));
    for (auto& one : standby_problems(*s.view, s.wall)) found.push_back(std::move(one));
    for (auto& one : stuck_procedures(*s.view, s.wall)) found.push_back(std::move(one));
  }
  s.duties->problems.report(ProblemPart::volumes, std::move(found), std::min(next, kQuietLooksApart), s.now,
                            s.wall);
}

void look_at_routes(State& s) {
  const bool watchful = model::cluster_level(*s.view) >= kLevel5 && ingress::settings_of(*s.view).enabled;
  s.duties->problems.report(ProblemPart::routes,
                            watchful ? ingress::route_problems(*s.view, s.duties->traffic, s.now, s.wall)
                                     : std::vector<health::Suspicion>(),
                            watchful ? kRouteLooksApart : kQuietLooksApart, s.now, s.wall);
}

}  // namespace

model::RecordsChanged find_problems(State& s) {
  auto& duties = *s.duties;
  if (duties.problems.is_due(ProblemPart::servers, s.now)) look_at_servers(s);
  if (duties.problems.is_due(ProblemPart::certificates, s.now)) look_at_certificates(s);
  if (duties.problems.is_due(ProblemPart::volumes, s.now)) look_at_volumes(s);
  if (duties.problems.is_due(ProblemPart::routes, s.now)) look_at_routes(s);
  return duties.problems.advance(*s.view, s.now, s.wall);
}

Status on_traffic(State& s, const ReportTraffic& report) {
  TRY(authenticated(report.node, report.secret_id, setting(s)));
  const auto allocs = s.view->pick_on(report.node, model::is_live);
  if (std::ranges::count(allocs, ingress::job_key(ingress::kProxyJob), &model::Allocation::job_key) == 0)
    return Error{Errc::denied, "this node runs no proxy"};
  for (const auto& sample : report.routes) s.duties->traffic.note(sample, s.now);
  return ok_status();
}

void on_dismissed(State& s, const ServerDismissed& input) {
  if (!s.duties) return;
  s.duties->dismissed[input.id] = s.now;
  s.duties->problems.look_at(ProblemPart::servers, s.now);
}

void on_certificate(State& s, CertificateRead input) {
  if (input == s.certificate) return;
  s.certificate = std::move(input);
  if (s.duties) s.duties->problems.look_at(ProblemPart::certificates, s.now);
}

}  // namespace core::server
