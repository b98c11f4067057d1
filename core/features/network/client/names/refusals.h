// SPDX-License-Identifier: MPL-2.0
// Explains connections that the rules of the cluster network have refused, for the groups at either end.
#pragma once

#include <string>
#include <vector>

#include "core/client/firewall/cluster_part.h"
#include "core/features/network/client/names/local_view.h"

namespace core::client::names {

using firewall::Refused;

struct Explained {
  AllocId alloc;  // of this node
  std::string text, from = {};
};
// By address: the members that have ended a moment ago.
using Departed = std::map<model::Ipv4, std::pair<model::NetworkMember, Instant>>;
std::vector<Explained> explain(const std::vector<Refused>& refused, const Catalogue& catalogue,
                               const LocalGroups& local, const Departed& departed,
                               const firewall::ClusterSite& site);

}  // namespace core::client::names
