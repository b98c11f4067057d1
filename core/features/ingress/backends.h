// SPDX-License-Identifier: MPL-2.0
// The instances to which the proxies may send requests, and their addresses.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/model/view.h"

namespace core::ingress {

struct Instance {
  model::AllocPtr alloc;
  model::RegistrationPtr service;
  bool ready = false;  // it runs, and its checks pass
};

// The job's registered instances that are not being stopped, least recently changed first.
std::vector<Instance> instances_of(const model::StateView& view, const model::JobKey& job);
// True if the instance was registered by this service of the group.
bool is_instance_of(const Instance& instance, const model::TaskGroup& group, const model::Service& service);
// The instance's "IP:PORT". `port` is the port that a tag names, or 0. Unset if the job has named an address
// or a port that does not belong to the allocation: the proxy runs in the node's network, and would expose
// whatever listens there.
std::optional<std::string> address_of(const Instance& instance, std::int64_t port = 0);

// The proxies for HTTP and HTTPS.
struct Proxies {
  std::vector<NodeId> ready;
  std::size_t starting = 0;
};
Proxies proxies_of(const model::StateView& view);
// The addresses at which the proxies reach lego for an order's HTTP challenge. Empty until lego is placed.
std::vector<std::string> challenge_addresses(const model::StateView& view, const JobId& order);

}  // namespace core::ingress
