// SPDX-License-Identifier: MPL-2.0
// Translates `deploy.placement` and the services' requirements into constraints, and chooses the driver.
#include <algorithm>
#include <tuple>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/container/grants.h"
#include "core/features/compose/job/draft.h"
#include "core/features/compose/job/volume_names.h"

namespace core::compose::drafting {
namespace {

// The pin volume of a service that is no longer in the project. Empty if there is none, or if one of the
// group's own pin volumes exists already.
std::string abandoned_pin(const Draft& draft, const Group& group) {
  auto pins = draft.facts.volumes.value_or(std::set<std::string>());
  std::erase_if(pins, [&](const std::string& name) {
    return !name.starts_with(draft.project.name + "_") || !looks_like_pin_volume(name);
  });
  if (std::ranges::any_of(pins, [&](const std::string& name) { return group.volumes.contains(name); }))
    return {};
  for (const auto* services : {&draft.project.root["services"], &draft.project.inactive})
    for (const auto& service : services->children)
      pins.erase(pin_volume_name(draft.project.name, service.key));
  return pins.empty() ? "" : *pins.begin();
}

// For a group that mounts paths of the node and fits on several nodes. Refuses it if the service may have
// been renamed, because only one of the nodes has its files. Otherwise warns.
void check_open_choice(Draft& draft, const Group& group) {
  const std::string how = " with the constraint node.hostname == NAME in deploy.placement";
  if (const auto pin = abandoned_pin(draft, group); !pin.empty())
    draft.refuse(*group.host_path, "if this service was renamed, its files are on the node of the volume " +
                                       pin + "; choose that node" + how +
                                       ". If it is new, choose any node, or delete that volume");
  else
    draft.warn(
        *group.host_path,
        "several nodes allow paths, and the service stays on the first that it gets; choose one" + how);
}

using Nodes = std::vector<const NodeFacts*>;

// Translates Swarm's name of a node property into Nomad's. Empty if there is no equivalent.
std::string node_property(std::string_view name) {
  for (const std::string_view labels : {"node.labels.", "engine.labels."})
    if (name.starts_with(labels)) return "meta." + std::string(name.substr(labels.size()));
  if (name == "node.hostname") return "node.unique.name";
  if (name == "node.id") return "node.unique.id";
  if (name == "node.platform.os") return "attr.kernel.name";
  return name == "node.platform.arch" ? "attr.cpu.arch" : "";
}

void read_constraint(Draft& draft, Group& group, const Node& written) {
  const std::string_view text = written.text;
  const auto at = std::min(text.find("=="), text.find("!="));
  if (at == text.npos) return draft.refuse(written, "must have the form NAME == VALUE or NAME != VALUE");
  const auto name = ascii::trim(text.substr(0, at));
  std::string value(ascii::trim(text.substr(at + 2)));
  const auto property = node_property(name);
  if (property == "attr.cpu.arch") value = value == "x86_64" ? "amd64" : value == "aarch64" ? "arm64" : value;
  if (name == "node.role")
    draft.warn(written, "has no effect: nodes have no roles; choose them by node.labels or node.hostname");
  else if (property.empty())
    draft.refuse(
        written,
        "can test node.hostname, node.id, node.labels.NAME, node.platform.os and node.platform.arch");
  else
    group.needs.push_back(
        {property, text[at] == '=' ? "=" : "!=", value, &written,
         "no node meets this; a node's labels are its meta, which `nomad node meta apply` sets"});
}

void read_placement(Draft& draft, Group& group, const Node& asked) {
  for (const auto& constraint : draft.take(asked["constraints"]).children)
    read_constraint(draft, group, constraint);
  for (const auto& preference : draft.take(asked["preferences"]).children) {
    const auto property = node_property(preference["spread"].text);
    if (property.empty())
      draft.refuse(preference, "can spread by node.labels.NAME or node.hostname");
    else if (!group.every_node)
      group.block.add("spread").text("attribute", "${" + property + "}");
  }
  if (const auto most = draft.take(asked["max_replicas_per_node"]).integer(); most > 0 && !group.every_node)
    group.block.add("constraint")
        .text("attribute", "${node.unique.id}")
        .text("operator", "distinct_property")
        .text("value", std::to_string(most));
}

// Replaces "DRIVER" with the driver's name. The driver "oci" is configured by the plugin "docker".
std::string for_driver(std::string text, const std::string& driver) {
  constexpr std::string_view kMark = "DRIVER";
  for (const auto* context : {"attr.driver.DRIVER", "plugin \"DRIVER"})
    if (const auto at = text.find(context); at != text.npos)
      text.replace(at + std::string_view(context).size() - kMark.size(), kMark.size(),
                   driver == "oci" && context[0] == 'p' ? "docker" : driver);
  return text;
}

bool meets(const NodeFacts& node, const Need& need, const std::string& driver) {
  const auto attribute = for_driver(need.attribute, driver);
  const auto& values = attribute.starts_with("meta.") ? node.meta : node.attributes;
  const auto found = values.find(attribute.substr(attribute.find('.') + 1));
  const auto value = attribute == "node.unique.name" ? node.name
                     : attribute == "node.unique.id" ? node.id
                     : found != values.end()         ? found->second
                                                     : "";
  if (need.operation != "set_contains_any") return (value == need.value) == (need.operation == "=");
  const auto has = ascii::split(value, ',');
  return std::ranges::any_of(ascii::split(need.value, ','),
                             [&](auto word) { return std::ranges::count(has, word) > 0; });
}

Nodes nodes_with(const Draft& draft, const std::string& driver) {
  Nodes out;
  for (const auto& node : *draft.facts.nodes)
    if (node.attributes.contains("driver." + driver)) out.push_back(&node);
  return out;
}

Nodes meeting_all(Nodes nodes, const Group& group, const std::string& driver) {
  for (const auto& need : group.needs)
    std::erase_if(nodes, [&](const auto* node) { return !meets(*node, need, driver); });
  return nodes;
}

// The grants that the node lacks to run the group. Unset if grants are not enough. Only valid grants are
// returned, since the user will paste them into a root shell.
std::optional<container::Grants> grants_for(const NodeFacts& node, const Group& group,
                                            const std::string& driver) {
  container::Grants out;
  for (const auto& need : group.needs) {
    if (meets(node, need, driver)) continue;
    const auto grant = container::parse_grant(need.grant);
    // If the node allows host paths already and the need is still unmet, the node has no engine socket, and
    // no grant helps.
    if (!grant.ok() ||
        (*grant == "volumes" && node.attributes.contains("driver." + driver + ".volumes.enabled")))
      return std::nullopt;
    out.insert(*grant);
  }
  return out;
}

// Chooses the node that needs the fewest grants, beyond those that other services need there.
void propose_grants(Draft& draft, const Group& group, const Nodes& nodes, const std::string& driver) {
  std::optional<std::tuple<std::size_t, std::string, container::Grants>> best;
  for (const auto* node : nodes) {
    auto grants = grants_for(*node, group, driver);
    if (!grants) continue;
    if (const auto known = draft.missing_grants.find(node->name); known != draft.missing_grants.end())
      for (const auto& grant : known->second) grants->erase(grant);
    if (std::tuple choice(grants->size(), node->name, *grants); !best || choice < *best)
      best = std::move(choice);
  }
  if (best) draft.missing_grants[std::get<1>(*best)].merge(std::get<2>(*best));
}

// Refuses each key whose requirement no node meets, with one reason per key.
void refuse_unmet(Draft& draft, Group& group, const Nodes& nodes, const std::string& driver) {
  propose_grants(draft, group, nodes, driver);
  std::set<const Node*> refused;
  for (const auto& need : group.needs)
    if (std::ranges::none_of(nodes, [&](const auto* node) { return meets(*node, need, driver); }) &&
        refused.insert(need.at).second)
      draft.refuse(*need.at, for_driver(need.lack, driver));
  if (refused.empty())
    draft.refuse(group.owner().node,
                 "some node meets each of its needs and constraints, but none meets all; `nomad compose "
                 "convert` shows them");
}

std::string engine_advice(const std::vector<NodeFacts>& nodes) {
  for (const auto& node : nodes)
    if (!node.oci_health.empty())
      return node.name + " runs neither Docker nor Podman, and says: " + node.oci_health;
  return "install crun, Docker or Podman on one, and run its agent as root";
}

// Prefers the driver "docker", which also runs on nodes without an engine. A node lacks that driver if it has
// only Podman, or an engine that is installed but not running.
std::string choose_driver(Draft& draft, Group& group) {
  if (!draft.facts.nodes || (group.count == 0 && !group.scheduled)) return "docker";
  Texts drivers{"docker", "podman"};
  if (nodes_with(draft, "docker").empty() && nodes_with(draft, "podman").empty()) drivers = {"oci"};
  for (auto& driver : drivers) {
    const auto fitting = meeting_all(nodes_with(draft, driver), group, driver);
    if (fitting.empty()) continue;
    if (driver == "oci")
      draft.warn(draft.project.root["services"],
                 "Docker and Podman run on no node, so the containers run without an engine");
    for (const auto* node : fitting) group.nodes.push_back({node->id});
    if (group.host_path != nullptr && fitting.size() > 1) check_open_choice(draft, group);
    return driver;
  }
  for (auto& driver : drivers)
    if (const auto nodes = nodes_with(draft, driver); !nodes.empty()) {
      refuse_unmet(draft, group, nodes, driver);
      return driver;
    }
  draft.refuse(group.owner().node,
               "no node that is ready can run containers; " + engine_advice(*draft.facts.nodes));
  return "docker";
}

}  // namespace

void draft_placement(Draft& draft, Group& group) {
  for (const auto& service : group.services) read_placement(draft, group, service["deploy"]["placement"]);
  if (group.fixed_port != nullptr && group.count > 1 && !group.volumes.empty() && !group.own_volumes)
    draft.refuse(*group.fixed_port,
                 "only one instance on a node can have this port, and the service's volumes keep all on one "
                 "node; use x-ingress, one replica, or :ro for files of the project");
  const auto driver = choose_driver(draft, group);
  for (auto& service : group.services) service.task.text("driver", driver);
  std::set<std::string> written;
  for (const auto& need : group.needs)
    if (need.constrains && written.insert(need.attribute + need.operation + need.value).second)
      group.block.add("constraint")
          .text("attribute", "${" + for_driver(need.attribute, driver) + "}")
          .text("operator", need.operation)
          .text("value", need.value);
}

}  // namespace core::compose::drafting
