// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/removal/machines.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/text/url.h"
#include "core/server/cluster/problems.h"

namespace core::server {
namespace {

constexpr std::size_t kShortMachineId = 8;

// The pointers lead into an Inventory.
struct MachineParts {
  const ClusterMember* member = nullptr;
  const ListedNode* node = nullptr;
  const ServerHealth* server = nullptr;

  std::string server_name() const { return server->name.substr(0, server->name.rfind('.')); }  // no region
  model::MachineIds ids() const {
    return {.name = node != nullptr     ? node->name
                    : member != nullptr ? member->name
                                        : server_name(),
            .member = member != nullptr ? member->id : "",
            .node = node != nullptr ? node->id : NodeId{},
            .server = server != nullptr ? server->id : ServerId{}};
  }
  bool is_named(std::string_view name) const {
    return (node != nullptr && node->name == name) || (member != nullptr && member->name == name) ||
           (server != nullptr && server_name() == name);
  }
};

HostPort endpoint_of(const std::string& address) {
  const auto parsed = parse_host_port(address, 1);
  return parsed.ok() ? *parsed : HostPort{address, 1};
}

// Attaches each of `parts` to the first machine that lacks such a part and for which `fits` holds. The other
// parts stay in `parts`.
template <class Part, class Fits>
void attach_parts(std::vector<const Part*>& parts, std::vector<MachineParts>& machines,
                  const Part* MachineParts::*slot, Fits fits) {
  std::erase_if(parts, [&](const Part* part) {
    const auto at = std::ranges::find_if(
        machines, [&](const MachineParts& machine) { return !(machine.*slot) && fits(machine, *part); });
    if (at != machines.end()) (*at).*slot = part;
    return at != machines.end();
  });
}

// A member's record normally names its node. That of a member which has not been in contact since release 0.3
// does not. It gets the newest unattached node with its address, or else with its name.
void attach_nodes(const Inventory& inventory, std::vector<MachineParts>& machines) {
  std::map<NodeId, MachineParts*> bound;
  for (auto& machine : machines) bound.try_emplace(machine.member->node, &machine);
  std::vector<const ListedNode*> nodes;
  for (const auto& node : inventory.nodes)
    if (const auto at = bound.find(node.id); at != bound.end())
      at->second->node = &node;
    else
      nodes.push_back(&node);
  std::ranges::stable_sort(nodes, std::greater(), &ListedNode::create_index);
  attach_parts(nodes, machines, &MachineParts::node, [](const MachineParts& machine, const ListedNode& node) {
    return machine.member->node.empty() && machine.member->address == node.address;
  });
  for (const bool same_host : {true, false})
    attach_parts(nodes, machines, &MachineParts::node, [&](const MachineParts& machine, const auto& node) {
      return machine.member->node.empty() && machine.member->name == node.name &&
             (!same_host || endpoint_of(machine.member->address).host == endpoint_of(node.address).host);
    });
  for (const auto* node : nodes) machines.push_back({.node = node});
}

// Matches servers to machines by address first: `cluster join` sets the RPC port to the HTTP port plus one.
// Then it matches by name, but never to a client, which could have taken a server's name.
void attach_servers(const Inventory& inventory, std::vector<MachineParts>& machines) {
  std::vector<const ServerHealth*> servers;
  for (const auto& server : inventory.servers) servers.push_back(&server);
  attach_parts(servers, machines, &MachineParts::server, [](const MachineParts& machine, const auto& server) {
    if (machine.member == nullptr || machine.member->role != MemberRole::server) return false;
    const auto http = endpoint_of(machine.member->address), rpc = endpoint_of(server.address);
    return http.host == rpc.host && http.port + 1 == rpc.port;
  });
  attach_parts(servers, machines, &MachineParts::server, [](const MachineParts& machine, const auto& server) {
    return (machine.member == nullptr || machine.member->role == MemberRole::server) &&
           machine.is_named(MachineParts{.server = &server}.server_name());
  });
  for (const auto* server : servers) machines.push_back({.server = server});
}

std::vector<MachineParts> machines_in(const Inventory& inventory) {
  std::vector<MachineParts> machines;
  for (const bool removed : {false, true})
    for (const auto& member : inventory.members)
      if (member.removed == removed) machines.push_back({.member = &member});
  attach_nodes(inventory, machines);
  attach_servers(inventory, machines);
  std::erase_if(machines, [](const MachineParts& machine) {
    return machine.member != nullptr && machine.member->removed && !machine.node && !machine.server;
  });
  return machines;
}

bool has_machine_id(const model::MachineIds& machine, std::string_view text, bool whole) {
  return !text.empty() &&
         std::ranges::any_of(std::array{&machine.member, &machine.node.text, &machine.server.text},
                             [&](const std::string* id) {
                               return whole ? *id == text
                                            : text.size() >= kShortMachineId && id->starts_with(text);
                             });
}

// The machines that `text` refers to. A full id takes precedence, since a machine can choose any name.
std::vector<MachineParts> machines_meant(const std::vector<MachineParts>& machines, std::string_view text) {
  std::vector<MachineParts> exact, others;
  for (const auto& machine : machines) {
    const auto ids = machine.ids();
    if (has_machine_id(ids, text, true)) exact.push_back(machine);
    if (machine.is_named(text) || has_machine_id(ids, text, false)) others.push_back(machine);
  }
  if (!exact.empty()) return exact;
  // A machine that was set up again also has a revoked member, which is ignored here. Autopilot removes that
  // member's old server.
  std::set<std::string> in_use;
  for (const auto& machine : others)
    if (machine.member && !machine.member->removed) in_use.insert(machine.member->address);
  std::erase_if(others, [&](const MachineParts& machine) {
    return machine.member && machine.member->removed && !machine.node &&
           in_use.contains(machine.member->address);
  });
  return others;
}

Error ambiguous_machine(const std::vector<MachineParts>& machines) {
  auto text = std::to_string(machines.size()) + " machines match; give one of these IDs instead:";
  for (const auto& machine : machines) {
    const auto ids = machine.ids();
    text += "\n  " + (machine.node ? "node " + ids.node.text : ids.id()) + " (" + ids.name + " at " +
            (machine.member ? machine.member->address
             : machine.node ? machine.node->address
                            : machine.server->address) +
            (machine.member && machine.member->removed ? ", certificate revoked)" : ")");
  }
  return invalid(std::move(text));
}

// The plan for a machine that is known only from the record of its removal. If the name was reused, the
// latest removal counts.
Result<RemovalPlan> plan_of_removed(const Inventory& inventory, std::string_view text) {
  const model::Removal* found = nullptr;
  for (const auto& removal : inventory.removals)
    if (removal.stage != model::RemovalStage::stopped &&
        (removal.machine.name == text || has_machine_id(removal.machine, text, false)) &&
        (found == nullptr || found->changed.at < removal.changed.at))
      found = &removal;
  if (found == nullptr)
    return invalid("no machine has this name; `nomad cluster members` lists the machines");
  RemovalPlan plan;
  plan.machine = found->machine;
  plan.under_way = found->active();
  plan.done = !plan.under_way;
  return plan;
}

}  // namespace

Inventory inventory_of(const model::StateView& view, std::vector<ServerHealth> servers) {
  for (auto& missed : missed_servers(view))
    if (std::ranges::none_of(
            servers, [&](const ServerHealth& one) { return one.id == missed.id || one.name == missed.name; }))
      servers.push_back(std::move(missed));
  Inventory out{members_of(view), {}, std::move(servers), model::removals_of(view)};
  view.each_node([&](const model::NodePtr& node) {
    out.nodes.push_back({node->id, node->name, node->http_addr, node->create_index});
  });
  return out;
}

Result<RemovalPlan> plan_removal(const Inventory& inventory, std::string_view text) {
  const auto machines = machines_in(inventory);
  const auto meant = machines_meant(machines, text);
  if (meant.empty()) return plan_of_removed(inventory, text);
  if (meant.size() > 1) return ambiguous_machine(meant);
  const auto& machine = meant.front();
  RemovalPlan plan;
  plan.machine = machine.ids();
  if (machine.member != nullptr) {
    plan.holds_keys = machine.member->role == MemberRole::server;
    plan.address = machine.member->address;
  }
  plan.under_way = std::ranges::any_of(inventory.removals, [&](const model::Removal& removal) {
    return removal.active() && removal.machine.id() == plan.machine.id();
  });
  std::size_t voters = 0, healthy = 0;
  for (const auto& other : machines) {
    if (other.server == nullptr || other.server == machine.server || !other.server->voter) continue;
    ++voters;
    if (!other.server->healthy) continue;
    ++healthy;
    if (other.member != nullptr) plan.other_server = other.member->address;
  }
  if (!plan.under_way && machine.server != nullptr && healthy * 2 <= voters)
    return invalid("no majority of healthy servers would be left");
  return plan;
}

}  // namespace core::server
