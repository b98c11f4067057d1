// SPDX-License-Identifier: MPL-2.0
// Reads the Traefik tags of a service. A service or middleware with a tag that is not accepted is left out
// whole. A router with such a tag is closed, unless its rule or all of its entry points are unknown.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/features/ingress/options.h"
#include "core/features/ingress/rule.h"

namespace core::ingress {

struct Router {
  Rule rule = {};
  bool plain = false, secure = false;  // it is on the port of HTTP, of HTTPS
  bool passthrough = false;            // of TCP: the service has its own certificate
  bool closed = false;                 // it refuses its requests
  std::int64_t priority = 0;
  std::vector<std::string> middlewares = {};
  std::string service = {};  // empty: the instances that have this router, at their registered port
};

struct Balancer {
  std::int64_t port = 0;  // 0: the registered one
  std::string scheme = "http";
  Options options = {};
};

struct TaggedObjects {  // each by its name
  std::map<std::string, Router> routers;
  std::map<std::string, Balancer> services;
  std::map<std::string, Options> middlewares;
};

struct Tagged {
  TaggedObjects http, tcp;
  std::vector<std::string> faults;
};

// Empty without "traefik.enable=true". As in Traefik, a router's default rule is Host(`<service>`), and tags
// without any router get one.
Tagged read_tags(const std::string& service, const std::vector<std::string>& tags);

}  // namespace core::ingress
