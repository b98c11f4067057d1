// SPDX-License-Identifier: MPL-2.0
// What a new version of a job takes from the stored one, if its registration asks for that.
#pragma once

#include "core/model/job/job.h"

namespace core::model {

inline void preserve_counts(Job& job, const Job& stored) {
  for (auto& group : job.groups)
    if (const auto* const old = stored.group(group.name)) group.count = old->count;
}

inline void preserve_resources(Job& job, const Job& stored) {
  for (auto& group : job.groups)
    if (const auto* const old = stored.group(group.name))
      for (auto& task : group.tasks)
        for (const auto& before : old->tasks)
          if (before.name == task.name) task.resources = before.resources;
}

}  // namespace core::model
