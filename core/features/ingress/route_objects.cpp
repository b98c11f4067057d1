// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/route_objects.h"

#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/features/ingress/release/effects.h"

namespace core::ingress {
namespace {

template <class Visit>
void each_job_service(const model::Job& job, Visit visit) {
  for (const auto& group : job.groups) {
    for (const auto& service : group.services) visit(group, service);
    for (const auto& task : group.tasks)
      for (const auto& service : task.services) visit(group, service);
  }
}

bool has_its_hosts(const Router& router, const Claim& claim) {
  return std::ranges::all_of(router.rule.hosts, [&](const auto& host) { return claim.hosts.contains(host); });
}

// Adds the job's routers that no instance has registered. A router normally exists only while an instance has
// its tags. One with guarding middlewares must exist without instances too, or its requests would reach
// another router that lacks the guards. Only the kinds of its middlewares are considered, since their values
// may contain variables.
void add_absent(TaggedObjects tagged, bool has_instances, const Claim& claim, Objects& out) {
  for (auto& [name, router] : tagged.routers) {
    const bool serves_other = !router.service.empty() && !tagged.services.contains(router.service);
    if ((has_instances && !serves_other) || !has_its_hosts(router, claim)) continue;
    std::erase_if(router.middlewares, [&](const std::string& one) {
      return tagged.middlewares.contains(one) && !may_guard(tagged.middlewares.at(one));
    });
    if ((router.closed || !router.middlewares.empty()) && out.routers.try_emplace(name, router).second)
      out.absent.insert(name);
  }
}

void add_tagged(const TaggedObjects& tagged, const Instance& instance, const Claim& claim, Objects& out) {
  for (const auto& [name, options] : tagged.middlewares) out.middlewares[name] = options;
  for (const auto& [name, balancer] : tagged.services) {
    out.services[name].balancer = balancer;
    out.services[name].add(instance);
  }
  out.registered[ascii::lower(instance.service->service_name)].add(instance);
  for (const auto& [name, router] : tagged.routers) {
    if (!has_its_hosts(router, claim)) continue;
    out.routers[name] = router;
    out.absent.erase(name);
    if (router.service.empty()) out.router_pools[name].add(instance);
  }
}

}  // namespace

bool may_guard(const Options& middleware) {
  constexpr std::array kGuards{"basicauth",   "digestauth",  "forwardauth",
                               "ipallowlist", "ipwhitelist", "chain"};
  return middleware.empty() || std::ranges::any_of(middleware, [&](const auto& option) {
           return std::ranges::any_of(kGuards,
                                      [&](const char* kind) { return option.first.starts_with(kind); });
         });
}

void NamespaceRoutes::add(const model::StateView& view, const Claim& claim) {
  const auto job = view.job(claim.job);
  if (!job) return;
  auto instances = instances_of(view, claim.job);
  withhold_traffic(view, *job, instances);
  const auto scope = to_hex(digest({to_json(claim.entries)}));
  const auto objects_in = [&](std::map<std::string, Objects>& all) -> Objects& {
    if (all[scope].scope.empty()) all[scope].scope = scope, all[scope].job = job->id;
    return all[scope];
  };
  const model::ServiceRegistration* last = nullptr;
  Tagged tagged;
  for (const auto& instance : instances) {
    const auto& service = *instance.service;
    if (!model::enables_traefik(service.tags)) continue;
    if (last == nullptr || last->tags != service.tags || last->service_name != service.service_name)
      tagged = read_tags(service.service_name, service.tags);
    last = &service;
    add_tagged(tagged.http, instance, claim, objects_in(http));
    add_tagged(tagged.tcp, instance, claim, objects_in(tcp));
  }
  each_job_service(*job, [&](const model::TaskGroup& group, const model::Service& service) {
    const auto is_own = [&](const Instance& one) { return is_instance_of(one, group, service); };
    auto written = read_tags(service.name, service.tags);
    const bool has_instances = std::ranges::any_of(instances, is_own);
    add_absent(std::move(written.http), has_instances, claim, objects_in(http));
    add_absent(std::move(written.tcp), has_instances, claim, objects_in(tcp));
    for (const auto& block : service.ingress) {
      if (!claim.hosts.contains(block.host) && std::ranges::count(claim.tcp_ports, block.tcp_port) == 0)
        continue;
      auto& route = block.tcp_port != 0 ? ports[block.tcp_port] : blocks[{block.host, block.path}];
      if (route.job.empty() || (block.is_guarded() && !route.block.is_guarded()))
        route.job = job->id, route.block = block;
      for (const auto& instance : instances)
        if (is_own(instance)) route.pool.add(instance);
    }
  });
}

}  // namespace core::ingress
