// SPDX-License-Identifier: MPL-2.0
// Gives the list of problems (core/leader/problems/tracker.h) the facts that are not in the state.
#include <algorithm>

#include "core/server/cluster/problems.h"
#include "core/server/feature_table.h"
#include "core/server/procedures/stuck.h"
#include "core/server/state.h"

namespace core::server {
namespace {

using ProblemPart = leader::ProblemTracker::Part;

constexpr Duration kServerLooksApart = 1s, kQuietLooksApart = 1min;
// A dismissed server may stay in the configuration for a moment, if another change is under way.
constexpr Duration kDismissalLasts = 30s;

ServerFacts facts_of_servers(State& s) {
  auto& duties = *s.duties;
  const auto& region = s.config.region;
  const auto raft = s.raft.status();
  ServerFacts out{{{.id = s.config.raft.self, .name = s.config.name + "." + region}}, region, {}, {}};
  call_hooks(&Feature::server, &FeatureTable::add_server_facts, s, out);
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

// Reports the kernel's findings together with those of the features.
void report_with_features(State& s, ProblemPart part, ProblemSource::Findings all) {
  each_row(&Feature::server, &FeatureTable::problems, [&](const ProblemSource& source) {
    if (source.part == part) source.find(s, all);
  });
  s.duties->problems.report(part, std::move(all.found), all.next, s.now, s.wall);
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
  report_with_features(s, ProblemPart::certificates, {certificate_problems(*s.view, own, s.wall), next});
}

void look_at_volumes(State& s) {
  report_with_features(s, ProblemPart::volumes, {stuck_procedures(*s.view, s.wall), kQuietLooksApart});
}

}  // namespace

model::RecordsChanged find_problems(State& s) {
  auto& duties = *s.duties;
  if (duties.problems.is_due(ProblemPart::servers, s.now)) look_at_servers(s);
  if (duties.problems.is_due(ProblemPart::certificates, s.now)) look_at_certificates(s);
  if (duties.problems.is_due(ProblemPart::volumes, s.now)) look_at_volumes(s);
  if (duties.problems.is_due(ProblemPart::routes, s.now))
    report_with_features(s, ProblemPart::routes, {{}, kQuietLooksApart});
  return duties.problems.advance(*s.view, s.now, s.wall);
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
