// SPDX-License-Identifier: MPL-2.0
// The firewall rules of a `transparent_proxy`, in the form that Consul's CNI plugin takes.
#pragma once

#include "core/model/alloc/alloc.h"
#include "core/model/node/node.h"

namespace core::client::services {

struct TrafficRedirect {
  std::string dns_ip;  // empty: DNS is not redirected to Consul
  std::int64_t dns_port = 0;
  std::string proxy_uid;
  std::int64_t inbound_port = 0, outbound_port = 0;
  std::vector<std::string> exclude_inbound_ports, exclude_outbound_ports, exclude_outbound_cidrs,
      exclude_uids;
  std::string name_space;  // path of the network namespace
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ConsulDNSIP", &TrafficRedirect::dns_ip);
    visit("ConsulDNSPort", &TrafficRedirect::dns_port);
    visit("ProxyUserID", &TrafficRedirect::proxy_uid);
    visit("ProxyInboundPort", &TrafficRedirect::inbound_port);
    visit("ProxyOutboundPort", &TrafficRedirect::outbound_port);
    visit("ExcludeInboundPorts", &TrafficRedirect::exclude_inbound_ports);
    visit("ExcludeOutboundPorts", &TrafficRedirect::exclude_outbound_ports);
    visit("ExcludeOutboundCIDRs", &TrafficRedirect::exclude_outbound_cidrs);
    visit("ExcludeUIDs", &TrafficRedirect::exclude_uids);
    visit("NetNS", &TrafficRedirect::name_space);
  }
};

// Empty if the group has no transparent proxy. The caller sets `name_space`.
std::optional<TrafficRedirect> traffic_redirect(const model::Allocation& alloc, const model::Node& node);

}  // namespace core::client::services
