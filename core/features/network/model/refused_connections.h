// SPDX-License-Identifier: MPL-2.0
// The connections of a job's groups that a rule of the cluster network has refused lately. They are no fault
// of the job by themselves: anybody can try to connect to its ports.
#pragma once

#include "core/health/verdict.h"

namespace core::health {

std::vector<Lead> refused_connections(const model::StateView& view, const model::Job& job, WallTime now);

}  // namespace core::health
