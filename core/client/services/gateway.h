// SPDX-License-Identifier: MPL-2.0
// A gateway's registration in Consul: how its Envoy listens, and which services it leads to.
#pragma once

#include "core/client/services/instance.h"
#include "core/model/job/connect/gateway.h"

namespace core::client::services {

// Sets the instance's kind and proxy.
Status add_gateway(const model::Service& service, const model::Gateway& gateway, const Source& from,
                   Instance& out);

// The body of PUT /v1/config, with ${...} still in it. Empty for a mesh gateway, which has no entry.
json::Raw config_entry(const std::string& name, const model::Gateway& gateway);

}  // namespace core::client::services
