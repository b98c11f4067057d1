// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/names/cluster_rules.h"

#include <format>

#include "core/base/digests/digest.h"
#include "core/base/text/join.h"
#include "core/features/network/model/isolation.h"

namespace core::client::firewall {
namespace {

using model::ipv4_text;

// Names with up to this many backends need no new chain, and so no new table.
constexpr std::size_t kUsualBackends = 8;
// The conntrack mark of a connection that our own rules refuse.
constexpr std::uint32_t kRefusedMark = 0x1000;
constexpr const char* kWithPorts = "meta l4proto { tcp, udp }";

// Names of sets and chains must not have text from jobs.
std::string nft_name(const char* prefix, const std::string& text) {
  return prefix + hex(sha256(text).substr(0, 10));
}

std::string ports_match(const std::vector<std::int64_t>& ports) {
  const std::set<std::int64_t> distinct(ports.begin(), ports.end());
  return ports.empty() ? "" : std::format(" {} th dport {{ {} }}", kWithPorts, join(distinct, ", "));
}

// Matches the address that any node has in the range. `field`: "saddr" or "daddr".
std::string node_match(const ClusterSite& site, const char* field) {
  return std::format("ip {0} {1} ip {0} & {2} == 0.0.0.1", field, site.range.text(),
                     ipv4_text(static_cast<model::Ipv4>(site.subnet.size() - 1)));
}

class ClusterWriter {
 public:
  explicit ClusterWriter(const ClusterRules& rules)
      : rules_(rules),
        out_{rules.site, !rules.groups.empty()},
        range_(rules.site.range.text()),
        services_(rules.site.services.text()),
        subnet_(rules.site.subnet.text()),
        own_(ipv4_text(rules.site.address())),
        tunnel_("\"" + (rules.site.device.empty() ? "lo" : rules.site.device) + "\""),
        from_group_(std::format("iifgroup {}", kClusterInterfaceGroup)),
        from_node_(node_match(rules.site, "saddr")),
        note_(std::format("{} update @{} {{ ip saddr . ip daddr . th dport }}", kWithPorts, kRefusedSet)) {}

  ClusterPart take() {
    write_sets();
    chain("refuse", "",
          {note_, std::format("ct mark set ct mark | {:#x}", kRefusedMark),
           "reject with icmpx admin-prohibited"});
    write_admissions();
    write_names();
    write_borders();
    write_isolation();
    write_filters();
    return std::move(out_);
  }

 private:
  using Texts = std::vector<std::string>;
  std::map<std::string, std::string>& declare(const char* kind, const std::string& name, const char* type) {
    out_.text += std::format("  {} {} {{ {}; }}\n", kind, name, type);
    return out_.elements[name];
  }
  void chain(const std::string& name, std::string_view hook, const Texts& rules) {
    out_.text += chain_text(name, hook, rules);
    out_.rules += rules.size();
  }

  void write_sets() {
    declare("set", kRefusedSet,
            "type ipv4_addr . ipv4_addr . inet_service; flags dynamic,timeout; timeout 10s; size 1024");
    auto& members = declare("set", "members", "type ipv4_addr");
    for (const auto address : rules_.members) members[ipv4_text(address)];
    for (const auto& [audience, addresses] : rules_.audiences) {
      auto& elements = declare("set", nft_name("from_", audience), "type ipv4_addr");
      for (const auto address : addresses) elements[ipv4_text(address)];
    }
    auto& internal = declare("set", "internal_groups", "type ipv4_addr");
    auto& isolated = declare("set", "isolated_groups", "type ipv4_addr");
    auto& closed = declare("set", "closed_to_nodes", "type ipv4_addr");
    auto& exempt = declare("set", "exempt_ports", "type ipv4_addr . inet_service");
    auto& loops = declare("set", "loops", "type ipv4_addr . ipv4_addr");
    for (const auto& [address, group] : rules_.groups) {
      if (group.internal) internal[ipv4_text(address)];
      if (group.isolated) isolated[ipv4_text(address)];
      if (!group.reaches_nodes) closed[ipv4_text(address)];
      if (group.exempt_port != 0) exempt[std::format("{} . {}", ipv4_text(address), group.exempt_port)];
      loops[std::format("{0} . {0}", ipv4_text(address))];
    }
    auto& nodes = declare("set", "node_addresses", "type ipv4_addr");
    for (const auto address : rules_.node_addresses) nodes[ipv4_text(address)];
    auto& ports = declare("set", "open_ports", "type inet_service");
    auto& places = declare("set", "open_places", "type ipv4_addr . inet_service");
    for (const auto& [address, port] : rules_.open_ports)
      address == 0 ? ports[std::to_string(port)] : places[std::format("{} . {}", ipv4_text(address), port)];
  }

