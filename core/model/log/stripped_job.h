// SPDX-License-Identifier: MPL-2.0
// A command or client agent drops the members of a job that are newer than its release. Such a job must not
// replace the stored one: it would lose `allow`, for example.
#pragma once

#include <optional>

#include "core/base/feature_level.h"
#include "core/base/result.h"

namespace core::model {

struct Job;

// The HTTP header in which our commands announce their level.
inline constexpr const char* kLevelHeader = "X-Nomad-Feature-Level";

// The command or client agent of ours that has encoded a job.
struct JobSender {
  std::optional<FeatureLevel> level = {};  // unset: not one of ours, and it may remove any member
};

// Errc::rejected names a member of `stored` that the sender does not know. The marks in the field lists
// decide that (needed_level.h).
Status check_not_stripped(const Job& stored, const Job& sent, const JobSender& sender);

}  // namespace core::model
