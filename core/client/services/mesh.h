// SPDX-License-Identifier: MPL-2.0
// The registration of a service's proxy in Consul's service mesh.
#pragma once

#include <string_view>

#include "core/client/services/instance.h"
#include "core/model/job/connect/connect.h"

namespace core::client::services {

// Consul registers the proxy under the service's id plus this suffix.
inline constexpr std::string_view kProxySuffix = "-sidecar-proxy";

// The member "Connect" of the service's registration; empty if the service has no proxy.
Result<json::Raw> mesh_registration(const model::Service& service, const Instance& instance,
                                    const Source& from);

struct MeshPort {
  std::string ip;
  std::int64_t outside = 0, inside = 0;  // ports on the node and in the group's network
};

// Finds a port of the group by its label or number.
Result<MeshPort> group_port(const Source& from, const std::string& label);
// Paths from the job, plus those of checks with `expose`, which are reached without the mesh.
std::vector<model::ExposedPath> exposed(const model::Service& service, const model::MeshProxy& proxy);
// Replaces ${...} in the values that are texts.
std::map<std::string, json::Raw> with_texts_replaced(std::map<std::string, json::Raw> config,
                                                     const Source& from);

}  // namespace core::client::services
