// SPDX-License-Identifier: MPL-2.0
// Decides which requests for a path have hurt their visitors, by what is usual for that path.
#pragma once

#include "core/features/ingress/traffic/memory.h"

namespace core::ingress {

// A past of this many requests is established.
inline constexpr std::uint64_t kEstablishedPast = 20;

// Leaves out what is usual but no good answer, such as a scanner's 404 or a long poll whose visitor leaves.
struct RequestTally {
  std::uint64_t requests = 0, served = 0, unavailable = 0;
  std::uint64_t timed = 0;     // the requests whose duration says something
  std::uint64_t unproven = 0;  // the slow and abandoned ones of paths without an established past
  std::array<std::uint64_t, kSymptoms.size()> counts = {};
  std::array<Visitors, kSymptoms.size()> visitors = {};

  void add(const RequestTally& other);
  std::uint64_t& hurt(Symptom symptom) { return counts[static_cast<std::size_t>(symptom)]; }
  std::uint64_t hurt(Symptom symptom) const { return counts[static_cast<std::size_t>(symptom)]; }
  // The requests that have not got their answer, for whichever symptom.
  std::uint64_t failed() const;
  // The requests that could have had the symptom.
  std::uint64_t at_risk(Symptom symptom) const;
  double share(Symptom symptom) const;
  bool has_several_visitors(Symptom symptom) const;
};

double ratio_of(std::uint64_t part, std::uint64_t whole);

struct PathFacts {
  bool root = false;      // the route's own path
  bool unnamed = false;   // it stands for many paths
  bool released = false;  // a release may have changed it just now
};
RequestTally tally_of(const usage::PathSample& sample, const UsualTraffic& usual, PathFacts facts);
// The index in usage::kLatencyBounds of the time within which the path answers. Unset if it has none, as
// long polls and downloads.
std::optional<std::size_t> usual_bound(const UsualTraffic& usual);

}  // namespace core::ingress
