// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/ports.h"

#include <algorithm>

#include "cli/features/compose/project/requests.h"
#include "core/api/diff.h"
#include "core/model/network/checked_ports.h"

namespace cli::project {
namespace {

struct GroupUpdates {
  std::map<std::string, core::model::DesiredUpdates> groups;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DesiredTGUpdates", &GroupUpdates::groups);
  }
};

struct NamedNode {
  std::string name;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &NamedNode::name);
  }
};

// Empty if the ports are free, or if the node cannot be asked. A node that answers checks them again before
// it stops a container.
std::string port_trouble(const Call& call, const core::NodeId& node, const core::model::PortsToCheck& asked) {
  constexpr auto kFailing = "cannot check the ports";
  const auto reply =
      ask_aloud(call, "node " + call.id(node.text) + " to check its ports", [&](const Call& one) {
        return one.put(kFailing, "/v1/client/ports", core::to_json(asked), {{"node_id", node.text}});
      });
  if (!reply.ok()) return "";
  const auto taken = call.shown<core::model::TakenPort>(kFailing, reply->body.root());
  return taken.ok() ? taken->trouble : "";
}

// The nodes, by name, on which an instance of the group could not start. An update keeps each running
// instance on its node. A new one may get any of `suitable`.
std::map<std::string, std::string> blocked_nodes(const Call& call, const core::compose::Progress* running,
                                                 const std::string& group,
                                                 const std::vector<core::NodeId>& suitable,
                                                 const core::model::PortsToCheck& asked) {
  std::map<core::NodeId, std::string> homes;
  if (running != nullptr)
    for (const auto& alloc : running->allocs)
      if (alloc.task_group == group && !alloc.terminal() &&
          (suitable.empty() || std::ranges::count(suitable, alloc.node_id) > 0))
        homes[alloc.node_id] = alloc.node_name;
  std::map<std::string, std::string> out;
  for (const auto& [node, name] : homes)
    if (auto trouble = port_trouble(call, node, asked); !trouble.empty()) out[name] = std::move(trouble);
  if (!homes.empty()) return out;
  for (const auto& node : suitable) {
    auto trouble = port_trouble(call, node, asked);
    if (trouble.empty()) return {};
    const auto named = call.read<NamedNode>("Error querying node", "/v1/node/" + node.text);
    out[named.ok() ? named->name : node.text] = std::move(trouble);
  }
  return out;
}

// A program that moves out of the host's network most likely listens there on the ports of its container.
void drop_own_ports(const core::model::TaskGroup* old, std::vector<core::model::Port>& ports) {
  if (old == nullptr || old->count == 0 ||
      !std::ranges::all_of(old->networks, &core::model::NetworkResource::is_host))
    return;
  std::erase_if(ports, [](const core::model::Port& port) { return port.to == 0 || port.to == port.value; });
}

}  // namespace

core::Status check_ports(const Call& call, const core::compose::Progress* running,
                         const core::compose::Translation& next, const Reply& plan, bool dry_run) {
  const auto annotations = plan.body.root().find("Annotations");
  if (!annotations.present) return core::ok_status();
  TRY(const auto updates, call.shown<GroupUpdates>("Error during plan", annotations.value));
  std::string text, doubtful;
  bool stops = false;
  for (const auto& [name, update] : updates.groups) {
    stops = stops || update.destructive + update.stop > 0;
    const auto* group = next.job.group(name);
    if (group == nullptr || update.destructive + update.place == 0) continue;
    core::model::PortsToCheck asked{core::model::checked_ports(nullptr, next.job, *group)};
    // Nobody knows all ports of a container in the host's network, so one that is taken may become free.
    const bool leaves_host =
        running != nullptr && core::model::checked_ports(&running->job, next.job, *group).empty();
    if (leaves_host) drop_own_ports(running->job.group(name), asked.ports);
    if (asked.ports.empty()) continue;
    const auto suitable = next.nodes.contains(name) ? next.nodes.at(name) : std::vector<core::NodeId>();
    // A further replica cannot share the node of a running one.
    const auto* replaced = update.destructive > 0 ? running : nullptr;
    for (const auto& [node, trouble] : blocked_nodes(call, replaced, name, suitable, asked))
      (leaves_host ? doubtful : text) += "Service " + core::quoted(name) +
                                         (leaves_host ? " may not" : " cannot") + " start on node " +
                                         core::quoted(node) + ": " + trouble + "\n";
  }
  if (!doubtful.empty())
    call.err("Warning: " + doubtful +
             "It starts only if the port is one of a container that leaves the host's network. 'ss -tulpn' "
             "on the node names the program.");
  if (text.empty()) return core::ok_status();
  text +=
      "'ss -tulpn' on the node names the program. Free the port, or publish another. If the ingress has it, "
      "use x-ingress instead.";
  if (dry_run || stops) return core::Error{core::Errc::conflict, text + "\nNothing was changed."};
  call.err("Warning: " + text);
  return core::ok_status();
}

}  // namespace cli::project
