// SPDX-License-Identifier: MPL-2.0
// An input for the features (FeatureTable::on_input) on the leader.
#pragma once

#include "core/model/job/job.h"

namespace core::server {

// A user has asked for a revert to this version of a job. The registration follows, and may be refused.
struct RevertNotice {
  const model::Job* job;  // valid during the call
};

}  // namespace core::server