  // Groups that admit the same share a chain.
  void write_admissions() {
    std::map<std::string, Texts> chains;
    auto& groups = declare("map", "groups", "type ipv4_addr : verdict");
    for (const auto& [address, group] : rules_.groups) {
      Texts rules;
      for (const auto& one : group.admitted)
        rules.push_back("ip saddr @" + nft_name("from_", one.audience) + ports_match(one.ports) + " accept");
      if (!group.ingress_ports.empty())
        rules.push_back(from_node_ + ports_match(group.ingress_ports) + " accept");
      const auto name = nft_name("admit_", join(rules, "\n"));
      chains.emplace(name, std::move(rules));
      groups[ipv4_text(address)] = "jump " + name;
    }
    for (const auto& [name, rules] : chains) chain(name, "", rules);
    chain("to_group", "",
          {"ct status dnat ct original ip daddr != " + services_ + " accept",  // a published port
           "ct state invalid drop", "ip daddr vmap @groups", "ip saddr @members goto refuse",
           from_node_ + " goto refuse", "drop"});
  }

  // nft 1.0.2 refuses numgen in a concatenation, so each position in the lists of backends has its own map.
  void write_picks(const std::set<std::size_t>& counts) {
    Texts choices;
    for (std::size_t i = 0; i < *counts.rbegin(); ++i) {
      declare("map", std::format("backends_{}", i), "type ipv4_addr : ipv4_addr");
      chain(std::format("to_backend_{}", i), "", {std::format("dnat ip to ip daddr map @backends_{}", i)});
      choices.push_back(std::format("{0} : goto to_backend_{0}", i));
      if (counts.contains(i + 1))
        chain(std::format("pick_{}", i + 1), "",
              {std::format("numgen random mod {} vmap {{ {} }}", i + 1, join(choices, ", "))});
    }
  }

  void write_names() {
    auto& names = declare("map", "names", "type ipv4_addr : verdict");
    auto& idle = declare("set", "idle_names", "type ipv4_addr");
    std::set<std::size_t> counts;
    for (std::size_t count = 1; count <= kUsualBackends; ++count) counts.insert(count);
    for (const auto& [address, list] : rules_.backends) {
      const auto text = ipv4_text(address);
      if (list.empty()) {
        idle[text];
        continue;
      }
      counts.insert(list.size());
      names[text] = std::format("goto pick_{}", list.size());
      for (std::size_t i = 0; i < list.size(); ++i) {
        out_.elements[std::format("backends_{}", i)][text] = ipv4_text(list[i]);
        out_.translations.emplace(address, list[i]);
      }
    }
    write_picks(counts);
    Texts rules{from_group_ + " ip daddr vmap @names"};
    if (rules_.dns_port != 0)
      rules.push_back(std::format("{0} ip daddr {1} {2} th dport 53 dnat ip to {1}:{3}", from_group_, own_,
                                  kWithPorts, rules_.dns_port));
    const auto to_spare =
        std::format("{} ip daddr {}", from_group_, ipv4_text(spare_resolver(rules_.site.address())));
    if (rules_.node_resolver != 0)
      rules.push_back(std::format("{} {} th dport 53 dnat ip to {}", to_spare, kWithPorts,
                                  ipv4_text(rules_.node_resolver)));
    // After connection tracking, or the refusal would not be let through to the group.
    if (rules_.dns_port != 0)
      out_.held_text = chain_text("agent_answers", "filter hook prerouting priority -190",
                                  {to_spare + " udp dport 53 reject"});
    chain("cluster_names", "nat hook prerouting priority -102", rules);
    // The sender repeats a dropped packet, and so waits for the first instance that is ready.
    chain("cluster_waits", "filter hook prerouting priority -90",
          {"ip daddr " + services_ + " ip daddr != @idle_names drop"});
    // Hairpin NAT: a group that connects to itself by name would otherwise answer without passing the node.
    chain("cluster_sources", "nat hook postrouting priority 98",
          {"ip saddr . ip daddr @loops masquerade",
           std::format("ip saddr {} ip daddr != {} masquerade", subnet_, range_),
           std::format("ip saddr 127.0.0.0/8 oifgroup {} masquerade", kClusterInterfaceGroup)});
  }

  // Addresses of the range exist only behind the groups' devices and the tunnels.
  void write_borders() {
    const auto other = [&](char way) {
      return std::format(R"({0}ifgroup != {1} {0}ifname != {2} {0}ifname != "lo")", way,
                         kClusterInterfaceGroup, tunnel_);
    };
    Texts entry{from_group_ + " meta nfproto ipv6 drop",
                from_group_ + " fib saddr . iif oif missing drop",
                from_group_ + " ip daddr 127.0.0.0/8 drop",
                std::format("ip saddr {} {} drop", range_, other('i')),
                std::format("ip daddr {} {} {}", subnet_, other('i'), note_),
                std::format("ip daddr {} {} drop", range_, other('i'))};
    if (!rules_.site.device.empty())
      entry.push_back(std::format("iifname {} ip daddr != {} drop", tunnel_, subnet_));
    chain("cluster_entry", "filter hook prerouting priority -300", entry);
    chain("cluster_exit", "filter hook postrouting priority 300",
          {std::format("ip daddr {} {} drop", range_, other('o')),
           std::format("ip saddr {} {} drop", range_, other('o'))});
  }

