// SPDX-License-Identifier: MPL-2.0
// The requests with which an instance is tried. They go to an address that the proxies would use
// (backends.h), so a job's author chooses only their path and their Host header.
#pragma once

#include <optional>
#include <set>

#include "core/features/ingress/backends.h"
#include "core/features/ingress/release/messages.h"

namespace core::ingress {

// How the proxies reach one allocation over HTTP.
struct InstanceRoutes {
  std::set<std::string> addresses = {};
  std::vector<Probe> roots = {};  // without the routes for HTTP/2, which probes do not speak
  bool in_turns = true;           // each instance of its pools gets the same share of the requests
};

// `own`: the registered services of the allocation. `group` is of the job's current version, as in the
// proxies' configuration. `all`: the job's instances, whose tags may define middlewares.
InstanceRoutes routes_of(const std::vector<Instance>& own, const model::TaskGroup& group,
                         const std::vector<Instance>& all);
// The roots, and each path at the route with the longest matching root.
std::vector<Probe> probes_of(const InstanceRoutes& routes, const std::set<std::string>& paths);

// The path that the instance gets.
std::string target_of(const Probe& probe);
// The probe for a redirect's Location. Unset if that leaves the route.
std::optional<Probe> redirected(const Probe& probe, std::string_view location);

}  // namespace core::ingress
