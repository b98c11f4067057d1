// SPDX-License-Identifier: MPL-2.0
// An isolated job runs code that nobody has reviewed. Its connections leave with its node's address, which
// firewalls and allow lists trust. So its groups in the cluster network reach neither the cluster's nodes nor
// a cloud's metadata service, which gives a machine's credentials to whoever asks from it.
#pragma once

#include <algorithm>

#include "core/base/text/integer.h"
#include "core/model/job/job.h"
#include "core/model/settings/cluster_level.h"

namespace core::model {

inline constexpr const char* kMetadataServiceRange = "169.254.169.0/24";
// Nodes of release 0.6 know this key too, but close only the metadata service.
inline constexpr const char* kIsolatedMeta = "nomad_no_metadata_service";
// The one TCP port of the nodes that an isolated job may still reach.
inline constexpr const char* kExemptPortMeta = "nomad_exempt_port";
// With this key too, only the metadata service is closed.
inline constexpr const char* kReachesNodesMeta = "nomad_reaches_nodes";

inline bool is_isolated(const Job& job) { return job.meta.contains(kIsolatedMeta); }
inline bool reaches_nodes(const Job& job) {
  return !is_isolated(job) || job.meta.contains(kReachesNodesMeta);
}

// 0: none.
inline std::uint16_t exempt_port(const Job& job) {
  const auto found = job.meta.find(kExemptPortMeta);
  return found == job.meta.end() ? 0 : parse_integer<std::uint16_t>(found->second).value_or(0);
}

inline Constraint node_level_constraint(FeatureLevel lowest) {
  return {"${attr." + std::string(kLevelAttribute) + "}", to_string(lowest), ">="};
}

inline Constraint heeds_metadata_key() { return node_level_constraint(kLevel6); }

// `lowest`: the job runs on no node below this level. Servers of release 0.6 look for heeds_metadata_key().
inline void isolate(Job& job, FeatureLevel lowest) {
  job.meta[kIsolatedMeta] = "true";
  for (const auto& constraint : {heeds_metadata_key(), node_level_constraint(lowest)})
    if (std::ranges::count(job.constraints, constraint) == 0) job.constraints.push_back(constraint);
}

}  // namespace core::model
