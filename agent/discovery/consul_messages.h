// SPDX-License-Identifier: MPL-2.0
// Reads and writes the messages of a Consul agent's HTTP API, without I/O. An answer that Consul would not
// give is Errc::corrupt. A single unusable address is left out.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "agent/discovery/source.h"
#include "core/base/bytes.h"
#include "core/base/fields.h"

namespace agent::discovery {

// The members of GET /v1/agent/self that describe a node; empty if Consul does not give them.
struct ConsulSelf {
  std::string version, revision, datacenter, name, segment;
  bool server = false;
  // The service mesh: whether it is enabled, the port for proxies, and the newest Envoy that it supports.
  bool mesh = false;
  std::int64_t grpc_port = 0;
  std::string envoy = {};
  std::string dns_ip = {};  // where its DNS server listens; may be 0.0.0.0
  std::int64_t dns_port = 0;
  friend bool operator==(const ConsulSelf&, const ConsulSelf&) = default;
};
core::Result<ConsulSelf> decode_consul_self(core::ByteView body);

// GET /v1/catalog/datacenters: at least one, the nearest first.
core::Result<std::vector<std::string>> decode_consul_datacenters(core::ByteView body);

// GET /v1/catalog/service/<name>: where its instances are, in order, each once, at most
// core::limits::kDiscoveredAddressesMax.
core::Result<Addresses> decode_consul_addresses(core::ByteView body);

// A service as it is advertised, with the one check that Consul makes.
struct ConsulService {
  std::string id, name, address;
  std::uint16_t port = 0;
  std::vector<std::string> tags;
  struct Check {
    std::string id, name;
    std::string http;  // a URL, or
    std::string tcp;   // host:port
    std::string interval = "10s", timeout = "3s";
  } check;
};
// The body of PUT /v1/agent/service/register.
std::string encode_registration(const ConsulService& service);

// GET /v1/agent/services: id -> registration. `check` is empty, since Consul does not return it.
core::Result<std::map<std::string, ConsulService>> decode_registered(core::ByteView body);

}  // namespace agent::discovery
