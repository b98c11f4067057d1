// SPDX-License-Identifier: MPL-2.0
// The part of a job that a client needs to run allocations of one group: that group only, and no members that
// change while the version exists, such as the status. Without this, a job with 500 groups would be sent
// whole with each of its 500 allocations.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "core/model/job/job.h"

namespace core::model {

// Makes the parts for many allocations, each part once.
class JobParts {
 public:
  // The job's part for this group; null if `job` is null. A job that is such a part already is returned as it
  // is.
  JobPtr of(const JobPtr& job, const std::string& group);

 private:
  const Job& frame(const JobPtr& job);

  std::map<JobPtr, Job> frames_;  // each job without its groups
  std::map<std::pair<JobPtr, std::string>, JobPtr> parts_;
};

}  // namespace core::model
