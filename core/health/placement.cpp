// SPDX-License-Identifier: MPL-2.0
#include "core/health/placement.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/features/network/model/cluster_network.h"
#include "core/features/network/model/member.h"
#include "core/model/job/ingress.h"
#include "core/model/node/node.h"

namespace core::health {
namespace {

std::string cluster_network_fault(const model::StateView& view) {
  const auto network = model::ClusterNetwork::of(view);
  if (!network.enabled) return "; the cluster network is off; to switch it on: nomad network enable";
  std::string out;
  view.each_node([&](const model::NodePtr& node) {
    const bool bridges = model::has_firewall(*node);
    if (!out.empty() || node->away() || (bridges && model::in_cluster_network(*node))) return;
    out =
        "; node " + node->name + " is not in the cluster network: " +
        (model::in_cluster_network(*node) ? "it needs an agent that is root, and the Debian package nftables"
                                          : model::why_outside_network(*node, network));
  });
  return out;
}

constexpr std::pair<std::string_view, std::string_view> kDriverPackages[] = {{"docker", "docker.io, or crun"},
                                                                             {"oci", "crun"},
                                                                             {"podman", "podman"},
                                                                             {"java", "default-jre-headless"},
                                                                             {"qemu", "qemu-system"}};

// Empty if a node that takes work has the driver.
std::string driver_fault(const model::StateView& view, const std::string& driver) {
  bool any = false;
  std::string example;
  view.each_node([&](const model::NodePtr& node) {
    const auto found = node->drivers->find(driver);
    if (!node->takes_work() || found == node->drivers->end()) return;
    any = any || (found->second.detected && found->second.healthy);
    if (example.empty() && !found->second.health_description.empty())
      example = ", as on " + node->name + ": " + found->second.health_description;
  });
  if (any) return "";
  auto out = "; no node has the driver " + driver;
  for (const auto& [name, package] : kDriverPackages)
    if (name == driver) out += " (Debian package " + std::string(package) + ")";
  return out + example;
}

// Returns a port of the node that both groups reserve, or 0.
std::int64_t shared_static_port(const model::TaskGroup& a, const model::TaskGroup& b) {
  for (const auto& ours : a.networks)
    for (const auto& theirs : b.networks)
      for (const auto& one : ours.reserved_ports)
        for (const auto& other : theirs.reserved_ports)
          if (one.value <= other.last() && other.value <= one.last()) return std::max(one.value, other.value);
  return 0;
}

// The proxies run on every node, so no further node helps. Only they may name a job of another namespace.
std::string ingress_collision(const model::StateView& view, const model::Job& job,
                              const model::TaskGroup& group) {
  const bool is_proxy = job.ns == model::kIngressNamespace;
  std::string out;
  const auto look_at = [&](const model::JobPtr& other) {
    if (!other || other->stop || other->status == model::JobStatus::dead ||
        (other->ns == model::kIngressNamespace) == is_proxy)
      return;
    for (const auto& theirs : other->groups)
      if (const auto port = shared_static_port(group, theirs); port != 0 && out.empty())
        out = is_proxy
                  ? fmt::format("; job {} in namespace {} has port {}", other->id.text, other->ns, port)
                  : fmt::format(
                        "; the ingress has port {} on its nodes: give the service an ingress block instead",
                        port);
  };
  if (is_proxy) {
    view.each_job(look_at);
    return out;
  }
  const std::string ns(model::kIngressNamespace);
  look_at(view.job({ns, {"proxy"}}));
  for (const auto& network : group.networks)
    for (const auto& port : network.reserved_ports)
      look_at(view.job({ns, {fmt::format("tcp-{}", port.value)}}));
  return out;
}

}  // namespace

std::string unplaced_text(const model::StateView& view, const model::Job& job, const model::TaskGroup& group,
                          const model::AllocMetric& metric) {
  auto out = "group " + group.name + " cannot be placed: " + model::failure_text(metric);
  if (metric.nodes_evaluated == 0)
    out +=
        fmt::format(" in datacenter {} and node pool {}", fmt::join(job.datacenters, " or "), job.node_pool);
  const auto filtered = [&](std::string_view part) {
    return std::ranges::any_of(metric.constraint_filtered,
                               [&](const auto& one) { return one.first.find(part) != std::string::npos; });
  };
  if (filtered("missing drivers"))
    for (const auto& task : group.tasks)
      if (const auto fault = driver_fault(view, task.driver); out.find(fault) == std::string::npos)
        out += fault;
  if (!metric.dimension_exhausted.empty()) out += ingress_collision(view, job, group);
  const bool bridge = !group.networks.empty() && group.networks.front().mode == model::NetworkMode::bridge;
  if (filtered("plugins.cni.version.consul-cni"))
    out += "; a transparent proxy needs the plugin consul-cni";
  else if (bridge && filtered("missing network"))
    out += "; bridge networks need an agent that is root, and the Debian package nftables";
  else if (model::cluster_network_of(group) != nullptr && filtered("missing network"))
    out += cluster_network_fault(view);
  else if (filtered("plugins.cni.version"))
    out += "; CNI plugins are in the Debian package containernetworking-plugins";
  return out;
}

}  // namespace core::health
