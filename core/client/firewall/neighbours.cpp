// SPDX-License-Identifier: MPL-2.0
#include "core/client/firewall/neighbours.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/base/text/ascii.h"

namespace core::client::firewall {
namespace {

constexpr std::string_view kFirewalldTable = "firewalld";
constexpr std::string_view kClusterComment = "nomad: cluster network, ";

struct Opening {
  std::string match, comment;
};

std::string comment_prefix(const Settings& settings) { return "nomad: bridge " + settings.bridge + ", "; }

std::vector<Opening> openings_for(const Settings& settings, const Passage& passage,
                                  const ForeignChain& chain) {
  std::vector<Opening> out;
  if (!chain.forward) {
    if (!passage.dns_address.empty() && chain.family != "ip6")
      for (const std::string protocol : {"udp", "tcp"})
        out.push_back({"ip daddr " + passage.dns_address + " " + protocol + " dport 53",
                       "nomad: DNS of tasks, " + protocol});
    return out;
  }
  if (!passage.bridge || (chain.family == "ip6" && settings.subnet.ipv6.empty())) return out;
  const auto prefix = comment_prefix(settings), to = "oifname \"" + settings.bridge + "\"";
  out = {{"iifname \"" + settings.bridge + "\"", prefix + "outgoing"},
         {to + " ct state established,related", prefix + "replies"},
         {to + " ct status dnat", prefix + "published ports"}};
  if (settings.direct_routing) out.push_back({to, prefix + "direct routing"});
  return out;
}

// The comments have what can change, so a rule with the same comment is the same rule.
std::vector<Opening> cluster_openings(const Passage& passage, const ForeignChain& chain) {
  std::vector<Opening> out;
  const auto add = [&](const std::string& match) {
    auto words = match;
    std::erase(words, '"');
    out.push_back({match, std::string(kClusterComment) + words});
  };
  if (!chain.forward && passage.tunnel_port != 0) add(std::format("udp dport {}", passage.tunnel_port));
  if (!passage.cluster || chain.family == "ip6") return out;
  add(std::format("iifgroup {}", kClusterInterfaceGroup));
  if (chain.forward)
    add(std::format("oifgroup {}", kClusterInterfaceGroup));
  else if (!passage.cluster->device.empty())
    add("iifname \"" + passage.cluster->device + "\"");
  return out;
}

// Of a rule that begins with its chain's name. A comment is no condition.
bool refuses_all(std::string_view rule) {
  constexpr std::string_view kComment = " -m comment --comment ";
  rule.remove_prefix(std::min(rule.find(' '), rule.size()));
  if (rule.starts_with(kComment)) {
    rule.remove_prefix(kComment.size());
    rule.remove_prefix(
        std::min(rule.starts_with('"') ? rule.find("\" -", 1) + 1 : rule.find(' '), rule.size()));
  }
  return rule == " -j DROP" || rule == " -j REJECT" || rule.starts_with(" -j REJECT ");
}

// The lines of `iptables -S`, and the commands that change them.
class Listing {
 public:
  explicit Listing(std::string_view text) : lines_(ascii::fields(text, "\n")) {}

  bool has(std::string_view line) const { return std::ranges::find(lines_, line) != lines_.end(); }
  bool has_chain(const std::string& chain) const { return has("-N " + chain); }
  // Each begins with the chain's name.
  std::vector<std::string> rules_of(const std::string& chain) const {
    std::vector<std::string> out;
    const auto start = "-A " + chain + " ";
    for (const auto line : lines_)
      if (line.starts_with(start)) out.emplace_back(line.substr(3));
    return out;
  }
  void command(const std::string& line) { commands_ += line + "\n"; }
  // Behind a rule that refuses every packet it would have no effect, so it moves to just before that one.
  void insert_once(const std::string& rule) {
    if (!has("-A " + rule)) return command("-I " + rule);
    const auto chain = rule.substr(0, rule.find(' '));
    const auto rules = rules_of(chain);
    const auto refusal = std::ranges::find_if(rules, refuses_all);
    if (std::find(rules.begin(), refusal, rule) != refusal) return;
    command("-D " + rule);
    command(std::format("-I {} {}{}", chain, refusal - rules.begin() + 1, rule.substr(chain.size())));
  }
  void remove(const std::string& rule) {
    if (has("-A " + rule)) command("-D " + rule);
  }
  void remove_chain(const std::string& chain) {
    if (has_chain(chain)) command("-F " + chain + "\n-X " + chain);
  }
  std::string script(std::string_view table) const {
    return commands_.empty() ? "" : std::format("*{}\n{}COMMIT\n", table, commands_);
  }

