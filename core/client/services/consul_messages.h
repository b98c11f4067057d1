// SPDX-License-Identifier: MPL-2.0
// Converts services to and from the format of a Consul agent's HTTP API.
#pragma once

#include <map>
#include <string>

#include "core/client/services/instance.h"

namespace core::client::services {

// Metadata key with the id of the service's node, because several agents may use one Consul.
inline constexpr const char* kNodeKey = "nomad-node";

// The body of PUT /v1/agent/service/register.
std::string encode_instance(const Instance& instance, const NodeId& node);

struct InConsul {
  std::string name, address;
  std::int64_t port = 0;
  std::vector<std::string> tags;
  std::map<std::string, std::string> meta;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Service", &InConsul::name);
    visit("Address", &InConsul::address);
    visit("Port", &InConsul::port);
    visit("Tags", &InConsul::tags);
    visit("Meta", &InConsul::meta);
  }
};
// From GET /v1/agent/services: service id -> registration.
using AllInConsul = std::map<std::string, InConsul>;
Result<AllInConsul> decode_services(ByteView body);

// Whether the registration matches. Tags are ignored if the service allows others to change them.
bool same(const Instance& instance, const NodeId& node, const InConsul& there);

struct CheckInConsul {
  std::string service, name, status, output;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ServiceID", &CheckInConsul::service);
    visit("Name", &CheckInConsul::name);
    visit("Status", &CheckInConsul::status);
    visit("Output", &CheckInConsul::output);
  }
};
// From GET /v1/agent/checks: check id -> result.
using ChecksInConsul = std::map<std::string, CheckInConsul>;
Result<ChecksInConsul> decode_checks(ByteView body);

}  // namespace core::client::services
