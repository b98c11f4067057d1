// SPDX-License-Identifier: MPL-2.0
// The `gateway` block of `connect`: an Envoy task that lets traffic into Consul's service mesh (ingress), out
// of it (terminating), or between datacenters (mesh).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"

namespace core::model {

struct GatewayAddress {
  std::string address;
  std::int64_t port = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Address", &GatewayAddress::address);
    visit("Port", &GatewayAddress::port);
  }
};

struct GatewayProxy {
  std::optional<Duration> connect_timeout;
  bool bind_tagged_addresses = false, no_default_bind = false;
  std::map<std::string, GatewayAddress> bind_addresses;
  std::string dns_discovery_type;
  std::map<std::string, json::Raw> config;  // passed to Envoy through Consul
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ConnectTimeout", &GatewayProxy::connect_timeout);
    visit("EnvoyGatewayBindTaggedAddresses", &GatewayProxy::bind_tagged_addresses);
    visit("EnvoyGatewayBindAddresses", &GatewayProxy::bind_addresses);
    visit("EnvoyGatewayNoDefaultBind", &GatewayProxy::no_default_bind);
    visit("EnvoyDNSDiscoveryType", &GatewayProxy::dns_discovery_type);
    visit("Config", &GatewayProxy::config);
  }
};

// Members that only Consul interprets stay JSON.
using ConsulObject = std::map<std::string, json::Raw>;

struct IngressListener {
  std::int64_t port = 0;
  std::string protocol;
  std::vector<ConsulObject> services;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Port", &IngressListener::port);
    visit("Protocol", &IngressListener::protocol);
    visit("Services", &IngressListener::services);
  }
};

struct IngressGateway {
  json::Raw tls;
  std::vector<IngressListener> listeners;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("TLS", &IngressGateway::tls);
    visit("Listeners", &IngressGateway::listeners);
  }
};

struct TerminatingGateway {
  std::vector<ConsulObject> services;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Services", &TerminatingGateway::services);
  }
};

struct Gateway {
  GatewayProxy proxy;
  // Exactly one is given.
  std::optional<IngressGateway> ingress;
  std::optional<TerminatingGateway> terminating;
  json::Raw mesh;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Proxy", &Gateway::proxy);
    visit("Ingress", &Gateway::ingress);
    visit("Terminating", &Gateway::terminating);
    visit("Mesh", &Gateway::mesh);
  }
  std::string kind() const { return ingress ? "ingress" : terminating ? "terminating" : "mesh"; }
};

// A text member of the object; empty if it has none.
inline std::string text_member(const ConsulObject& object, const std::string& name) {
  const auto found = object.find(name);
  const auto text = from_json<std::string>(found == object.end() ? "null" : found->second.text);
  return text.ok() ? *text : "";
}

}  // namespace core::model
