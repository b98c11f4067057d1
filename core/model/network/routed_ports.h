// SPDX-License-Identifier: MPL-2.0
// The ports on which a service must listen for the ingress. Nodes check them without being asked to.
#pragma once

#include "core/model/job/job.h"

namespace core::model {

// The name of the TCP check of such a port.
inline constexpr const char* kListensCheck = "listens";

struct RoutedPorts {
  std::vector<std::string> labels;  // or numbers; they may have variables
  // They are checked only until they are open. A database takes connections without a request for errors, and
  // one closed port of several must not end the routes to the others.
  bool checked_once = false;
};
// None for a service that only redirects, defines middlewares, or gets UDP.
RoutedPorts routed_ports(const Service& service, bool canary = false);
// Whether Traefik's tags send HTTP or TCP to their service.
bool routes_by_tags(const std::vector<std::string>& tags);
// Those with routed ports, of the group and of its tasks that keep running.
std::vector<const Service*> routed_services(const TaskGroup& group, bool canary = false);

}  // namespace core::model
