// SPDX-License-Identifier: MPL-2.0
// The states of an allocation's tasks in one block of memory, which copies share. A server holds them for
// every allocation and seldom reads them; those of a task that has just started take 90 bytes instead of 600.
// The bytes never leave the process, so their form may change freely.
#pragma once

#include "core/base/containers/shared_bytes.h"
#include "core/model/alloc/task_state.h"

namespace core::model {

class PackedStates {
 public:
  PackedStates() = default;
  PackedStates(const TaskStates& states);

  TaskStates unpack() const;
  // All tasks run, were never restarted, pass their checks, have current templates and no conditions.
  // Unpacks nothing.
  bool untroubled() const { return !empty() && bytes_.view().front() != 0; }
  bool empty() const { return bytes_.empty(); }
  // Equal states have the same bytes.
  friend bool operator==(const PackedStates&, const PackedStates&) = default;

 private:
  SharedBytes bytes_;
};

// As TaskStates.
void encode(json::Writer& w, const PackedStates& v);
Status decode(json::Value v, PackedStates& out);

}  // namespace core::model
