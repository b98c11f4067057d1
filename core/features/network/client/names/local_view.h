// SPDX-License-Identifier: MPL-2.0
// Pure functions that derive the firewall rules and the DNS answers for the groups of one node.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/features/network/client/names/catalogue.h"
#include "core/features/network/client/names/cluster_rules.h"

namespace core::client::names {

// A group of this node that has an address. The node knows it better than the servers do.
struct LocalGroup {
  model::AllocPtr alloc;
  Catalogue::Member as;
};
using LocalGroups = std::map<AllocId, LocalGroup>;

// Returns a network of only the local groups. A node that has lost its saved network while groups run uses
// it, so that their rules still hold. REQUIRES: there is a group.
firewall::ClusterSite site_around(const LocalGroups& local);
// Fills in all but `site`, `dns_port`, `node_resolver`, `node_addresses` and `open_ports`. A name leads into
// the `silent` subnets only if it has no equally ready instance elsewhere. REQUIRES: `site` is set.
void add_members(const Catalogue& catalogue, const LocalGroups& local,
                 const std::vector<model::Ipv4Range>& silent, firewall::ClusterRules& rules);
// Closes the nodes' addresses to the isolated groups of `rules`. While these addresses are not known, such
// groups reach nothing outside the cluster network.
void close_nodes(const std::optional<std::vector<model::Ipv4>>& addresses, firewall::ClusterRules& rules);
// The ports that the allocation names on the node, in the form of ClusterRules::open_ports.
std::vector<std::pair<model::Ipv4, std::int64_t>> node_ports_of(const model::Allocation& alloc);

// `SERVICE.NAMESPACE.internal` is a service of any namespace.
inline constexpr std::string_view kNamespaceDomain = ".internal";
// Looks up a name for `asker`. A group of its job comes first, then the names of its own project, then the
// other names of its segments, then a service of its namespace.
std::optional<model::Ipv4> resolve(const Catalogue& catalogue, const model::Allocation& asker,
                                   std::string_view name);
// Whether the agent answers other names too. If it refuses, a resolver asks the job's own servers.
bool resolves_outside(const model::Allocation& asker);
// The short names that resolve() knows, as lines of /etc/hosts; at most limits::kHostsNamesMax.
std::string hosts_lines(const Catalogue& catalogue, const model::Allocation& asker);

}  // namespace core::client::names
