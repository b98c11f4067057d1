// SPDX-License-Identifier: MPL-2.0
// Recognizes the jobs that were made of Compose files. The kernel asks for their JobProperties instead.
#pragma once

#include "core/model/job/properties.h"

namespace core::model {

inline bool is_from_compose(const Job& job) { return job.meta.contains(kProjectMeta); }
inline bool is_compose_run(const Job& job) { return job.meta.contains(kOneOffMeta); }
inline bool is_compose_project(const Job& job) { return is_from_compose(job) && !is_compose_run(job); }

}  // namespace core::model
