// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/problems.h"

#include <algorithm>

#include "core/base/limits/ingress.h"
#include "core/features/ingress/traffic/wording.h"
#include "core/health/problems.h"
#include "core/model/stored_record.h"

namespace core::ingress {
namespace {

constexpr Duration kRouteSettles = 10s, kFirstStartTakes = 3min;
// A stopped job is collected as garbage after hours. One that is gone sooner has been purged on purpose.
constexpr Duration kPurgedWithin = 1h;
constexpr Duration kLostRouteWatched = 7 * limits::kDay, kPastSavedEvery = 6h;
constexpr std::size_t kMemoriesPerEvent = 50;

const health::Problem* stored_problem(const model::StateView& view, const std::string& id) {
  const auto record = view.record({model::RecordKind::problem, id});
  return record ? model::contents_of<health::Problem>(*record) : nullptr;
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

// The group that asks for the entry. Null if there is none, or if the host comes from a variable.
const model::TaskGroup* group_of_entry(const model::Job& job, const Entry& entry) {
  const model::TaskGroup* out = nullptr;
  for (const auto& group : job.groups) {
    if (!model::asks_for_ingress(group)) continue;
    model::Job part;
    part.groups = {group};
    if (requested_routes(part).entries.contains(entry) && (out == nullptr || group.count != 0)) out = &group;
  }
  return out;
}

// True if a job has the URL, also with HTTPS or with another port, or if its host has left the namespace.
bool is_taken_over(const std::string& ns, const Entry& lost, const Book& book) {
  return std::ranges::any_of(book.claims, [&](const auto& one) {
    const auto& claim = one.second;
    return claim.hosts.contains(lost.host) &&
           (claim.job.ns != ns || std::ranges::any_of(claim.entries, [&](const Entry& entry) {
              return entry.host == lost.host && lost.path.starts_with(entry.path) &&
                     (entry.https || !lost.https);
            }));
  });
}

TrafficJudge::Facts facts_of(const Route* route, WallTime wall) {
  TrafficJudge::Facts out{.first_start = true, .wall = wall};
  if (route == nullptr || !route->closed.empty()) return out;
  if (route->redirects) out.instances.insert("the proxies");
  for (const auto& [address, alloc] : route->instances) {
    out.instances.insert(alloc->id.text);
    out.addresses.insert(address);
    out.version = std::max(out.version.value_or(0), alloc->job_version);
    out.first_start &= alloc->previous_allocation->empty() && wall - alloc->create_time < kFirstStartTakes;
  }
  return out;
}

// When the nodes went down that had instances of the job then.
std::set<WallTime> losses_of(const model::StateView& view, const model::JobKey& job) {
  std::set<WallTime> out;
  for (const auto& alloc : view.allocs_of(job))
    if (const auto node = view.node(alloc->node_id);
        node && node->away() && (!alloc->terminal() || alloc->modify_time >= node->status_updated_at))
      out.insert(node->status_updated_at);
  return out;
}

// The past changes with each request. It is stored when it has grown fourfold, and else a few times a day.
bool is_worth_saving(const RouteMemory& memory, const RouteMemory* stored) {
  const auto& [good, past] = memory.usual;
  if (stored == nullptr) return memory.loss || !memory.faults.empty() || good.requests > 0;
  const auto has_grown = [](const usage::Traffic& now, const usage::Traffic& then) {
    return now.requests > 4 * then.requests + 4;
  };
  return memory.loss != stored->loss || memory.faults != stored->faults ||
         memory.versions != stored->versions || memory.entry != stored->entry ||
         has_grown(good, stored->usual.good) || has_grown(past, stored->usual.past) ||
         (memory.saved.at - stored->saved.at >= kPastSavedEvery &&
          good.requests != stored->usual.good.requests);
}

}  // namespace

struct RouteWatch::Look {
  const model::StateView& view;
  Instant now;
  WallTime wall;
  Book book;
  Routing routing;
  std::map<usage::RouteKey, Known> routes = {};
  Findings out = {};
};

void RouteWatch::add_lost_routes(Look& look) {
  look.view.each<RouteMemory>([&](const RouteMemory& memory) {
    known_.try_emplace(memory.route, Known{memory.entry, memory.loss});
  });
  std::size_t lost = 0;
  for (auto [key, known] : known_) {
    if (look.routes.contains(key) || known.entry.host.empty() ||
        is_taken_over(key.ns, known.entry, look.book))
      continue;
    const auto job = look.view.job({key.ns, {key.job}});
    if (!known.loss) known.loss = RouteLoss{{look.wall}, job ? job->version : 0};
    const auto age = look.wall - known.loss->time.at;
    const bool expired =
        age >= kLostRouteWatched && stored_problem(look.view, route_problem_id(key)) == nullptr;
    if ((job || age >= kPurgedWithin) && !expired && ++lost <= limits::kLostRoutesMax)
      look.routes[key] = known;
  }
}

void RouteWatch::judge_route(const usage::RouteKey& key, const Known& known, Look& look) {
  using enum health::CauseKind;
  const auto& view = look.view;
  const auto* found = known.loss ? nullptr : find_route(look.routing, key);
  const auto* listed = stored_problem(view, route_problem_id(key));
  RouteMemory memory{.route = key, .entry = known.entry, .loss = known.loss, .saved = {look.wall}};
  TroubledRoute about{
      key, found != nullptr ? &found->second : nullptr, view.job({key.ns, {key.job}}), {}, &memory};
  auto facts = facts_of(about.route, look.wall);
  facts.listed = listed != nullptr ? listed->cause : none;
  facts.entry = known.entry;
  if (listed != nullptr) facts.losses = losses_of(view, {key.ns, {key.job}});
  facts.stored = view.get<RouteMemory>(memory_name(key));
  const bool unserved = about.route == nullptr || (about.route->instances.empty() && !about.route->redirects);
  if (known.loss) {
    facts.vacancy = route_missing;
  } else if (!unserved) {
    if (!about.route->instances.empty()) about.group = about.route->instances.begin()->second->task_group;
  } else if (const auto* group = about.job ? group_of_entry(*about.job, known.entry) : nullptr) {
    about.group = group->name;
    if (group->count == 0) facts.vacancy = route_stopped;
  }
  const auto verdict = judge_.judge(key, facts, look.now);
  judge_.history(key).save(memory);

  auto& problems = look.out.problems;
  const auto ended = unserved && !known.loss ? ended_group(view, {key.ns, {key.job}}) : "";
  const bool closed = found != nullptr && found->first == key && !found->second.closed.empty();
  if (!ended.empty() && known.entry != Entry{}) {
    about.group = ended;
    problems.push_back({route_problem(about, {route_unserved}), kRouteSettles});
  } else if (closed && (listed != nullptr || is_settled(view, key))) {
    problems.push_back({route_problem(about, {route_closed}), kRouteSettles});
  } else if (verdict ? verdict->cause != none : listed != nullptr) {
    problems.push_back({verdict ? route_problem(about, *verdict) : *listed});
  }

  auto& records = look.out.memories.records;
  if (records.size() >= kMemoriesPerEvent || !is_worth_saving(memory, facts.stored)) return;
  judge_.history(key).save_paths(memory);
  const auto place = RouteMemory::kPlace.key(memory_name(key));
  records.push_back({place.kind, place.name, {to_compact_json(memory)}, {}, {}});
}

RouteWatch::Findings RouteWatch::look(const model::StateView& view, Instant now, WallTime wall) {
  Look look{view, now, wall, Book::of(view), {}};
  look.routing = routing_of(view, look.book);
  for (const auto& [key, route] : look.routing.routes) look.routes[key];
  for (const auto& [job, claim] : look.book.claims)
    for (const auto& entry : claim.entries)
      if (entry.tcp_port != 0 || claim.hosts.contains(entry.host))
        look.routes[{job.ns, job.id.text, url_of(entry, look.book.settings.ports())}].entry = entry;
  add_lost_routes(look);
  for (const auto& [key, known] : look.routes) judge_route(key, known, look);
  view.each<RouteMemory>([&](const RouteMemory& memory) {
    if (!look.routes.contains(memory.route))
      look.out.memories.removed.push_back(RouteMemory::kPlace.key(memory_name(memory.route)));
  });
  judge_.prune(now);
  known_ = std::move(look.routes);
  return std::move(look.out);
}

std::string route_trouble(const model::StateView& view, const Routing& routing, const usage::RouteKey& url) {
  const auto* route = find_route(routing, url);
  if (route != nullptr && !route->second.closed.empty()) return "closed: " + route->second.closed;
  if (route == nullptr || (route->second.instances.empty() && !route->second.redirects))
    return "no instance is ready";
  const auto* problem = stored_problem(view, route_problem_id(route->first));
  return problem != nullptr ? problem->detail : "";
}

}  // namespace core::ingress
