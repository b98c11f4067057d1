// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/problems.h"

#include <algorithm>

#include "core/health/problems.h"
#include "core/model/stored_record.h"

namespace core::ingress {
namespace {

constexpr Duration kRouteSettles = 10s, kFirstStartTakes = 3min;

std::string problem_id(const usage::RouteKey& route) {
  return health::route_problems_of({route.ns, {route.job}}) + route.url;
}

const health::Problem* stored_problem(const model::StateView& view, const std::string& id) {
  const auto record = view.record({model::RecordKind::problem, id});
  return record ? model::contents_of<health::Problem>(*record) : nullptr;
}

health::Problem problem_of(const usage::RouteKey& key, const Route& route,
                           const TrafficJudge::Verdict& verdict) {
  using enum health::CauseKind;
  const auto logs = "nomad job logs " + health::job_argument({key.ns, {key.job}});
  const auto found = [&](const char* what, std::string detail, std::string remedy) {
    return health::Problem{.id = problem_id(key),
                           .kind = health::ObjectKind::route,
                           .ns = key.ns,
                           .name = key.job,
                           .object_id = key.url,
                           .severity = verdict.most ? health::Severity::critical : health::Severity::warning,
                           .cause = verdict.cause,
                           .summary = key.url + " of job " + key.job +
                                      (key.ns == "default" ? "" : " in " + key.ns) + ": " + what,
                           .detail = std::move(detail),
                           .remedy = std::move(remedy)};
  };
  if (verdict.cause == route_closed)
    return found("its route is closed",
                 "visitors get 503: " +
                     (route.closed.empty() ? "Traefik rejects the router: " + verdict.subject : route.closed),
                 "Correct the router's tags or labels, or start the service that it needs.");
  if (verdict.cause == route_unserved)
    return found(
        "nothing serves it",
        "group " + verdict.subject + " has ended with exit code 0, and is not started again",
        "Keep its program in the foreground, or have it restarted, in Compose by `restart: always`: " + logs);
  if (verdict.cause == requests_hanging)
    return found("requests hang", "visitors give up before the service answers",
                 "Find what it waits for, such as a database or a lock: " + logs);
  if (const auto replica = route.instances.find(verdict.subject); replica != route.instances.end()) {
    const auto& alloc = *replica->second;
    const auto id = alloc.id.text.substr(0, 8);
    return found("one instance fails",
                 "allocation " + id + " (" + alloc.name + ") on " + alloc.node_name +
                     " fails its requests, while others answer",
                 "Read its output, and replace it: nomad alloc stop " +
                     (key.ns == "default" ? "" : "-namespace " + key.ns + " ") + id);
  }
  return found(
      "requests fail",
      std::string(verdict.most ? "most" : "some") +
          (verdict.unavailable
               ? " requests get 502 or 503: the service refuses them, or the proxies cannot connect to it"
               : " requests get a status of 5xx from the service"),
      "`nomad ingress logs -errors` shows which. Look for the cause in its output: " + logs);
}

// False while the job is deploying or has a problem of its own, which then explains why it lacks instances.
bool is_settled(const model::StateView& view, const usage::RouteKey& key) {
  const auto* stored = model::stored_health(view, {key.ns, {key.job}});
  return (stored == nullptr || stored->health != model::Health::deploying) &&
         stored_problem(view, "job/" + key.ns + "/" + key.job) == nullptr;
}

// A group with ingress whose instances have all ended by themselves; empty if there is none.
std::string ended_group(const model::StateView& view, const model::JobKey& key) {
  const auto job = view.job(key);
  if (!job || job->ends()) return {};
  std::map<std::string, bool> ended;
  for (const auto& alloc : view.allocs_of(key))
    if (const auto* group = job->group(alloc->task_group);
        group != nullptr && model::asks_for_ingress(*group) && !alloc->server_terminal() &&
        alloc->next_allocation->empty())
      ended.try_emplace(group->name, true).first->second &=
          alloc->client_status == model::ClientStatus::complete;
  const auto found = std::ranges::find_if(ended, [](const auto& one) { return one.second; });
  return found == ended.end() ? "" : found->first;
}

// Falls back to the route of another job, since jobs of a namespace may share a URL.
const std::pair<const usage::RouteKey, Route>* find_route(const Routing& routing,
                                                          const usage::RouteKey& url) {
  if (const auto own = routing.routes.find(url); own != routing.routes.end()) return &*own;
  for (const auto& one : routing.routes)
    if (one.first.ns == url.ns && one.second.urls.contains(url.url)) return &one;
  return nullptr;
}

TrafficJudge::Facts facts_of(const Route& route, const health::Problem* listed, WallTime wall) {
  TrafficJudge::Facts out{.first_start = true,
                          .listed = listed != nullptr ? listed->cause : health::CauseKind::none};
  if (route.closed.empty())
    for (const auto& [address, alloc] : route.instances) {
      out.instances.insert(alloc->id.text);
      out.first_start &= alloc->previous_allocation->empty() && wall - alloc->create_time < kFirstStartTakes;
    }
  return out;
}

}  // namespace

std::vector<health::Suspicion> route_problems(const model::StateView& view, TrafficJudge& judge, Instant now,
                                              WallTime wall) {
  using enum health::CauseKind;
  std::vector<health::Suspicion> out;
  const auto book = settings_of(view).enabled ? Book::of(view) : Book{};
  const auto routing = routing_of(view, book);
  for (const auto& [job, claim] : book.claims)
    for (const auto& entry : claim.entries) {
      const usage::RouteKey url{job.ns, job.id.text, url_of(entry, book.settings.ports())};
      const auto* route = find_route(routing, url);
      if (route != nullptr && (route->second.redirects || !route->second.instances.empty())) continue;
      if (const auto group = ended_group(view, job); !group.empty())
        out.push_back(
            {problem_of(url, {}, {.cause = route_unserved, .most = true, .subject = group}), kRouteSettles});
    }
  for (const auto& [key, route] : routing.routes) {
    const auto* listed = stored_problem(view, problem_id(key));
    const auto verdict = judge.judge(key, facts_of(route, listed, wall), now);
    if (!route.closed.empty() && (listed != nullptr || is_settled(view, key)))
      out.push_back({problem_of(key, route, {route_closed, true}), kRouteSettles});
    else if (verdict ? verdict->cause != none : listed != nullptr)
      out.push_back({verdict ? problem_of(key, route, *verdict) : *listed});
  }
  judge.prune(now);
  return out;
}

std::string route_trouble(const model::StateView& view, const Routing& routing, const usage::RouteKey& url) {
  const auto* route = find_route(routing, url);
  if (route != nullptr && !route->second.closed.empty()) return "closed: " + route->second.closed;
  if (route == nullptr || (route->second.instances.empty() && !route->second.redirects))
    return "no instance is ready";
  const auto* problem = stored_problem(view, problem_id(route->first));
  return problem != nullptr ? problem->detail : "";
}

}  // namespace core::ingress
