// SPDX-License-Identifier: MPL-2.0
#include "core/health/placement.h"

#include <algorithm>
#include <format>

#include "core/base/feature.h"
#include "core/base/text/join.h"
#include "core/health/feature_table.h"
#include "core/model/job/ingress.h"
#include "core/model/network/modes.h"
#include "core/model/node/node.h"

namespace core::health {
namespace {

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

}  // namespace

std::string unplaced_text(const model::StateView& view, const model::Job& job, const model::TaskGroup& group,
                          const model::AllocMetric& metric) {
  auto out = "group " + group.name + " cannot be placed: " + model::failure_text(metric);
  if (metric.nodes_evaluated == 0)
    out += std::format(" in datacenter {} and node pool {}", join(job.datacenters, " or "), job.node_pool);
  const auto filtered = [&](std::string_view part) {
    return std::ranges::any_of(metric.constraint_filtered,
                               [&](const auto& one) { return one.first.find(part) != std::string::npos; });
  };
  if (filtered("missing drivers"))
    for (const auto& task : group.tasks)
      if (const auto fault = driver_fault(view, task.driver); out.find(fault) == std::string::npos)
        out += fault;
  if (!metric.dimension_exhausted.empty())
    out += first_text(&Feature::health, &FeatureTable::explain_exhausted, view, job, group);
  const bool bridge = !group.networks.empty() && group.networks.front().mode == model::NetworkMode::bridge;
  if (filtered("plugins.cni.version.consul-cni"))
    out += "; a transparent proxy needs the plugin consul-cni";
  else if (bridge && filtered("missing network"))
    out += "; bridge networks need an agent that is root, and the Debian package nftables";
  else if (model::cluster_network_of(group) != nullptr && filtered("missing network"))
    out += first_text(&Feature::health, &FeatureTable::explain_missing_network, view);
  else if (filtered("plugins.cni.version"))
    out += "; CNI plugins are in the Debian package containernetworking-plugins";
  return out;
}

std::int64_t port_of_ingress(const model::StateView& view, const model::Job& job,
                             const std::vector<const model::TaskGroup*>& groups) {
  const auto proxy = job.ns == model::kIngressNamespace
                         ? nullptr
                         : view.job({std::string(model::kIngressNamespace), {"proxy"}});
  if (!proxy || proxy->stop) return 0;
  const auto static_ports = [](const model::TaskGroup& group) {
    return group.networks.empty() ? std::vector<model::Port>() : group.networks.front().reserved_ports;
  };
  for (const auto* group : groups)
    for (const auto& wanted : static_ports(*group))
      for (const auto& theirs : proxy->groups)
        for (const auto& held : static_ports(theirs))
          if (const auto number = model::common_port(wanted, held); number != 0) return number;
  return 0;
}

}  // namespace core::health
