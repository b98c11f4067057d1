// SPDX-License-Identifier: MPL-2.0
// The evaluation that a change of a job asks for.
#pragma once

#include <string_view>
#include <utility>

#include "core/model/alloc/eval.h"
#include "core/model/job/job.h"

namespace core::model {

inline Evaluation new_eval(const Job& job, EvalId id, std::string_view triggered_by, WallTime now) {
  Evaluation eval;
  eval.id = std::move(id);
  eval.ns = job.ns;
  eval.priority = job.priority;
  eval.type = job.type;
  eval.triggered_by = triggered_by;
  eval.job_id = job.id;
  eval.job_modify_index = job.modify_index;
  eval.create_time = eval.modify_time = now;
  return eval;
}

}  // namespace core::model
