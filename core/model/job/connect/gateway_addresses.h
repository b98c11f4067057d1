// SPDX-License-Identifier: MPL-2.0
// The addresses that a gateway binds if its job names none.
#pragma once

#include "core/model/job/connect/gateway.h"

namespace core::model {

inline constexpr std::int64_t kPortOfService = -1;  // as in jobs that Nomad exports

// For a gateway in a network of its own, where Envoy cannot bind the node's address, which the service has.
inline GatewayProxy with_default_addresses(const Gateway& gateway) {
  auto proxy = gateway.proxy;
  if (proxy.no_default_bind || proxy.bind_tagged_addresses || !proxy.bind_addresses.empty()) return proxy;
  proxy.no_default_bind = true;
  const GatewayAddress own{"0.0.0.0", kPortOfService};
  if (gateway.terminating) {
    proxy.bind_addresses = {{"default", own}};
  } else if (!gateway.ingress) {
    proxy.bind_addresses = {{"wan", own}, {"lan", own}};
  } else {
    for (const auto& listener : gateway.ingress->listeners)
      for (const auto& service : listener.services)
        proxy.bind_addresses[text_member(service, "Name")] = {own.address, listener.port};
  }
  return proxy;
}

}  // namespace core::model
