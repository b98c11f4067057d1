// SPDX-License-Identifier: MPL-2.0
// The blocks, routers, middlewares and instances of a namespace, from which proxy_config.cpp writes the
// routes.
#pragma once

#include "core/features/ingress/backends.h"
#include "core/features/ingress/records.h"
#include "core/features/ingress/tags.h"

namespace core::ingress {

struct Pool {
  Balancer balancer = {};
  std::map<std::string, model::AllocPtr> addresses = {};
  void add(const Instance& instance) {
    if (const auto address = instance.ready ? address_of(instance, balancer.port) : std::nullopt)
      addresses.emplace(*address, instance.alloc);
  }
};

// The objects of one job and protocol. Jobs with the same URLs count as one, and share the requests. Of two
// definitions, the later one counts.
struct Objects {
  std::string scope;
  JobId job;  // the first
  std::map<std::string, Router> routers;
  std::set<std::string> absent;  // the routers that no instance has
  std::map<std::string, Options> middlewares;
  std::map<std::string, Pool> services, router_pools, registered;
};

// Whether a middleware may refuse a visitor. One whose tags are not accepted is empty, and may.
bool may_guard(const Options& middleware);

// Of the blocks with one host and path, or one TCP port, the first with a guard counts, or else the first.
struct BlockRoute {
  JobId job = {};
  model::Ingress block = {};
  Pool pool = {};
};

struct NamespaceRoutes {
  std::map<std::pair<std::string, std::string>, BlockRoute> blocks;  // by host and path
  std::map<std::int64_t, BlockRoute> ports;
  std::map<std::string, Objects> http, tcp;  // by scope

  void add(const model::StateView& view, const Claim& claim);
};

}  // namespace core::ingress
