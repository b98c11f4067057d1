// SPDX-License-Identifier: MPL-2.0
// A cloud's metadata service gives the credentials of a machine to whoever asks from it. A job in the cluster
// network can give up the way there.
#pragma once

#include <algorithm>

#include "core/model/job/job.h"
#include "core/model/settings/cluster_level.h"

namespace core::model {

inline constexpr const char* kMetadataServiceRange = "169.254.169.0/24";
inline constexpr const char* kNoMetadataServiceMeta = "nomad_no_metadata_service";

inline bool gives_up_metadata_service(const Job& job) { return job.meta.contains(kNoMetadataServiceMeta); }

// Earlier nodes would ignore the key.
inline Constraint heeds_metadata_key() {
  return {"${attr." + std::string(kLevelAttribute) + "}", to_string(kLevel6), ">="};
}

inline void close_metadata_service(Job& job) {
  job.meta[kNoMetadataServiceMeta] = "true";
  if (std::ranges::count(job.constraints, heeds_metadata_key()) == 0)
    job.constraints.push_back(heeds_metadata_key());
}

}  // namespace core::model
