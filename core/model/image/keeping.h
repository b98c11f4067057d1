// SPDX-License-Identifier: MPL-2.0
// Servers and drivers must agree on the jobs whose registry images the cluster keeps.
#pragma once

#include "core/model/job/ingress.h"
#include "core/model/job/job.h"

namespace core::model {

// A batch job that runs once needs no copy. Each node of the ingress holds its images itself.
inline bool has_kept_images(const Job& job) {
  return (!job.ends() || !job.parent_id.empty()) && job.ns != kIngressNamespace;
}

}  // namespace core::model
