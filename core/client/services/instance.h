// SPDX-License-Identifier: MPL-2.0
// A service of an allocation as it is registered: with all ${...} replaced and ports and addresses resolved.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/client/network/task_address.h"
#include "core/model/alloc/alloc.h"
#include "core/model/job/service.h"

namespace core::client::services {

struct Check {
  std::string id;          // changes only if the checked service or the check's definition does
  model::ServiceCheck as;  // the check from the job
  std::string host;        // address to connect to; not for scripts
  std::uint16_t port = 0;
  model::CheckHeaders headers;
  std::optional<model::CheckRestart> restart;
  bool implied = false;  // by a route; the job does not have it
  bool once = false;     // it is not run again after it has passed
};

struct Instance {
  std::string id;  // "_nomad-task-<allocation>-<task, or group-GROUP>-<name>-<port label>"
  AllocId alloc;
  std::string task;      // empty: a service of the group
  std::string provider;  // empty: Consul if this node has one
  std::string name, address;
  std::uint16_t port = 0;
  std::vector<std::string> tags;
  std::map<std::string, std::string> meta, tagged_addresses;
  model::ServiceWeights weights;
  bool enable_tag_override = false;
  std::vector<Check> checks;
  json::Raw mesh = {};    // the proxy's registration for Consul
  std::string kind = {};  // of a gateway, in Consul's words
  json::Raw proxy = {};   // a gateway's settings
  // Set if the ingress routes to it: the checks of those routed ports to which none of `checks` connects.
  std::optional<std::vector<Check>> port_checks = {};
};

// Addresses at which a service may be reached.
struct Places {
  std::string node;                 // the node's address
  std::optional<TaskAddress> task;  // the task's own address
  std::string group;                // address in the group's network namespace
  std::string group_ipv6 = {};
  std::string advertised = {};  // stands for `node` in registrations; empty: none does
};

struct Source {                                          // references are valid only during the call
  const model::Allocation& alloc;                        // must have its job
  std::string task;                                      // empty: services of the group
  std::function<std::string(std::string_view)> replace;  // replaces ${...}
  Places places;
  bool canary = false;
};

// Errc::invalid if the service cannot be registered; the error says why.
Result<Instance> instance(const model::Service& service, const Source& from);
// Only the id. It does not depend on the service's address.
std::string instance_id(const model::Service& service, const Source& from);

}  // namespace core::client::services
