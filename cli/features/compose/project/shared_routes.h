// SPDX-License-Identifier: MPL-2.0
// Tells the user before a project takes visitors from another
// (core/features/compose/decisions/shared_routes.h).
#pragma once

#include "cli/features/compose/project/questions.h"
#include "core/model/job/job.h"

namespace cli::project {

core::Status confirm_shared_routes(const Call& call, const std::optional<core::model::Job>& registered,
                                   const core::model::Job& next, Questions& questions);

}  // namespace cli::project
