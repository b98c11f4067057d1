// SPDX-License-Identifier: MPL-2.0
// The dynamic configuration of Traefik, as a function of the state. A router is written only for hosts that
// its job was granted. A rule that matches any host does not apply to the hosts of other namespaces. The
// names of routers, services and middlewares are scoped to their namespace.
#pragma once

#include <cstdint>
#include <string>

#include "core/features/ingress/records.h"
#include "core/usage/traffic.h"

namespace core::ingress {

// What the proxies do with the requests for a URL.
struct Route {
  std::set<std::string> urls = {};  // a router may have several hosts
  std::vector<std::string> routers = {};
  std::map<std::string, model::AllocPtr> instances = {};  // the ready ones, by address
  std::string closed = {};                                // why it answers 503
  bool redirects = false;                                 // it only redirects, and so needs no instance
};
struct Routing {
  std::string config;  // for HTTP and HTTPS
  std::map<usage::RouteKey, Route> routes;
  // By host: the URLs that a job has, or has lost, and for which the proxies have no router.
  std::map<std::string, usage::RouteKey> unrouted = {};
};
Routing routing_of(const model::StateView& view, const Book& book);

// The route of each router, by the router's name. The first line of a proxy's routes file carries it as a
// comment, for the proxy's agent.
using RouterIndex = std::map<std::string, usage::RouteKey>;
// The key of Routing::unrouted in the index. No router has such a name.
inline std::string unrouted_key(const std::string& host) { return "host " + host; }
std::string routes_file(const Routing& routing);
Result<RouterIndex> read_router_index(std::string_view file);

// This and Routing::config are JSON that Traefik's file provider reads as YAML.
std::string tcp_proxy_config(const model::StateView& view, const Book& book, std::int64_t port);

// The paths of the variables with the certificates that the proxies serve, separated by spaces.
std::string served_certificates(const Book& book);

}  // namespace core::ingress
