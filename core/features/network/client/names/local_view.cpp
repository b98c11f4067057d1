// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/names/local_view.h"

#include <algorithm>
#include <set>

#include "core/base/assert.h"
#include "core/base/limits/cluster_names.h"
#include "core/base/text/ascii.h"
#include "core/features/network/model/admission.h"
#include "core/features/network/model/isolation.h"
#include "core/model/names/job_rules.h"
#include "core/model/node/host_networks.h"

namespace core::client::names {
namespace {

using model::Ipv4;
using model::Readiness;

// The scopes in which the allocation's names are looked up, in the order of their precedence.
std::vector<std::string> scopes_of(const model::Allocation& asker) {
  ASSERT(model::cluster_network_of(asker) != nullptr);
  std::vector<std::string> out{model::job_scope(asker.job_key())};
  const auto& segments = model::cluster_network_of(asker)->segments;
  for (const auto& segment : segments)
    if (auto scope = model::project_scope(*asker.job, segment); !scope.empty())
      out.push_back(std::move(scope));
  for (const bool shared : {false, true})
    for (const auto& segment : segments)
      if (segment.shared == shared) out.push_back(model::segment_scope(asker.job_key(), segment));
  out.push_back(model::service_scope(asker.ns));
  return out;
}

// Since release 0.6, the job of a Compose project has a link that notes the level of its command.
bool predates_project_scopes(const model::Job& job) {
  return !job.ui || std::ranges::count(job.ui->links, "compose_level", &model::JobUi::Link::label) == 0;
}

// Whether another project of the namespace has the same name in the same segment. `key` is
// "p/NAMESPACE/PROJECT/SEGMENT/NAME".
bool has_namesake(const Catalogue& catalogue, const std::string& key) {
  const auto& addresses = catalogue.addresses();
  const auto projects = key.substr(0, key.find('/', model::kProjectScopes.size()) + 1);
  const auto rest = key.substr(key.find('/', projects.size()));
  for (auto at = addresses.lower_bound(projects); at != addresses.end() && at->first.starts_with(projects);) {
    const auto project = at->first.substr(0, at->first.find('/', projects.size()));
    if (project + rest != key && addresses.contains(project + rest)) return true;
    at = addresses.upper_bound(project + "/\x7f");
  }
  return false;
}

// An upgrade changes no address. So a project of an earlier release resolves its own name in the shared
// segment, as long as that leads to no other project.
std::string lookup_key(const Catalogue& catalogue, const model::Allocation& asker, const std::string& scope,
                       std::string_view name) {
  auto key = model::name_key(scope, name);
  if (!scope.starts_with(model::kProjectScopes) || !predates_project_scopes(*asker.job) ||
      !catalogue.addresses().contains(key) || has_namesake(catalogue, key))
    return key;
  for (const auto& segment : model::cluster_network_of(asker)->segments)
    if (model::project_scope(*asker.job, segment) == scope)
      return model::name_key(model::segment_scope(asker.job_key(), segment), name);
  return key;
}

// An address may be given again before the servers have heard of its last holder's end.
std::vector<const Catalogue::Member*> current_members(const Catalogue& catalogue, const LocalGroups& local,
                                                      const model::Ipv4Range& subnet) {
  std::vector<const Catalogue::Member*> out;
  std::map<Ipv4, const Catalogue::Member*> holders;
  for (const auto& [id, one] : catalogue.members()) {
    if (local.contains(id) || subnet.contains(one.member.address)) continue;
    if (one.member.address == 0) {
      out.push_back(&one);
    } else if (auto& holder = holders[one.member.address];
               holder == nullptr || holder->member.placed < one.member.placed) {
      holder = &one;
    }
  }
  for (const auto& [id, group] : local) holders[group.as.member.address] = &group.as;
  for (const auto& [address, holder] : holders) out.push_back(holder);
  return out;
}

struct BestMembers {
  Readiness readiness = Readiness::down;
  std::vector<Ipv4> addresses;
  bool reachable = false;
  void add(Readiness one, Ipv4 address, bool reached) {
    if (std::pair(one, reached) > std::pair(readiness, reachable)) *this = {one, {}, reached};
    if (one == readiness && reached == reachable && one >= Readiness::running) addresses.push_back(address);
  }
};

// True if all its names are down, as they are while the servers wait for the member's node to return.
bool is_out_of_all_names(const model::NetworkMember& member) {
  return std::ranges::all_of(member.names,
                             [](const auto& name) { return name.readiness == Readiness::down; });
}

}  // namespace

firewall::ClusterSite site_around(const LocalGroups& local) {
  ASSERT(!local.empty());
  constexpr int kSmallestSubnet = 24;
  auto subnet = model::Ipv4Range::around(local.begin()->second.as.member.address, kSmallestSubnet);
  for (const auto& [id, one] : local)
    while (!subnet.contains(one.as.member.address))
      subnet = model::Ipv4Range::around(subnet.first, subnet.prefix - 1);
  return {.range = subnet, .services = {subnet.last(), 32}, .subnet = subnet, .device = ""};
}

void add_members(const Catalogue& catalogue, const LocalGroups& local,
                 const std::vector<model::Ipv4Range>& silent, firewall::ClusterRules& rules) {
  std::set<std::string> scopes{std::string(model::kServiceScopes)};
  for (const auto& [id, one] : local) {
    auto& group =
        rules.groups[one.as.member.address] = {{},
                                               model::ingress_ports_of(*one.alloc),
                                               model::is_internal(*model::cluster_network_of(*one.alloc)),
                                               model::is_isolated(*one.alloc->job),
                                               model::exempt_port(*one.alloc->job),
                                               model::reaches_nodes(*one.alloc->job)};
    for (auto& admission : model::admissions_of(*one.alloc)) {
      rules.audiences[admission.audience];
      group.admitted.push_back({std::move(admission.audience), std::move(admission.ports)});
    }
    for (auto& scope : scopes_of(*one.alloc))
      if (!scope.starts_with(model::kServiceScopes)) scopes.insert(std::move(scope));
  }
  if (local.empty()) return;
  std::map<std::string_view, BestMembers> names;
  const auto& addresses = catalogue.addresses();
  for (const auto& scope : scopes)
    for (auto at = addresses.lower_bound(scope); at != addresses.end() && at->first.starts_with(scope); ++at)
      names[at->first];
  for (const auto* one : current_members(catalogue, local, rules.site.subnet)) {
    const auto address = one->member.address;
    const bool reached =
        std::ranges::none_of(silent, [&](const auto& subnet) { return subnet.contains(address); });
    for (const auto& name : one->member.names) {
      const auto found = names.find(name.key);
      if (found == names.end()) continue;
      found->second.add(name.readiness, address, reached);
      if (const auto own = names.find(model::project_key(one->member, name.key)); own != names.end())
        own->second.add(name.readiness, address, reached);
    }
    if (address == 0) continue;
    // The firewall resets connections to an address that is not in `members`.
    if (reached || !is_out_of_all_names(one->member)) rules.members.insert(address);
    for (const auto& audience : one->audiences)
      if (const auto found = rules.audiences.find(audience); found != rules.audiences.end())
        found->second.insert(address);
  }
  for (auto& [key, best] : names)
    if (best.readiness != Readiness::coming)
      rules.backends[addresses.at(std::string(key))] = std::move(best.addresses);
}

void close_nodes(const std::optional<std::vector<Ipv4>>& addresses, firewall::ClusterRules& rules) {
  for (auto& [address, group] : rules.groups) {
    if (group.reaches_nodes) continue;
    if (addresses)
      rules.node_addresses = *addresses;
    else
      group.internal = true;
  }
}

std::vector<std::pair<Ipv4, std::int64_t>> node_ports_of(const model::Allocation& alloc) {
  std::vector<std::pair<Ipv4, std::int64_t>> out;
  const auto add = [&](const std::vector<model::NetworkResource>& networks) {
    for (const auto& network : networks)
      for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
        for (const auto& port : *ports) {
          const auto address = model::wanted_host_network(port).empty() ? std::optional<Ipv4>(0)
                                                                        : model::ipv4_from_text(network.ip);
          if (!network.is_host() || !address || port.value < 1) continue;
          for (auto number = port.value; number <= std::min(port.last(), model::kPortMax); ++number)
            out.emplace_back(*address, number);
        }
  };
  add(alloc.shared->networks);
  for (const auto& [task, resources] : *alloc.task_resources) add(resources.networks);
  return out;
}

std::optional<Ipv4> resolve(const Catalogue& catalogue, const model::Allocation& asker,
                            std::string_view name) {
  if (!model::is_cluster_name(name)) return std::nullopt;
  const auto find = [&](const std::string& scope, std::string_view label) -> std::optional<Ipv4> {
    const auto found = catalogue.addresses().find(lookup_key(catalogue, asker, scope, label));
    return found == catalogue.addresses().end() ? std::nullopt : std::optional(found->second);
  };
  for (const auto& scope : scopes_of(asker))
    if (const auto found = find(scope, name)) return found;
  if (!ascii::lower(name).ends_with(kNamespaceDomain)) return std::nullopt;
  const auto labels = ascii::split(name.substr(0, name.size() - kNamespaceDomain.size()), '.');
  if (labels.size() != 2) return std::nullopt;
  if (const auto found = find(model::service_scope(labels[1]), labels[0])) return found;
  return find(model::service_scope(ascii::lower(labels[1])), labels[0]);
}

bool resolves_outside(const model::Allocation& asker) {
  ASSERT(model::cluster_network_of(asker) != nullptr);
  const auto& network = *model::cluster_network_of(asker);
  const auto dns = model::dns_of(network);
  return !model::is_internal(network) && dns.ok() && dns->servers.empty();
}

std::string hosts_lines(const Catalogue& catalogue, const model::Allocation& asker) {
  std::set<std::string> names;
  const auto& addresses = catalogue.addresses();
  for (const auto& scope : scopes_of(asker))
    for (auto at = addresses.lower_bound(scope);
         at != addresses.end() && at->first.starts_with(scope) && names.size() < limits::kHostsNamesMax; ++at)
      names.insert(at->first.substr(scope.size()));
  std::string out;
  for (const auto& name : names)
    if (const auto address = resolve(catalogue, asker, name))
      out += model::ipv4_text(*address) + " " + name + "\n";
  return out;
}

}  // namespace core::client::names
