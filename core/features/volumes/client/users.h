// SPDX-License-Identifier: MPL-2.0
// What the Syncer's decisions mean for the node and its allocations.
#pragma once

#include <map>
#include <vector>

#include "core/client/alloc_runner.h"
#include "core/client/firewall/rules.h"
#include "core/features/volumes/client/reconcile.h"

namespace core::client::volumes {

using Runners = std::map<AllocId, AllocRunner>;

// Returns whether the node has changed. A volume of its configuration, which has no id, keeps its name.
bool put_offers(const Offers& offers, model::Node& node);
// Checks the copies of the allocation's volumes, and changes nothing. It is called at each start of a task,
// since a disk may have been unmounted since the last pass.
Status check_copies(Disk& disk, const Offers& offers, const model::Allocation& alloc);
// The volumes that are used by allocations that have not ended.
Names names_in_use(const Runners& runners);
// Restart requests for the allocations that use superseded volumes. These stop the tasks for good, since the
// node no longer offers the volumes.
std::vector<RestartAsked> stops_for(const Names& superseded, const Runners& runners);
// The volumes whose tasks get no traffic, because a dump is not loaded yet; and the ids of their allocations.
Names awaiting_dumps(const model::NodeOrders& orders);
Names awaiting_dumps(Disk& disk);
std::set<std::string> users_of(const Names& names, const Runners& runners);
// The firewall endpoint that closes the ports of such an allocation in the host network. Unset if it has no
// port there.
std::optional<firewall::Endpoint> closed_ports(const model::Allocation& alloc);
inline std::string closed_ports_id(const std::string& alloc) { return "ports-" + alloc; }

}  // namespace core::client::volumes
