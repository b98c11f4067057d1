// SPDX-License-Identifier: MPL-2.0
#include "core/health/routes.h"

#include <algorithm>

#include "core/health/problems.h"
#include "core/model/job/service.h"
#include "core/model/network/routed_ports.h"
#include "core/model/stored_record.h"

namespace core::health {
namespace {

bool reaches_instances(CauseKind cause) {
  using enum CauseKind;
  return cause != route_closed && cause != route_shared && cause != route_missing && cause != route_stopped;
}

// "https://shop.example.com:8443/api" has the host "shop.example.com" and the path "/api".
std::pair<std::string, std::string> host_and_path(std::string_view url) {
  if (const auto scheme = url.find("://"); scheme != url.npos) url.remove_prefix(scheme + 3);
  return {std::string(url.substr(0, url.find_first_of(":/"))),
          std::string(url.substr(std::min(url.find('/'), url.size())))};
}

// 2 if the service asks for the URL's host and path, 1 if only for its host, else 0.
int route_match(const model::Service& service, std::string_view url) {
  const auto [host, path] = host_and_path(url);
  int best = 0;
  for (const auto& block : service.ingress)
    if (block.host == host) best = std::max(best, block.path == path ? 2 : 1);
  for (const auto& tag : service.tags)
    if (tag.find("`" + host + "`") != tag.npos)
      best = std::max(
          best, (path.empty() ? tag.find("Path") == tag.npos : tag.find("`" + path) != tag.npos) ? 2 : 1);
  return best;
}

// The task that has the service, or else the group's first main task.
std::string serving_task(const model::TaskGroup& group, const model::Service& service) {
  for (const auto& task : group.tasks)
    if (task.name == service.task_name ||
        std::ranges::any_of(task.services, [&](const auto& own) { return &own == &service; }))
      return task.name;
  const auto main = std::ranges::find_if(
      group.tasks, [](const model::Task& task) { return !task.lifecycle || task.lifecycle->hook.empty(); });
  return main == group.tasks.end() ? "" : main->name;
}

Cause route_cause(const Problem& route, const std::vector<model::AllocPtr>& allocs) {
  Instance instance;
  instance.text = route_cause_text(route);
  const model::Allocation* chosen = nullptr;
  std::tuple<bool, int, bool, Index> best;
  for (const auto& alloc : allocs) {
    const auto* group =
        alloc->job && !alloc->server_terminal() ? alloc->job->group(alloc->task_group) : nullptr;
    if (group == nullptr || !reaches_instances(route.cause)) continue;
    const bool named = instance.text.find(alloc->id.text.substr(0, 8)) != std::string::npos;
    for (const auto* service : model::routed_services(*group, alloc->is_canary())) {
      const std::tuple fit{named, route_match(*service, route.object_id),
                           alloc->client_status == model::ClientStatus::running, alloc->create_index};
      if (chosen != nullptr && fit <= best) continue;
      chosen = alloc.get();
      best = fit;
      instance.task = serving_task(*group, *service);
    }
  }
  return chosen != nullptr ? cause_of(*chosen, instance) : Cause{.text = instance.text};
}

}  // namespace

std::vector<const Problem*> listed_route_problems(const model::StateView& view, const model::Job& job) {
  std::vector<const Problem*> out;
  if (std::ranges::none_of(job.groups, [](const auto& group) { return model::asks_for_ingress(group); }))
    return out;
  view.each_record_in({model::RecordKind::problem, route_problems_of(key(job))},
                      [&](const model::RecordPtr& record) {
                        if (const auto* problem = model::contents_of<Problem>(*record);
                            problem != nullptr && problem->name == job.id.text)
                          out.push_back(problem);
                      });
  return out;
}

Findings judge_routes(const model::StateView& view, const model::Job& job,
                      const std::vector<model::AllocPtr>& allocs) {
  Findings out;
  for (const auto* route : listed_route_problems(view, job))
    out.all.push_back({model::Health::degraded, route_cause(*route, allocs)});
  return out;
}

}  // namespace core::health
