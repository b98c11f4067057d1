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

// The routers, middlewares and services of one job and protocol. Jobs with the same URLs share one such set,
// and the requests. If a name is defined twice, the later definition wins.
struct Objects {
  std::string scope;
  JobId job;  // the first of these jobs
  std::map<std::string, Router> routers;
  std::set<std::string> absent;  // the routers that no instance has
  std::map<std::string, Options> middlewares;
  std::map<std::string, Pool> services, router_pools, registered;
};

// True if the middleware may reject a visitor. A middleware with invalid tags has no options, and counts as
// one that may.
bool may_guard(const Options& middleware);

// The route of `ingress` blocks. If several have the same host and path, or the same TCP port, the first with
// a guard is used, or else the first of all.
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
