// SPDX-License-Identifier: MPL-2.0
// The requests that proxies of the ingress have answered.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "core/base/fields.h"

namespace core::usage {

// The upper ends of the classes of latency, in seconds. One more class has the rest.
inline constexpr std::array kLatencyBounds{0.005, 0.025, 0.1, 0.25, 1.0, 2.5, 10.0};

struct Traffic {
  std::uint64_t requests = 0;
  std::uint64_t refused = 0;                // with a status of 4xx or 501
  std::uint64_t errors = 0;                 // with any other of 5xx
  std::uint64_t unavailable = 0;            // those of `errors` with 502 or 503
  std::uint64_t abandoned = 0;              // the visitor has left after more than a second without an answer
  std::vector<std::uint64_t> latency = {};  // requests in each class; without websockets and event streams
  std::uint64_t not_found = 0;              // those of `refused` with 404 or 410
  std::uint64_t redirected = 0;             // with a status of 3xx other than 304
  // Only the access log shows the following. A very busy proxy counts a part of them.
  std::uint64_t looped = 0;    // those of `redirected` that a visitor has followed in a circle
  std::uint64_t broken = 0;    // the body has ended before its Content-Length
  std::uint64_t blank = 0;     // a GET has got 200 and no body
  std::uint64_t unrouted = 0;  // those of `not_found` that the proxy has answered, as it lacks the route
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Requests", &Traffic::requests);
    visit("Refused", &Traffic::refused);
    visit("Errors", &Traffic::errors);
    visit("Unavailable", &Traffic::unavailable);
    visit("Abandoned", &Traffic::abandoned);
    visit("Latency", &Traffic::latency);
    visit("NotFound", &Traffic::not_found);
    visit("Redirected", &Traffic::redirected);
    visit("Looped", &Traffic::looped);
    visit("Broken", &Traffic::broken);
    visit("Blank", &Traffic::blank);
    visit("Unrouted", &Traffic::unrouted);
  }

  void add(const Traffic& other);
  void halve();
  // What these totals have gained; all of them if they have begun again.
  Traffic since(const Traffic& before) const;
  // The class within which this share of the requests was answered: "<25ms", ">10s". Empty without any.
  std::string percentile(double share) const;
};

struct RouteKey {
  std::string ns = {}, job = {}, url = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &RouteKey::ns);
    visit("JobID", &RouteKey::job);
    visit("URL", &RouteKey::url);
  }
  friend auto operator<=>(const RouteKey&, const RouteKey&) = default;
};

struct TrafficPoint {
  Timestamp time = {};  // the beginning of its step
  Traffic traffic = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Time", &TrafficPoint::time);
    visit("Traffic", &TrafficPoint::traffic);
  }
};

struct RouteUsage {
  RouteKey route = {};
  Traffic traffic = {};
  std::vector<TrafficPoint> points = {};  // oldest first
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Route", &RouteUsage::route);
    visit("Traffic", &RouteUsage::traffic);
    visit("Points", &RouteUsage::points);
  }
};
// Adds `more` to its route in `routes`, which stays ordered.
void merge_route(std::vector<RouteUsage>& routes, const RouteUsage& more);

// The logged requests for one path of a route. Its latency is only that of good answers.
struct PathSample {
  Traffic traffic = {};
  // By what went wrong: digests of the addresses of the first few visitors who met it.
  std::map<std::string, std::vector<std::uint32_t>> visitors = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Traffic", &PathSample::traffic);
    visit("Visitors", &PathSample::visitors);
  }
};

// What one proxy has seen of a route in a few seconds.
struct RouteSample {
  RouteKey route = {};
  Traffic traffic = {};
  std::map<std::string, Traffic> instances =
      {};                                        // by address; of a part of the requests, and without latency
  std::string rejection = {};                    // why the proxy has dropped the route's router
  std::map<std::string, PathSample> paths = {};  // "" has those without a name; empty without an access log
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Route", &RouteSample::route);
    visit("Traffic", &RouteSample::traffic);
    visit("Instances", &RouteSample::instances);
    visit("Rejection", &RouteSample::rejection);
    visit("Paths", &RouteSample::paths);
  }
};

}  // namespace core::usage