 private:
  std::vector<std::string_view> lines_;
  std::string commands_;
};

std::string jump_target(const std::string& rule) { return rule.substr(rule.rfind(' ') + 1); }

// The rules are spelled as iptables prints them.
void pass_bridge(const Settings& settings, Listing& filter) {
  const auto& bridge = settings.bridge;
  const auto chain = "NOMAD-FWD-" + bridge;
  std::vector<std::string> rules{
      std::format("{0} -j MARK --set-xmark {1:#x}/{1:#x}", chain, kAdmittedMark), chain + " -j NOMAD-ADMIN",
      std::format("{} -j MARK --set-xmark 0x0/{:#x}", chain, kAdmittedMark),
      std::format("{} -i {} -j ACCEPT", chain, bridge),
      std::format("{} -o {} {}-j ACCEPT", chain, bridge,
                  settings.direct_routing ? "" : "-m conntrack --ctstate RELATED,ESTABLISHED,DNAT ")};
  if (filter.rules_of(chain) != rules) {
    filter.command((filter.has_chain(chain) ? "-F " : "-N ") + chain);
    for (const auto& rule : rules) filter.command("-A " + rule);
  }
  filter.insert_once("FORWARD -j " + chain);
}

void pass_cluster(const ClusterSite& site, Listing& filter) {
  const std::string chain = "NOMAD-CLUSTER", devices = std::string(kClusterDevicePrefix) + "+";
  const std::vector<std::string> rules{std::format("{} -i {} -j NOMAD-ADMIN", chain, devices),
                                       std::format("{} -o {} -j NOMAD-ADMIN", chain, devices),
                                       std::format("{} -i {} -j ACCEPT", chain, devices),
                                       std::format("{} -o {} -j ACCEPT", chain, devices)};
  if (filter.rules_of(chain) != rules) {
    filter.command((filter.has_chain(chain) ? "-F " : "-N ") + chain);
    for (const auto& rule : rules) filter.command("-A " + rule);
  }
  filter.insert_once("FORWARD -j " + chain);
  filter.insert_once("INPUT -i " + devices + " -j ACCEPT");
  if (!site.device.empty()) filter.insert_once("INPUT -i " + site.device + " -j ACCEPT");
}

void remove_old_filters(const Settings& settings, const Passage& passage, Family family, Listing& filter) {
  // This rule opened every port, and would now count as the operator's permission.
  filter.remove(std::format("NOMAD-ADMIN -d {} -o {} -j ACCEPT", settings.subnet[family], settings.bridge));
  for (const auto& rule : filter.rules_of("FORWARD"))
    if (jump_target(rule) == "NOMAD-CONTAINERS") filter.remove(rule);
  filter.remove_chain("NOMAD-CONTAINERS");
  for (const auto& endpoint : passage.taken_over) {
    const auto host = endpoint.address[family] + (family == Family::ipv4 ? "/32" : "/128");
    filter.remove("CNI-FORWARD -d " + host + " -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT");
    filter.remove("CNI-FORWARD -s " + host + " -j ACCEPT");
  }
}

}  // namespace

// Only a chain's last resort is overridden: what its rules refuse by name stays refused. But firewalld
// rejects in the chains of its zones, so there our rules come first.
std::string nft_openings(const Settings& settings, const Passage& passage,
                         const std::vector<ForeignChain>& chains) {
  std::string out;
  for (const auto& chain : chains) {
    const bool firewalld = chain.table == kFirewalldTable;
    if (chain.locked || (!chain.drops && !chain.refusal)) continue;
    auto wanted = openings_for(settings, passage, chain);
    for (auto& one : cluster_openings(passage, chain)) wanted.push_back(std::move(one));
    const auto where = std::format("{} {} {}", chain.family, chain.table, chain.name);
    const auto command = firewalld       ? "insert rule " + where
                         : chain.refusal ? std::format("insert rule {} position {}", where, *chain.refusal)
                                         : "add rule " + where;
    for (const auto& one : wanted)
      if (std::ranges::find(chain.commented, one.comment, &ForeignChain::Rule::comment) ==
          chain.commented.end())
        out += std::format("{} {} accept comment \"{}\"\n", command, one.match, one.comment);
    for (const auto& rule : chain.commented)
      if (passage.bridge && rule.comment.starts_with(comment_prefix(settings)) &&
          std::ranges::find(wanted, rule.comment, &Opening::comment) == wanted.end())
        out += std::format("delete rule {} handle {}\n", where, rule.handle);
  }
  return out;
}

bool needs_firewalld_zone(const Passage& passage, const std::vector<ForeignChain>& chains) {
  return passage.bridge && std::ranges::any_of(chains, [](const ForeignChain& chain) {
           return chain.table == kFirewalldTable && chain.locked && !chain.names_bridge;
         });
}

std::optional<std::uint64_t> locked_firewalld(const std::vector<ForeignChain>& chains) {
  for (const auto& chain : chains)
    if (chain.table == kFirewalldTable && chain.locked) return chain.digest;
  return std::nullopt;
}

std::string iptables_filter_changes(const Settings& settings, const Passage& passage, Family family,
                                    std::string_view listing) {
  Listing filter(listing);
  const bool bridge = passage.bridge && !settings.subnet[family].empty();
  const bool cluster = passage.cluster && family == Family::ipv4;
  if ((bridge || cluster) && !filter.has_chain("NOMAD-ADMIN")) filter.command("-N NOMAD-ADMIN");
  if (cluster) pass_cluster(*passage.cluster, filter);
  if (passage.tunnel_port != 0)
    filter.insert_once(std::format("INPUT -p udp -m udp --dport {} -j ACCEPT", passage.tunnel_port));
  if (bridge) {
    pass_bridge(settings, filter);
    remove_old_filters(settings, passage, family, filter);
  }
  if (!passage.dns_address.empty() && family == Family::ipv4)
    for (const char* protocol : {"udp", "tcp"})
      filter.insert_once(
          std::format("INPUT -d {0}/32 -p {1} -m {1} --dport 53 -j ACCEPT", passage.dns_address, protocol));
  return filter.script("filter");
}

// The plugins name the endpoint in the comment of each rule that jumps to one of its chains.
std::string iptables_nat_changes(const Settings& settings, const Passage& passage, Family family,
                                 std::string_view listing) {
  if (passage.taken_over.empty()) return "";
  Listing nat(listing);
  nat.remove(
      std::format("POSTROUTING -s {} ! -o {} -j MASQUERADE", settings.subnet[family], settings.bridge));
  std::set<std::string> chains;
  for (const char* from : {"POSTROUTING", "CNI-HOSTPORT-DNAT"})
    for (const auto& rule : nat.rules_of(from))
      for (const auto& endpoint : passage.taken_over)
        if (rule.find(R"(name: \"nomad\" id: \")" + endpoint.id + R"(\")") != std::string::npos) {
          nat.remove(rule);
          chains.insert(jump_target(rule));
        }
  for (const auto& chain : chains) nat.remove_chain(chain);
  return nat.script("nat");
}

}  // namespace core::client::firewall
