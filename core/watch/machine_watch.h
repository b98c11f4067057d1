// SPDX-License-Identifier: MPL-2.0
// Decides from measurements when a machine's disk is nearly full or its clock is wrong, and when that is
// over. Each condition begins and ends at different thresholds, so a value near one of them causes no stream
// of reports.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/model/node/condition.h"
#include "core/watch/lasting.h"

namespace core::watch {

// The file system of a directory. One that has no fixed number of inodes reports none.
struct DiskSpace {
  std::string directory;
  std::uint64_t bytes = 0, free_bytes = 0, inodes = 0, free_inodes = 0;
  bool unwritable = false;  // it is read-only, or the kernel has shut it down
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Directory", &DiskSpace::directory);
    visit("Bytes", &DiskSpace::bytes);
    visit("FreeBytes", &DiskSpace::free_bytes);
    visit("Inodes", &DiskSpace::inodes);
    visit("FreeInodes", &DiskSpace::free_inodes);
    visit("Unwritable", &DiskSpace::unwritable);
  }
};

// How far another machine's clock is ahead of ours at least; negative if it is behind. It showed `theirs` at
// some time during a request that took `took`, and ended at `ours`. So a slow network never looks like a
// skew.
Duration clock_lead(WallTime theirs, WallTime ours, Duration took);

class MachineWatch {
 public:
  // `known`: conditions that were reported before, and go on until they are seen to have ended.
  explicit MachineWatch(model::Conditions known = {});

  // Both return true if conditions() has changed.
  bool on_disks(const std::vector<DiskSpace>& disks, Instant now);
  // `ahead`: of the servers' clock; negative if behind.
  bool on_clock(Duration ahead, Instant now);

  const model::Conditions& conditions() const { return conditions_; }

 private:
  struct Fault {
    model::ConditionKind kind;
    Lasting present, severe;
  };
  Fault restored(model::ConditionKind kind, Lasting::Holds holds, Duration severe_after) const;
  bool judge(Fault& fault, bool present, model::Condition described, Instant now);

  model::Conditions conditions_;
  Fault bytes_, inodes_, clock_;
};

// The conditions of these disks, without waiting whether they last. An agent registers with them, so that its
// restart does not end a condition.
model::Conditions disk_conditions(const std::vector<DiskSpace>& disks);

}  // namespace core::watch
