// SPDX-License-Identifier: MPL-2.0
// Clients spell one job file in several ways. HashiCorp's command sends "", null or false for what the file
// leaves out, its servers store defaults in their place, and members that are kept as JSON differ in their
// order too. None of that is a change of the job.
#pragma once

#include "core/model/job/job.h"

namespace core::model {

// One form for all spellings of a group. Only for comparisons: jobs are stored as they were sent.
TaskGroup normal_form(TaskGroup group);

// Gives `job` the stored spelling of each member that means the same in both. So an unchanged job makes no
// new version, and the plan of a changed one shows only the change. REQUIRES: both are canonicalize()d.
void keep_spelling(Job& job, const Job& stored);

}  // namespace core::model
