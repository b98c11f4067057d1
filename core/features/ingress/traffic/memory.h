// SPDX-License-Identifier: MPL-2.0
// What the next leader must know of a route. It has no address of a visitor, and no path but
// those that a problem names.
#pragma once

#include <optional>

#include "core/features/ingress/requested_routes.h"
#include "core/features/ingress/traffic/symptom.h"
#include "core/model/record.h"

namespace core::ingress {

// What is usual for a route, or for one of its paths.
struct UsualTraffic {
  usage::Traffic good = {};  // the good answers up to now, and the 404s between them
  usage::Traffic past = {};  // all requests, once no fault has followed them
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Good", &UsualTraffic::good);
    visit("Past", &UsualTraffic::past);
  }
};

// A symptom that has begun, and that has not been seen to end.
struct RouteFault {
  Symptom symptom = Symptom::errors;
  std::string path = {}, instance = {};  // a name or an address; neither: it is the whole route's
  std::uint64_t percent = 0;             // of the requests, when it began
  bool most = false;                     // most requests of the route are affected
  bool unavailable = false;              // most errors are 502 or 503
  std::string times = {};                // of slow answers, in words
  Timestamp since = {};
  std::optional<std::uint64_t> version = {};       // of the job, when it began
  std::optional<std::uint64_t> good_version = {};  // set if it began with the release of `version`
  bool adopted = false;                            // only its problem is known; such a fault is not stored
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Symptom", &RouteFault::symptom);
    visit("Path", &RouteFault::path);
    visit("Instance", &RouteFault::instance);
    visit("Percent", &RouteFault::percent);
    visit("Most", &RouteFault::most);
    visit("Unavailable", &RouteFault::unavailable);
    visit("Times", &RouteFault::times);
    visit("Since", &RouteFault::since);
    visit("Version", &RouteFault::version);
    visit("GoodVersion", &RouteFault::good_version);
  }
  friend bool operator==(const RouteFault&, const RouteFault&) = default;

  bool is_wide() const { return path.empty() && instance.empty(); }
  // A slow site still does its work, and redirects may be intended.
  bool is_critical() const { return most && symptom != Symptom::slow && symptom != Symptom::redirected; }
};

// The versions of the job that have served the route.
struct RouteVersions {
  std::optional<std::uint64_t> current = {};
  std::optional<std::uint64_t> good = {};  // the last earlier one under which the route was well
  Timestamp released = {};                 // unset if the route was unwell before `current`
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Current", &RouteVersions::current);
    visit("Good", &RouteVersions::good);
    visit("Released", &RouteVersions::released);
  }
  friend bool operator==(const RouteVersions&, const RouteVersions&) = default;
};

// The job no longer asks for the URL.
struct RouteLoss {
  Timestamp time = {};
  std::uint64_t version = 0;  // of the job
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Time", &RouteLoss::time);
    visit("Version", &RouteLoss::version);
  }
  friend bool operator==(const RouteLoss&, const RouteLoss&) = default;
};

struct RouteMemory {
  static constexpr model::RecordPlace kPlace{.prefix = "ingress/route/"};

  usage::RouteKey route = {};
  Entry entry = {};  // no host: the job has not claimed the URL, so it cannot lose it
  std::optional<RouteLoss> loss = {};
  RouteVersions versions = {};
  std::vector<RouteFault> faults = {};
  UsualTraffic usual = {};
  std::map<std::string, UsualTraffic> paths = {};  // the most visited, by a digest of their name
  Timestamp saved = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Route", &RouteMemory::route);
    visit("Entry", &RouteMemory::entry);
    visit("Loss", &RouteMemory::loss);
    visit("Versions", &RouteMemory::versions);
    visit("Faults", &RouteMemory::faults);
    visit("Usual", &RouteMemory::usual);
    visit("Paths", &RouteMemory::paths);
    visit("Saved", &RouteMemory::saved);
  }
};

inline std::string memory_name(const usage::RouteKey& route) {
  return route.ns + "/" + route.job + "/" + route.url;
}

}  // namespace core::ingress
