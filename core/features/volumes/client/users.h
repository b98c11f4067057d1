// SPDX-License-Identifier: MPL-2.0
// What the keeper's decisions mean for the node and its allocations.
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
// For each start of a task, since a disk may have been unmounted since the last pass. Changes nothing.
Status check_copies(Disk& disk, const Offers& offers, const model::Allocation& alloc);
// By the allocations that have not ended.
Names names_in_use(const Runners& runners);
// Their tasks cannot start again, since the node does not offer the volumes.
std::vector<RestartAsked> stops_for(const Names& superseded, const Runners& runners);
// The volumes whose tasks get no traffic, because a dump is not loaded yet; and the ids of their allocations.
Names awaiting_dumps(const model::NodeOrders& orders);
Names awaiting_dumps(Disk& disk);
std::set<std::string> users_of(const Names& names, const Runners& runners);
// What closes such an allocation if it is in the network of its node. Unset if it has no port there.
std::optional<firewall::Endpoint> closed_ports(const model::Allocation& alloc);
inline std::string closed_ports_id(const std::string& alloc) { return "ports-" + alloc; }

}  // namespace core::client::volumes
