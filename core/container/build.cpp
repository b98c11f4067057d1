// SPDX-License-Identifier: MPL-2.0
#include "core/container/build.h"

#include "core/base/text/integer.h"
#include "core/base/text/shell_words.h"

namespace core::container {
namespace {

constexpr std::int64_t kBytesInMiB = 1 << 20;
constexpr std::int64_t kSharesMin = 2, kSharesMax = 262144;

void complete_process(Options& options, const Placement& placement) {
  auto& out = options.spec.process;
  // Early Nomad versions had the arguments in the same string.
  if (const auto line = split_shell_words(options.command); options.args.empty() && line.ok())
    out.command = *line;
  else if (!options.command.empty())
    out.command = {options.command};
  out.command.insert(out.command.end(), options.args.begin(), options.args.end());
  for (const auto& [name, value] : placement.env) out.env.push_back(name + "=" + value);
  out.user = placement.user;
}

Result<Ulimit> ulimit_of(const std::string& name, std::string_view text) {
  const auto colon = text.find(':');
  const auto soft = parse_integer<std::int64_t>(text.substr(0, colon));
  const auto hard = colon == text.npos ? soft : parse_integer<std::int64_t>(text.substr(colon + 1));
  if (soft && hard) return Ulimit{name, *soft, *hard};
  return invalid("ulimit " + core::quoted(name) + " must be \"soft\" or \"soft:hard\", not " +
                 core::quoted(text));
}

Status complete_limits(Options& options, const Placement& placement) {
  auto& out = options.spec.limits;
  const auto& resources = placement.resources;
  const auto soft = resources.memory_mb;
  const auto hard = std::max({soft, resources.memory_max_mb, options.memory_hard_limit_mb});
  if (options.memory_hard_limit_mb > 0 && options.memory_hard_limit_mb < soft)
    return invalid("the task's resources.memory exceeds its memory_hard_limit of " +
                   std::to_string(options.memory_hard_limit_mb) + " MB");
  const bool unlimited = resources.memory_max_mb < 0 || options.memory_hard_limit_mb < 0;
  if (!unlimited) out.memory = hard * kBytesInMiB;
  if (unlimited || hard > soft) out.memory_reservation = soft * kBytesInMiB;
  const auto total = placement.node_mhz, cores = std::max<std::int64_t>(placement.node_cores, 1);
  const auto shares = total > kSharesMax ? resources.cpu * kSharesMax / total : resources.cpu;
  out.cpu_shares = std::clamp(shares, kSharesMin, kSharesMax);
  if (options.cpu_hard_limit && total > 0) {
    out.cpu_period_us = options.cpu_period_us > 0 ? options.cpu_period_us : 100000;
    out.cpu_quota_us = std::max<std::int64_t>(resources.cpu * out.cpu_period_us * cores / total, 1000);
  }
  if (options.cpu_quota_us > 0 && (out.cpu_quota_us == 0 || options.cpu_quota_us < out.cpu_quota_us)) {
    out.cpu_period_us = options.cpu_period_us > 0 ? options.cpu_period_us : 100000;
    out.cpu_quota_us = options.cpu_quota_us;
  }
  out.cpuset = resources.cores > 0 || options.cpuset.empty() ? placement.cores : options.cpuset;
  for (const auto& [name, text] : options.ulimit) {
    TRY(auto ulimit, ulimit_of(name, text));
    out.ulimits.push_back(std::move(ulimit));
  }
  return ok_status();
}

Status complete_network(Options& options, const Placement& placement) {
  auto& out = options.spec.network;
  for (const auto& host : options.extra_hosts) {
    const auto end = host.find_first_of(":=");
    if (end == std::string::npos)
      return invalid("extra_hosts must have the form \"name:address\", not " + core::quoted(host));
    out.extra_hosts.push_back({host.substr(0, end), host.substr(end + 1)});
  }
  const bool in_group = out.mode.empty() && !placement.group_name_space.empty();
  if (in_group) {
    if (!out.hostname.empty() || !out.dns_servers.empty() || !out.dns_searches.empty() ||
        !out.dns_options.empty())
      options.remarks.emplace_back(
          "hostname and dns_* have no effect in a group's network: set them in its network block");
    out.kind = Network::Kind::group;
    out.name_space = placement.group_name_space;
    out.hostname = placement.group_hostname;
  }
  if (in_group || out.dns_servers.empty()) out.dns_servers = placement.group_dns.servers;
  if (in_group || out.dns_searches.empty()) out.dns_searches = placement.group_dns.searches;
  if (in_group || out.dns_options.empty()) out.dns_options = placement.group_dns.options;
  if (out.kind != Network::Kind::own) return ok_status();
  if (out.dns_servers.empty() && (out.mode.empty() || out.mode == "default" || out.mode == "bridge"))
    out.dns_servers = placement.cluster_dns;
  TRY(out.ports, published_ports(options, placement.group_networks, placement.resources.networks));
  return ok_status();
}

// Of the ports with this label, or of all.
std::vector<Port> ports_in(const Networks& networks, const std::string* label) {
  std::vector<Port> out;
  for (const auto& network : networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports)
        for (const auto protocol : {model::PortProtocol::tcp, model::PortProtocol::udp})
          if ((label == nullptr || port.label == *label) && port.carries(protocol))
            out.push_back({port.label, network.ip, port.value, port.to > 0 ? port.to : port.value,
                           port.size(), protocol == model::PortProtocol::tcp ? "tcp" : "udp"});
  return out;
}

}  // namespace

Status admit(Options& options, const Placement& placement, const Policy& policy) {
  const bool lifts_pids = options.spec.limits.pids < 0;
  const auto asked_score = options.spec.limits.oom_score_adj;
  complete_process(options, placement);
  TRY(enforce(policy, options.spec));
  if (const auto pids = options.spec.limits.pids; lifts_pids && pids > 0)
    options.remarks.push_back("pids_limit cannot lift the node's limit of " + std::to_string(pids));
  if (options.spec.limits.oom_score_adj != asked_score)
    options.remarks.emplace_back("A negative oom_score_adj needs allow_privileged on the node: using 0");
  TRY(complete_limits(options, placement));
  return complete_network(options, placement);
}

Result<std::vector<Port>> published_ports(const Options& options, const Networks& of_group,
                                          const Networks& of_task) {
  std::vector<Port> out;
  for (const auto& label : options.ports) {
    const auto found = ports_in(of_group, &label);
    if (found.empty()) return invalid("Port " + core::quoted(label) + " not found, check network block");
    out.insert(out.end(), found.begin(), found.end());
  }
  for (const auto& [label, inside] : options.port_map)
    if (ports_in(of_task, &label).empty())
      return invalid(of_group.empty() ? "port_map: the task has no port " + core::quoted(label)
                                      : "'port_map' cannot map group network ports, use 'ports' instead");
  for (auto& port : ports_in(of_task, nullptr)) {
    if (const auto mapped = options.port_map.find(port.label); mapped != options.port_map.end())
      port.inside = mapped->second;
    out.push_back(std::move(port));
  }
  return out;
}

}  // namespace core::container
