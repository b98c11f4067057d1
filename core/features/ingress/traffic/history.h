// SPDX-License-Identifier: MPL-2.0
// The faults of one route. A fault begins when a symptom has lasted, and has met several visitors. It ends
// only when enough later requests for the same route, path or instance lack the symptom.
#pragma once

#include <set>

#include "core/features/ingress/traffic/track.h"

namespace core::ingress {

class RouteHistory {
 public:
  struct Facts {
    std::set<std::string> addresses = {};  // of the ready instances; empty: not known
    bool first_start = false;              // the route may be unavailable until its first good answer
    WallTime wall = {};
    // When the nodes of some of the job's instances were found to be down.
    std::set<WallTime> losses = {};
  };

  // `memory`: what an earlier leader has stored.
  RouteHistory(const RouteMemory& memory, Instant now);

  void note(const usage::RouteSample& sample, Instant now);
  // The requests of the sample for pages that the route has had, as errors.
  RequestTally visits_in(const usage::RouteSample& sample) const;
  void set_version(std::uint64_t version, Instant now, WallTime wall);
  // For a problem whose fault is not stored. It waits for evidence like any other.
  void adopt(Symptom symptom);
  // The instances have been replaced. The faults stay, but the earlier requests no longer count.
  void restart();
  void drop_faults();
  void judge(const Facts& facts, Instant now);

  // The worst first.
  const std::vector<RouteFault>& faults() const { return faults_; }
  // Sets the versions, the faults and the route's past. The paths cost more, and are seldom needed.
  void save(RouteMemory& out) const;
  void save_paths(RouteMemory& out) const;

 private:
  struct Path {
    TrafficTrack track = {};
    std::string name = {};  // empty for the unnamed ones, and until a stored one is requested again
    std::uint64_t weight = 0;
    bool awaits_answer = false;  // it has had no good answer since the last release
  };
  using Paths = std::vector<const Path*>;

  bool has_fault(const Path& path) const;
  Path* path_for(const std::string& name, const usage::Traffic& traffic);
  const TrafficTrack* track_of(const RouteFault& fault) const;
  TrafficTrack::Rule rule_for(const std::string& path, const std::string& instance) const;
  void slide(Instant now);
  bool has_ended(const RouteFault& fault, const Facts& facts, Instant now) const;
  void end_faults(const Facts& facts, Instant now);
  void clear_release(const Facts& facts);
  bool find_failing_instance(const RequestTally& window, WallTime wall);
  bool fails_widely(Symptom symptom, const RequestTally& window) const;
  Paths failing_paths(Symptom symptom) const;
  bool is_fault_alone(Symptom symptom, const Path& path) const;
  void find_faults(Symptom symptom, const RequestTally& window, WallTime wall);
  void open(RouteFault fault, const TrafficTrack& track, bool first_since_release, WallTime wall);

  std::string root_;
  TrafficTrack route_;
  std::map<std::string, Path> paths_;  // by a digest of the name
  std::map<std::string, TrafficTrack> instances_;
  std::vector<RouteFault> faults_;
  RouteVersions versions_;
  Instant version_seen_at_, halved_at_, looped_at_;
  bool has_news_ = false, has_served_ = false, awaits_answer_ = false, just_released_ = false;
};

}  // namespace core::ingress
