// SPDX-License-Identifier: MPL-2.0
// Rules for the `connect` block of a service, and the parts of it that are not supported.
#include <set>

#include "core/model/job/connect.h"
#include "core/model/job/service.h"
#include "core/model/job/validation.h"

namespace core::model {
namespace {

void check_mesh_network(const Service& service, const TaskGroup& group, Faults& faults) {
  const auto mode = group.networks.empty() || group.networks.front().mode.empty()
                        ? std::string("host")
                        : group.networks.front().mode;
  if (mode != NetworkMode::bridge && !mode.text().starts_with("cni/"))
    faults.add("the proxy of service " + quoted(service.name) +
               " (connect) needs the group to have a network with mode = \"bridge\", not " + quoted(mode));
}

void check_upstreams(const std::vector<Upstream>& upstreams, Faults& faults) {
  std::set<std::pair<std::string, std::int64_t>> taken;
  for (const auto& upstream : upstreams) {
    if (upstream.name.empty())
      faults.add("an upstream has no destination_name");
    else if (upstream.bind_port < 1 || upstream.bind_port > kPortMax)
      faults.add("upstream " + quoted(upstream.name) + " must have a local_bind_port between 1 and " +
                 std::to_string(kPortMax));
    else if (!taken.emplace(upstream.bind_address, upstream.bind_port).second)
      faults.add("upstream " + quoted(upstream.name) + " has the local_bind_port " +
                 std::to_string(upstream.bind_port) + " of another one");
  }
}

}  // namespace

void check_connect(const Service& service, const TaskGroup& group, const std::string& task, Faults& faults) {
  const auto connect = connect_of(service);
  if (!connect.ok()) return faults.add("connect: " + connect.error().detail);
  if (!*connect) return;
  const auto& asked = **connect;
  if (!task.empty())
    return faults.add("service " + quoted(service.name) +
                      " has a connect block, which only services of a group may have");
  if (service.provider == kNative)
    return faults.add("service " + quoted(service.name) +
                      " has a connect block, which needs provider \"consul\"");
  if (asked.gateway.given())
    return faults.add("Consul Connect gateways, one of which service " + quoted(service.name) +
                      " asks for, are not supported by this release");
  if (asked.native) {
    if (asked.sidecar)
      faults.add("service " + quoted(service.name) +
                 " speaks Consul Connect by itself (native) or has a sidecar_service, not both");
    if (service.task_name.empty() && own_tasks(group) > 1)
      faults.add("service " + quoted(service.name) +
                 " speaks Consul Connect by itself (native) and must say which task does");
    return;
  }
  if (!asked.sidecar)
    return faults.add("connect of service " + quoted(service.name) + " must have a sidecar_service");
  if (service.port_label.empty() && asked.sidecar->proxy.local_port == 0 &&
      asked.sidecar->proxy.upstreams.empty())
    faults.add("service " + quoted(service.name) + " has a proxy, but neither a port nor upstreams");
  check_mesh_network(service, group, faults);
  check_upstreams(asked.sidecar->proxy.upstreams, faults);
}

}  // namespace core::model
