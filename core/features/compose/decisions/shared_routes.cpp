// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/shared_routes.h"

#include <algorithm>
#include <format>

#include "core/features/compose/job_kind.h"
#include "core/features/compose/job_notes.h"
#include "core/features/ingress/records.h"
#include "core/health/problems.h"

namespace core::compose {
namespace {

using RoutesByName = std::map<std::string, ingress::Entry>;

// "shop.example.com/api" or "port 5432". A site has one name with and without HTTPS.
std::string route_name(const ingress::Entry& entry) {
  if (entry.tcp_port != 0) return ingress::port_name(entry.tcp_port);
  return entry.host + entry.path.substr(0, entry.path.find_last_not_of('/') + 1);
}

RoutesByName named_routes(const model::Job* job) {
  RoutesByName out;
  if (job == nullptr) return out;
  for (const auto& entry : ingress::requested_routes(*job).entries) out[route_name(entry)] = entry;
  return out;
}

// A stopped service gets no visitors.
RoutesByName served_routes(const model::Job* job) {
  if (job == nullptr || job->stop || !is_compose_project(*job)) return {};
  model::Job running;
  for (const auto& group : job->groups)
    if (group.count != 0 && model::asks_for_ingress(group)) running.groups.push_back(group);
  return named_routes(&running);
}

bool has_taken(const model::Job& job, const std::string& route) {
  return std::ranges::count(notes_of(job, kSharedRouteNote), route) > 0;
}

// Null if no other project serves the route.
model::JobPtr other_server_of(const std::string& route, const model::JobKey& job, const ingress::Book& book,
                              const model::StateView& view) {
  for (const auto& [key, claim] : book.claims) {
    if (key.ns != job.ns || key == job || std::ranges::count(claim.entries, route, route_name) == 0) continue;
    if (auto other = view.job(key); served_routes(other.get()).contains(route)) return other;
  }
  return nullptr;
}

health::Problem sharing_problem(const model::JobKey& job, const std::string& route, const std::string& url,
                                const JobId& other) {
  const bool in_default = job.ns == "default";
  return {
      .id = health::route_problems_of(job) + "shared/" + route,
      .kind = health::ObjectKind::route,
      .ns = job.ns,
      .name = job.id.text,
      .object_id = url,
      .cause = health::CauseKind::route_shared,
      .summary = std::format("{} of job {}{}: shared with project {}", url, job.id.text,
                             in_default ? "" : " in " + job.ns, other.text),
      .detail = std::format("project {} serves it too, so each gets a part of the visitors", other.text),
      .remedy = std::format("Give one of the two projects a host or path of its own, and deploy it again. If "
                            "{} is not meant for these visitors, stop it: nomad compose stop {}-p {}",
                            job.id.text, in_default ? "" : "-namespace " + job.ns + " ",
                            health::as_shell_word(job.id.text))};
}

}  // namespace

// A stopped project counts too: it gets its routes back with its next `up`.
std::vector<std::string> routes_taken(const model::Job* stored, const model::Job& next,
                                      const model::StateView& view) {
  const auto before = named_routes(stored);
  std::set<std::string> taken, gained;
  for (const auto& [route, entry] : named_routes(&next)) {
    if (!before.contains(route))
      gained.insert(route);
    else if (has_taken(*stored, route))
      taken.insert(route);
  }
  if (!gained.empty())
    view.each_job([&](const model::JobPtr& other) {
      if (other->ns != next.ns || other->id == next.id || !is_compose_project(*other)) return;
      for (const auto& [route, entry] : named_routes(other.get()))
        if (gained.contains(route)) taken.insert(route);
    });
  return {taken.begin(), taken.end()};
}

std::vector<std::string> sharing_warnings(const model::Job* registered, const model::Job& next,
                                          const model::Job& other) {
  std::vector<std::string> out;
  if (other.id == next.id) return out;
  const auto theirs = served_routes(&other), had = named_routes(registered),
             serves = served_routes(registered);
  for (const auto& [route, entry] : served_routes(&next)) {
    if (!theirs.contains(route) || serves.contains(route)) continue;
    if (had.contains(route) && !has_taken(*registered, route) && !has_taken(other, route)) continue;
    out.push_back(
        std::format("project {} serves {}, and {} would get a part of its visitors. To keep them apart, give "
                    "this project a host or path of its own",
                    core::quoted(other.id.text), route, core::quoted(next.id.text)));
  }
  return out;
}

std::vector<health::Suspicion> shared_route_problems(const model::StateView& view) {
  std::vector<health::Suspicion> out;
  if (!ingress::settings_of(view).enabled) return out;
  const auto book = ingress::Book::of(view);
  for (const auto& [key, claim] : book.claims) {
    const auto job = view.job(key);
    if (!job || notes_of(*job, kSharedRouteNote).empty()) continue;
    for (const auto& [route, entry] : served_routes(job.get()))
      if (const auto other = has_taken(*job, route) ? other_server_of(route, key, book, view) : nullptr)
        out.push_back({sharing_problem(key, route, url_of(entry, book.settings.ports()), other->id)});
  }
  return out;
}

}  // namespace core::compose
