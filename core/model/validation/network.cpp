// SPDX-License-Identifier: MPL-2.0
// Rules for the networks of a group and its tasks, except for ports.
#include "core/model/job/validation.h"
#include "core/model/names/job_rules.h"

namespace core::model {
namespace {

// The CNI plugins get the arguments as one string, "K=V;K=V", so none may contain a ';'.
void check_cni_args(const NetworkResource& network, Faults& faults) {
  const auto args = cni_args_of(network);
  if (!args.ok()) return faults.add("network cni: " + args.error().detail);
  for (const auto& [key, value] : *args) {
    if (key.find(';') != std::string::npos) faults.add("invalid ';' character in CNI arg key " + quoted(key));
    if (value.find(';') != std::string::npos)
      faults.add("invalid ';' character in CNI arg value " + quoted(value));
  }
}

void check_group_network(const NetworkResource& network, Faults& faults) {
  const auto& mode = network.mode;
  const bool known =
      network.is_host() || mode.known() || (mode.text().starts_with("cni/") && mode.text().size() > 4);
  if (!known)
    faults.add("network mode " + quoted(mode) + " must be host, bridge, cluster, none or cni/<name>");
  if (mode == NetworkMode::none && !(network.reserved_ports.empty() && network.dynamic_ports.empty()))
    faults.add("a network of mode \"none\" cannot have ports: it is not reachable");
  check_cni_args(network, faults);
  if (const auto dns = dns_of(network); !dns.ok()) faults.add("network dns: " + dns.error().detail);
}

}  // namespace

void check_networks(const TaskGroup& group, Faults& faults) {
  for (const auto& network : group.networks) check_group_network(network, faults);
  check_cluster_mode(group, faults);
  if (group.networks.size() > 1)
    for (const auto& network : group.networks)
      if (!network.is_host())
        return faults.add("a group with its own network namespace can have only one network block");
}

}  // namespace core::model