  // The sender's node decides: all others see only that node's address. What returns from this chain still
  // passes the rules for all groups.
  void write_isolation() {
    Texts rules{
        std::format("ip daddr {} reject", model::kMetadataServiceRange),
        "ip saddr != @closed_to_nodes return", std::format("ct original ip daddr {} return", services_),
        std::format("ct original ip daddr {} return", ipv4_text(spare_resolver(rules_.site.address()))),
        "meta l4proto tcp ip saddr . ct original proto-dst @exempt_ports return"};
    if (rules_.dns_port != 0)
      rules.push_back(
          std::format("ct status dnat ip daddr {} {} th dport {} return", own_, kWithPorts, rules_.dns_port));
    rules.insert(rules.end(), {"ct status dnat goto refuse",  // a published port, also of a container engine
                               "fib daddr type local goto refuse", "ip daddr @node_addresses goto refuse",
                               node_match(rules_.site, "daddr") + " goto refuse",
                               std::format("ip daddr != {} jump refuse_guests", range_)});
    chain("from_isolated", "", rules);
  }

  void write_filters() {
    const std::string known = "ct state established,related accept";
    // Before `known`, so that it also ends the connections that earlier rules have admitted.
    const std::string isolation = "ip saddr @isolated_groups ct direction original jump from_isolated";
    chain("cluster_forward", "filter hook forward priority -5",
          {std::format("ip daddr {} tcp flags & syn == syn tcp option maxseg size set rt mtu", range_),
           // Another node has refused one of our groups.
           std::format("ip daddr {} icmp type destination-unreachable icmp code admin-prohibited ct protocol "
                       "{{ tcp, udp }} ct reply ip saddr {} update @{} "
                       "{{ ct original ip saddr . ct reply ip saddr . ct original proto-dst }}",
                       subnet_, range_, kRefusedSet),
           // The instance has ended, or its node was given up. Without a reset, a connection pool would wait
           // for TCP's timeout.
           std::format("ct direction original ct status dnat ct original ip daddr {} ip daddr != @members "
                       "meta l4proto tcp reject with tcp reset",
                       services_),
           isolation, known, "ip daddr @idle_names meta l4proto tcp reject with tcp reset",
           "ip daddr @idle_names reject",
           std::format("ip saddr @internal_groups ip daddr != {} goto refuse", range_),
           std::format("ip daddr {} goto to_group", subnet_),
           std::format("ip daddr {} iifgroup != {} drop", range_, kClusterInterfaceGroup)});
    Texts to_node{isolation, known, "icmp type echo-request accept", "ct state invalid drop"};
    if (rules_.dns_port != 0)
      to_node.push_back(std::format("ct status dnat {} th dport {} accept", kWithPorts, rules_.dns_port));
    to_node.insert(to_node.end(),
                   {"fib daddr type != local drop", "ip saddr @internal_groups goto refuse",
                    "jump never_open", std::format("{} th dport @open_ports accept", kWithPorts),
                    std::format("{} ip daddr . th dport @open_places accept", kWithPorts), "goto refuse"});
    chain("to_node", "", to_node);
    Texts input{std::format("{} ip saddr {} goto to_node", from_group_, subnet_),
                std::format("{} ip saddr != {} drop", from_group_, range_)};
    if (!rules_.site.device.empty()) input.push_back(std::format("iifname {} goto to_node", tunnel_));
    chain("cluster_input", "filter hook input priority -5", input);
    // A host firewall that was just reloaded lacks our accept rules. Drop its ICMP refusal, so that the
    // sender retries.
    const auto foreign_refusal = std::format(
        "icmp type destination-unreachable icmp code {{ port-unreachable, host-prohibited, admin-prohibited "
        "}} "
        "ct protocol tcp ct original ip saddr {0} ct reply ip saddr {0} ct mark & {1:#x} == 0 drop",
        range_, kRefusedMark);
    // The agent runs checks as root. Other users of the node may be tasks of any namespace.
    chain("cluster_output", "filter hook output priority -5",
          {foreign_refusal, known, std::format("ip saddr {} ip saddr != {} drop", subnet_, own_),
           "meta skuid 0 accept", std::format("ip daddr {} ip daddr != {} goto to_group", subnet_, own_)});
  }

  const ClusterRules& rules_;
  ClusterPart out_;
  std::string range_, services_, subnet_, own_, tunnel_;
  std::string from_group_, from_node_, note_;  // parts of rules
};

}  // namespace

std::shared_ptr<const ClusterPart> cluster_part(const ClusterRules& rules) {
  return std::make_shared<const ClusterPart>(ClusterWriter(rules).take());
}

}  // namespace core::client::firewall
