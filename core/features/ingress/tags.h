// SPDX-License-Identifier: MPL-2.0
// Reads the Traefik tags of a service. A service or middleware with an invalid tag is left out entirely. A
// router with an invalid tag is closed, which means that it refuses its requests. It is left out only if its
// rule or all of its entry points are unknown.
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
  bool plain = false, secure = false;  // whether it is on the HTTP port, and on the HTTPS port
  bool passthrough = false;            // for TCP: the service terminates TLS itself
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
