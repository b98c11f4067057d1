// SPDX-License-Identifier: MPL-2.0
// A client's records, kept as its database keeps them, so that the next agent can be started from them.
#pragma once

#include "core/client/records.h"

namespace test {

inline core::client::RestoredAlloc& on_disk(core::client::Restored& disk, const core::AllocId& id) {
  for (auto& item : disk.allocs)
    if (item.alloc->id == id) return item;
  return disk.allocs.emplace_back();
}

inline void remember(core::client::Restored& disk, const core::client::Record& record) {
  using namespace core::client;
  if (const auto* alloc = std::get_if<AllocSaved>(&record))
    on_disk(disk, alloc->alloc->id).alloc = alloc->alloc;
  if (const auto* task = std::get_if<TaskSaved>(&record))
    on_disk(disk, task->task.alloc).tasks[task->task.task] = task->record;
  if (const auto* gone = std::get_if<AllocForgotten>(&record))
    std::erase_if(disk.allocs, [&](const auto& item) { return item.alloc->id == gone->alloc; });
  if (const auto* seen = std::get_if<SeenSaved>(&record)) disk.seen = *seen;
}

}  // namespace test
