// SPDX-License-Identifier: MPL-2.0
// The queue of a parameterized job with max_running. A dispatched job waits as for another job (awaited.h)
// until fewer than that many are ahead of it. Nothing is stored: the order is that of the log.
#pragma once

#include "core/model/view.h"

namespace core::sched {

bool has_queue(const model::Job& job, const model::StateView& view);
bool is_queued(const model::Job& job, const model::StateView& view);
// The oldest unfinished children of the job, as many as may run.
std::vector<model::JobPtr> head_of_queue(const model::JobKey& parent, const model::StateView& view);

}  // namespace core::sched
