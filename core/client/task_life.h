// SPDX-License-Identifier: MPL-2.0
// The life cycle of a task, as the client reports it to the components that accompany tasks: tokens,
// templates, sockets.
//
//   StartTask (prestart) ─> started ─> exited ─┬─> stopped
//         ^────────────────────────────────────┘
//
// A task that an earlier agent started begins with `started`. One that never ran has only `stopped`.
#pragma once

#include "core/client/records.h"

namespace core::client {

struct TaskTransition {
  enum class Kind {
    started,  // it has a process
    exited,   // the process has ended; the task may be started again
    stopped   // it is dead; only a restart of the whole allocation starts it again
  };
  Kind kind = Kind::started;
  TaskId task;
  model::AllocPtr alloc;
  WallTime started_at = {};
  model::Conditions conditions = {};  // that an earlier agent has found
};

// Null if the allocation's job has no such group, or the group no such task.
const model::TaskGroup* group_of(const model::Allocation& alloc);
const model::Task* task_of(const model::Allocation& alloc, std::string_view name);

}  // namespace core::client
