// SPDX-License-Identifier: MPL-2.0
// The registration of a service's proxy in Consul's service mesh.
#pragma once

#include <string_view>

#include "core/client/services/instance.h"

namespace core::client::services {

// Consul registers the proxy under the service's id plus this suffix.
inline constexpr std::string_view kProxySuffix = "-sidecar-proxy";

// The member "Connect" of the service's registration; empty if the service has no proxy.
Result<json::Raw> mesh_registration(const model::Service& service, const Instance& instance,
                                    const Source& from);

}  // namespace core::client::services
