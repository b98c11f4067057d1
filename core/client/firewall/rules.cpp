// SPDX-License-Identifier: MPL-2.0
#include "core/client/firewall/rules.h"

#include <string_view>

#include <algorithm>
#include <format>

#include "core/base/text/join.h"
#include "core/client/firewall/cluster_part.h"

namespace core::client::firewall {
namespace {

using RuleTexts = std::vector<std::string>;

// The bridges of container engines and hypervisors, which have rules of their own for their guests.
constexpr std::string_view kGuestBridges[] = {"docker*", "br-*",   "podman*", "cni*",
                                              "virbr*",  "lxcbr*", "lxdbr*",  "incusbr*"};

const char* header_of(Family family) { return family == Family::ipv4 ? "ip" : "ip6"; }
const char* proto_of(Family family) { return family == Family::ipv4 ? "ipv4" : "ipv6"; }

std::string port_match(const PortMapping& port, Family family) {
  const auto where = port.ip.empty() ? std::format("meta nfproto {} fib daddr type local", proto_of(family))
                                     : std::format("{} daddr {}", header_of(family), port.ip);
  const auto numbers = port.count > 1 ? std::format("{}-{}", port.host, port.host + port.count - 1)
                                      : std::to_string(port.host);
  return std::format("{} {} dport {}", where, port.protocol, numbers);
}

// Given a range of ports to translate to, the kernel would choose any of them. So a range that moves is a
// map.
std::string translation(const PortMapping& port, Family family, const std::string& address) {
  const auto to = std::format("dnat {} to ", header_of(family));
  if (port.host == port.inside) return to + address;
  if (port.count == 1)
    return to + (family == Family::ipv4 ? address : "[" + address + "]") + ":" + std::to_string(port.inside);
  std::string pairs;
  for (std::int64_t i = 0; i < port.count; ++i)
    pairs += std::format("{}{} : {} . {}", i == 0 ? "" : ", ", port.host + i, address, port.inside + i);
  return std::format("dnat {} addr . port to {} dport map {{ {} }}", header_of(family), port.protocol, pairs);
}

bool applies_to(const PortMapping& port, Family family) {
  return port.ip.empty() || family_of(port.ip) == family;
}

RuleTexts published_rules(const Settings& settings, const std::vector<Endpoint>& endpoints) {
  RuleTexts out;
  for (const auto family : kFamilies) {
    for (const auto& port : settings.own_ports)
      if (applies_to(port, family)) out.push_back(port_match(port, family) + " return");
    for (const auto& endpoint : endpoints)
      for (const auto& port : endpoint.ports) {
        if (!endpoint.needs_table() || endpoint.address[family].empty() || !applies_to(port, family))
          continue;
        const auto spared = family == Family::ipv4 && spares_local_resolvers(port)
                                ? std::format("ip daddr != {{ {} }} ", join(kLocalResolvers, ", "))
                                : "";
        out.push_back(spared + port_match(port, family) + " " +
                      translation(port, family, endpoint.address[family]));
      }
  }
  return out;
}

// A job in the host's network could name these ports without listening, and so open them to all groups.
RuleTexts never_open_rules(const Settings& settings) {
  RuleTexts out{"tcp dport 22 goto refuse"};
  for (const auto& port : settings.own_ports)
    out.push_back(std::format("{} dport {} goto refuse", port.protocol, port.host));
  return out;
}

// For the groups that must not reach the containers and virtual machines of their node. The name of an uplink
// may look like that of an engine's bridge, so public addresses stay open there.
RuleTexts refuse_guests_rules(const std::vector<Endpoint>& endpoints) {
  RuleTexts out{std::format("oifgroup {} goto refuse", kInterfaceGroup)};
  for (const auto& endpoint : endpoints)
    if (!endpoint.needs_table() && !endpoint.address.ipv4.empty())
      out.push_back(std::format("ip daddr {} goto refuse", endpoint.address.ipv4));
  out.emplace_back("ip daddr != { 10.0.0.0/8, 100.64.0.0/10, 172.16.0.0/12, 192.168.0.0/16 } return");
  for (const auto name : kGuestBridges) out.push_back(std::format(R"(oifname "{}" goto refuse)", name));
  return out;
}

RuleTexts masquerade_rules(const Settings& settings) {
  RuleTexts out{std::format(R"(ip saddr 127.0.0.0/8 oifname "{}" masquerade)", settings.bridge)};
  for (const auto family : kFamilies) {
    const auto& subnet = settings.subnet[family];
    if (subnet.empty()) continue;
    const auto* header = header_of(family);
    out.push_back(std::format(R"({0} saddr {1} {0} daddr != {1} oifname != "{2}" masquerade)", header, subnet,
                              settings.bridge));
    // Otherwise the answer would cross the bridge directly, and come from an address that was not asked.
    out.push_back(std::format("{0} saddr {1} {0} daddr {1} ct status dnat masquerade", header, subnet));
  }
  return out;
}

RuleTexts forward_rules(const Settings& settings, ByFamily<bool> guarded) {
  RuleTexts out{
      std::format("meta mark & {0:#x} != 0 meta mark set meta mark & {1:#x} accept", kAdmittedMark,
                  ~kAdmittedMark),
      "ct state established,related accept", "ct status dnat accept",
      std::format(R"(iifname "{}" accept)", settings.bridge),
      std::format(R"(oifname "{}" {})", settings.bridge, settings.direct_routing ? "accept" : "drop")};
  for (const auto family : kFamilies)
    if (guarded[family]) out.push_back(std::format("meta nfproto {} jump no_router", proto_of(family)));
  return out;
}

RuleTexts closed_rules(const std::vector<Endpoint>& endpoints) {
  RuleTexts out;
  for (const auto& endpoint : endpoints)
    for (const auto family : kFamilies)
      if (const auto& address = endpoint.address[family]; endpoint.closed && !address.empty())
        for (const char* verdict : {"meta l4proto tcp reject with tcp reset", "drop"})
          out.push_back(std::format("{0} daddr {1} {0} saddr != {1} ct direction original {2}",
                                    header_of(family), address, verdict));
  return out;
}

// Before any translation, also that of an engine. Senders repeat what is dropped.
RuleTexts closed_host_rules(const Settings& settings, const std::vector<Endpoint>& endpoints) {
  // A job could name these without listening.
  const auto is_vital = [&](const PortMapping& port) {
    return overlap(port, {22, 22, "tcp", ""}) ||
           std::ranges::any_of(settings.own_ports, [&](const auto& own) { return overlap(own, port); });
  };
  RuleTexts out;
  for (const auto& endpoint : endpoints)
    for (const auto& port : endpoint.ports)
      for (const auto family : kFamilies)
        if (endpoint.origin == Endpoint::Origin::closed_host && applies_to(port, family) && !is_vital(port))
          out.push_back(R"(iifname != "lo" ct direction original )" + port_match(port, family) + " drop");
  return out;
}

RuleTexts no_router_rules(const std::vector<Endpoint>& endpoints, bool in_cluster) {
  RuleTexts out{std::format("iifgroup {} accept", kInterfaceGroup),
                std::format("oifgroup {} accept", kInterfaceGroup),
                // With br_netfilter, frames that only cross some bridge come here too.
                R"(meta iifkind "bridge" fib daddr . iif oif exists accept)"};
  if (in_cluster)
    for (const char way : {'i', 'o'})
      out.push_back(std::format("{}ifgroup {} accept", way, kClusterInterfaceGroup));
  for (const auto name : kGuestBridges) out.push_back(std::format(R"(iifname "{}" accept)", name));
  for (const auto& endpoint : endpoints)
    for (const auto family : kFamilies) {
      const auto& address = endpoint.address[family];
      if (endpoint.needs_table() || address.empty()) continue;
      out.push_back(std::format("{} saddr {} fib saddr . iif oif exists accept", header_of(family), address));
      out.push_back(std::format("{} daddr {} accept", header_of(family), address));
    }
  out.emplace_back("drop");
  return out;
}

std::string element_changes(const std::string& table, const ClusterPart* before, const ClusterPart* now) {
  static const Elements::mapped_type kNone;
  if (now == nullptr || before == now) return "";
  std::string out;
  for (const auto& [set, wanted] : now->elements) {
    const auto& old = before == nullptr ? kNone : before->elements.at(set);
    const auto add = [&, &name = set](const char* verb, const auto& from, const auto& unless_in,
                                      bool with_values) {
      std::string list;
      for (const auto& element : from)
        if (const auto same = unless_in.find(element.first); same == unless_in.end() || *same != element)
          list += (list.empty() ? "" : ", ") + element.first +
                  (with_values && !element.second.empty() ? " : " + element.second : "");
      if (!list.empty()) out += std::format("{} element inet {} {} {{ {} }}\n", verb, table, name, list);
    };
    add("delete", old, wanted, false);
    add("add", wanted, old, true);
  }
  return out;
}

std::string script_changes(const std::string& table, std::string Table::*script, const Table* before,
                           const Table& now) {
  if (before != nullptr && before->*script == now.*script)
    return element_changes(table, before->cluster.get(), now.cluster.get());
  return now.*script + element_changes(table, nullptr, now.cluster.get());
}

}  // namespace

bool overlap(const PortMapping& a, const PortMapping& b) {
  return a.protocol == b.protocol && (a.ip.empty() || b.ip.empty() || a.ip == b.ip) &&
         a.host < b.host + b.count && b.host < a.host + a.count;
}

Table no_table(const Settings& settings) {
  Table out;
  for (const auto* name : {&settings.former_table, &settings.table})  // only what exists can be deleted
    if (!name->empty()) out.script += std::format("add table inet {0}\ndelete table inet {0}\n", *name);
  return out;
}

std::string chain_text(std::string_view name, std::string_view hook, const std::vector<std::string>& rules) {
  auto out = std::format("  chain {} {{\n", name);
  if (!hook.empty()) out += std::format("    type {}; policy accept;\n", hook);
  for (const auto& rule : rules) out += "    " + rule + "\n";
  return out + "  }\n";
}

Table table_of(const Settings& settings, const std::vector<Endpoint>& endpoints, ByFamily<bool> guarded,
               const std::shared_ptr<const ClusterPart>& cluster) {
  auto out = no_table(settings);
  out.cluster = cluster;
  out.rules = cluster ? cluster->rules : 0;
  auto body = cluster ? cluster->text : "";
  const auto chain = [&](std::string_view name, std::string_view hook, const RuleTexts& rules) {
    body += chain_text(name, hook, rules);
    out.rules += rules.size();
  };
  if (cluster) chain("never_open", "", never_open_rules(settings));
  if (cluster) chain("refuse_guests", "", refuse_guests_rules(endpoints));
  auto published = published_rules(settings, endpoints);
  if (cluster && cluster->site.port != 0)
    published.insert(published.begin(), std::format("udp dport {} return", cluster->site.port));
  chain("published", "", published);
  chain("no_router", "", no_router_rules(endpoints, cluster != nullptr));
  // Ports on 127.0.0.1 need route_localnet on the bridge, which would open the node's loopback to tasks.
  chain("loopback", "filter hook prerouting priority -300",
        {std::format(R"(iifname "{}" ip daddr 127.0.0.0/8 drop)", settings.bridge),
         std::format(R"(iifname "{}" ip saddr 127.0.0.0/8 drop)", settings.bridge)});
  // The priorities put translation before that of iptables, and filtering after NOMAD-ADMIN.
  chain("prerouting", "nat hook prerouting priority -101",
        {"ip daddr 127.0.0.0/8 return", "ip6 daddr ::1 return", "jump published"});
  chain("output", "nat hook output priority -101", {"ip6 daddr ::1 return", "jump published"});
  chain("postrouting", "nat hook postrouting priority 99", masquerade_rules(settings));
  if (const auto closed = closed_rules(endpoints); !closed.empty())
    chain("closed", "filter hook forward priority -5", closed);
  if (const auto closed = closed_host_rules(settings, endpoints); !closed.empty())
    chain("closed_host", "filter hook prerouting priority -150", closed);
  // The copy lacks the last chain, because only one chain can take the mark of NOMAD-ADMIN.
  // A node without groups needs it too: its proxy's connections would lose their tracking entries.
  if (cluster && (cluster->has_groups || !cluster->site.device.empty()))
    out.held_script = std::format(
        "add table inet {0} {{ flags owner; }}\ndelete table inet {0}\ntable inet {0} {{\n  flags "
        "owner\n{1}}}\n",
        held_table(settings), body + cluster->held_text);
  chain("forward", "filter hook forward priority 5", forward_rules(settings, guarded));
  out.script += std::format("table inet {} {{\n{}}}\n", settings.table, body);
  return out;
}

std::string table_changes(const Settings& settings, const Table* before, const Table& now) {
  return script_changes(settings.table, &Table::script, before, now);
}

std::string held_table(const Settings& settings) { return settings.table + "-held"; }

std::string held_table_changes(const Settings& settings, const Table* before, const Table& now) {
  return script_changes(held_table(settings), &Table::held_script, before, now);
}

}  // namespace core::client::firewall
