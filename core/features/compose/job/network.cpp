// SPDX-License-Identifier: MPL-2.0
// A group's network: its mode, segments, names and published ports.

#include <algorithm>
#include <format>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/features/compose/job/draft.h"
#include "core/features/network/model/cluster_network.h"
#include "core/model/names/job_rules.h"

namespace core::compose::drafting {
namespace {

constexpr std::string_view kBindingOption = "com.docker.network.bridge.host_binding_ipv4";

// Null if the mode names no service of the project.
const Node* service_in_mode(const Draft& draft, const std::string& mode) {
  const auto name = mode.substr(mode.find(':') + 1);
  for (const auto& service : draft.project.root["services"].children)
    if ((mode.starts_with("service:") && service.key == name) ||
        (mode.starts_with("container:") && service["container_name"].text == name))
      return &service;
  return nullptr;
}

void check_network(Draft& draft, const Node& network) {
  const auto& driver = draft.take(network["driver"]);
  if (driver.text != "bridge" && driver.text != "overlay" && driver.text != "default")
    draft.refuse(driver,
                 "only bridge and overlay networks are supported; publish ports, or use network_mode: host");
  if (draft.take(network["name"]).text == "host")
    draft.refuse(network, "use network_mode: host in the service instead");
  draft.take(network["external"]);
  draft.take(network["attachable"]);
  draft.warn(network["labels"], "has no effect");
  draft.warn(network["ipam"], "has no effect: addresses come from the range of the cluster network");
  draft.warn(network["enable_ipv6"], "has no effect: the cluster network has only IPv4");
  if (draft.take(network["enable_ipv4"]).text == "false")
    draft.refuse(network, "the cluster network has only IPv4; remove enable_ipv4");
  for (const auto& option : draft.take(network["driver_opts"]).children) {
    const bool off = option.text == "false" || option.text == "0";
    if (off && option.key.ends_with("enable_icc"))
      draft.refuse(
          option, "the members of a network always reach each other; give each service a network of its own");
    else if ((off && option.key.ends_with("enable_ip_masquerade")) || option.text == "isolated")
      draft.refuse(option, "is not supported; use `internal: true` for a network without a way out");
    else if (option.key != kBindingOption && option.key != "encrypted")
      draft.warn(option, "has no effect: all networks are parts of the cluster network");
  }
}

void check_name(Draft& draft, const Node& name) {
  if (!model::is_cluster_name(name.text))
    draft.warn(name, "is no host name, so other services cannot find this one by it");
}

// The names under which Docker knows the service's container in each of its networks. Those of replicas
// follow from their index (core/features/network/model/member.cpp).
Texts names_of(const Draft& draft, const Group& group, const Node& service) {
  Texts out{service.key};
  if (is_given(service["container_name"]))
    out.push_back(service["container_name"].text);
  else if (group.count == 1)
    out.push_back(draft.project.name + "-" + service.key + "-1");
  if (is_given(service["hostname"])) out.push_back(service["hostname"].text);
  for (const auto& other : draft.project.root["services"].children)
    for (const auto& link : other["links"].children)
      if (link.text.starts_with(service.key + ":")) out.push_back(link.text.substr(service.key.size() + 1));
  return out;
}

// Docker's networks are known by name to all projects, so each is a shared segment.
void draft_segments(Draft& draft, Group& group, const Node& service, Block& block) {
  const auto& one_off = draft.facts.one_off;
  if (!is_given(service["networks"])) block.add("segment", "bridge").flag("shared");
  for (const auto& use : service["networks"].children) {
    const auto& network = draft.project.root["networks"][use.key];
    check_network(draft, network);
    auto aliases = names_of(draft, group, service);
    const auto segment =
        is_given(network["name"]) ? network["name"].text : draft.project.name + "_" + use.key;
    if (!draft.is_legacy(group.name)) aliases.push_back(service.key + "." + segment);
    for (const auto& alias : draft.take(use["aliases"]).children) {
      aliases.push_back(alias.text);
      check_name(draft, alias);
    }
    std::erase_if(aliases, [](const std::string& name) { return !model::is_cluster_name(name); });
    std::ranges::sort(aliases);
    aliases.erase(std::unique(aliases.begin(), aliases.end()), aliases.end());
    block.add("segment", segment)
        .flag("shared")
        .flag("internal", draft.take(network["internal"]).is_true())
        .list("aliases", one_off && !one_off->use_aliases ? Texts() : aliases);
    draft.refuse_rest(network);
    for (const auto* key : {"ipv4_address", "ipv6_address", "link_local_ips"})
      draft.warn(use[key],
                 "has no effect: the cluster chooses the address; connect to the service by its name");
    for (const auto* key : {"mac_address", "interface_name", "driver_opts", "priority", "gw_priority"})
      draft.warn(use[key], "has no effect: a service has one interface for all its networks");
  }
}

struct Published {
  const Node* at;
  std::string protocol, ip;
  std::int64_t outside = 0, inside = 0, count = 1;
};

std::optional<Published> read_port(Draft& draft, const Node& port, const std::string& usual_ip) {
  const auto& written = draft.take(port)["published"].text;
  const auto first = written.substr(0, written.find('-'));
  Published out{.at = &port,
                .protocol = is_given(port["protocol"]) ? ascii::lower(port["protocol"].text) : "tcp",
                .ip = is_given(port["host_ip"]) ? port["host_ip"].text : usual_ip,
                .outside = parse_integer<std::uint16_t>(first).value_or(first.empty() ? 0 : -1),
                .inside = port["target"].integer()};
  if (out.outside < 0 || out.inside < 1 || out.inside > model::kPortMax) {
    draft.refuse(port, "a port must be a number from 1 to 65535");
  } else if (out.protocol != "tcp" && out.protocol != "udp") {
    draft.refuse(port, "only tcp and udp can be published; use network_mode: host for " + out.protocol);
  } else if (out.ip.find(':') != std::string::npos) {
    draft.warn(port, "is not published: the cluster network has only IPv4");
  } else {
    if (first != written) draft.warn(port, "only the first port of the range is used, " + first);
    return out;
  }
  return std::nullopt;
}

// The reader has expanded port ranges into single ports. This joins consecutive ports into ranges again.
void draft_ports(Draft& draft, Group& group, const Node& service, Block& block) {
  std::string usual_ip = "0.0.0.0";
  for (const auto& use : service["networks"].children)
    if (const auto& ip = draft.project.root["networks"][use.key]["driver_opts"][kBindingOption]; is_given(ip))
      usual_ip = ip.text;
  std::vector<Published> ports;
  std::map<std::pair<std::int64_t, std::string>, Published> fixed;
  for (const auto& entry : group.owner()["ports"].children) {
    const auto port = read_port(draft, entry, usual_ip);
    if (!port) continue;
    if (const auto [earlier, fresh] = fixed.try_emplace({port->outside, port->protocol}, *port);
        !fresh && port->outside > 0) {
      if (earlier->second.ip != port->ip || earlier->second.inside != port->inside)
        draft.refuse(entry,
                     "a port of the node can be published only once; name one address, or none for all");
      continue;
    }
    auto* const last = ports.empty() ? nullptr : &ports.back();
    if (last != nullptr && last->outside > 0 && last->protocol == port->protocol && last->ip == port->ip &&
        last->outside + last->count == port->outside && last->inside + last->count == port->inside)
      ++last->count;
    else
      ports.push_back(*port);
  }
  std::set<std::string> labels;
  for (const auto& port : ports) {
    const auto label = port.outside > 0 ? std::format("{}_{}", port.protocol, port.outside)
                                        : std::format("{}_to_{}", port.protocol, port.inside);
    if (!labels.insert(label).second) continue;
    auto& written = block.add("port", label).flag("publish", port.outside == 0);
    if (port.outside > 0) written.number("static", port.outside);
    written.number("to", port.inside).text("protocol", port.protocol).text("host_ip", port.ip);
    if (port.count > 1) written.number("count", port.count);
    if (port.outside > 0 && group.fixed_port == nullptr) group.fixed_port = port.at;
  }
}

// A host name that stays the same when the container is replaced, because programs such as RabbitMQ store
// their data under it. It looks like a host name that Docker generates.
std::string lasting_hostname(const Draft& draft, const Group& group) {
  if (group.every_node || draft.facts.one_off || draft.is_legacy(group.name)) return "";
  return short_digest(draft.project.name).substr(1) + short_digest(group.name) + "${NOMAD_ALLOC_INDEX}";
}

void draft_names(Draft& draft, Group& group, const Node& owner, Block& block) {
  const bool templated = draft.take(owner["hostname"]).text.find("{{") != std::string::npos;
  const auto hostname = !templated                                       ? literal(owner["hostname"].text)
                        : owner["hostname"].text == "{{.Node.Hostname}}" ? "${attr.unique.hostname}"
                                                                         : "";
  if (hostname.empty())
    draft.warn(owner["hostname"], "has no effect: of Swarm's templates, only {{.Node.Hostname}} is known");
  const auto servers = draft.texts(owner["dns"]), searches = draft.texts(owner["dns_search"]);
  const auto options = draft.texts(owner["dns_opt"]);
  if (!group.on_host) block.text("hostname", hostname.empty() ? lasting_hostname(draft, group) : hostname);
  if (!group.on_host && servers.size() + searches.size() + options.size() > 0)
    block.add("dns").list("servers", servers).list("searches", searches).list("options", options);
  for (auto& service : group.services) {
    if (group.on_host)
      service.config.text("network_mode", "host")
          .text("hostname", hostname)
          .list("dns_servers", servers)
          .list("dns_search_domains", searches)
          .list("dns_options", options);
    service.config.list("extra_hosts", draft.texts(owner["extra_hosts"]));
    check_name(draft, draft.take(service["container_name"]));
    draft.take(service["links"]);
    draft.take(service["expose"]);  // the members of a network reach all ports
    draft.warn(service["domainname"], "has no effect; write the whole name into `hostname`");
    draft.warn(service["mac_address"], "has no effect: the node chooses the address");
    for (const auto& link : draft.take(service["external_links"]).children)
      if (const auto parts = ascii::split(link.text, ':'); parts.front() != parts.back())
        draft.refuse(
            link,
            "cannot give a second name to a service of another project; add the alias to its network there");
  }
  for (const auto& host : owner["extra_hosts"].children)
    if (host.text.ends_with("host-gateway") && !group.on_host)
      draft.warn(host,
                 "a service cannot reach the private ports of its node; use network_mode: host for that");
}

}  // namespace

const Node& network_owner(const Draft& draft, const Node& service) {
  const auto* owner = &service;
  for (auto left = draft.project.root["services"].children.size(); left > 0; --left) {
    const auto* next = service_in_mode(draft, (*owner)["network_mode"].text);
    if (next == nullptr) return *owner;
    owner = next;
  }
  return service;  // a cycle
}

void draft_network(Draft& draft, Group& group) {
  // The owner differs from the group's first service only for `compose run`.
  const auto& owner = network_owner(draft, group.owner().node);
  const auto& mode = owner["network_mode"];
  for (const auto& service : group.services) {
    draft.take(service["network_mode"]);
    if (&service.node == &owner) continue;
    for (const auto* key : {"ports", "hostname", "dns", "dns_search", "dns_opt", "extra_hosts"})
      draft.refuse(service[key], "belongs in the service " + owner.key + ", whose network this one uses");
  }
  if (&owner != &group.owner().node)
    draft.refuse(group.owner()["network_mode"],
                 "a one-off cannot share the network of a running service; use `nomad compose exec`");
  group.on_host = mode.text == "host";
  auto& block = group.block.add("network");
  if (group.on_host || mode.text == "none") {
    block.text("mode", mode.text);
    draft.warn(owner["ports"], "has no effect with network_mode: " + mode.text);
  } else {
    if (mode.text != "bridge" && mode.text != "default")
      draft.refuse(mode,
                   "names no service of this project; move both services into one project, or join an "
                   "external network");
    block.text("mode", "cluster");
    group.needs.push_back(
        {"attr." + std::string(model::kClusterNetworkAttribute), "=", "true", &owner,
         "no node is in the cluster network; run `nomad network enable`, with agents that run as root",
         false});
    draft_ports(draft, group, owner, block);
    draft_segments(draft, group, owner, block);
  }
  draft_names(draft, group, owner, block);
}

}  // namespace core::compose::drafting
