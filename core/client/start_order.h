// SPDX-License-Identifier: MPL-2.0
// Holds new allocations back until they may start. An allocation waits for:
//   - the predecessor that the servers name, which may be on another node (model/predecessors.h);
//   - allocations on this node that are ending and have its name, or a port, core or device of it;
//   - those that are ending and write to one of its volumes, or whose group has left its job;
//   - another writer of its single-writer volumes;
//   - allocations whose memory it may have been given: preempted for its job, or given up by the servers
//     while this node was away.
// Nothing is saved. After a restart of the agent, an allocation that has not begun waits for the servers'
// word.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/client/alloc_runner.h"
#include "core/client/assignments.h"

namespace core::client {

class StartOrder {
 public:
  using Runners = std::map<AllocId, AllocRunner>;
  struct Verdict {
    AllocId alloc;
    std::optional<std::string> waits;  // the reason for the wait, for users; no value: it begins now
  };

  // The allocation is held back until take_verdicts() releases it.
  void add(const AllocId& alloc);
  void erase(const AllocId& alloc) { waiting_.erase(alloc); }
  bool holds(const AllocId& alloc) const { return waiting_.contains(alloc); }
  void on_assigned(std::map<AllocId, model::Predecessor> waits);
  // What the servers hold it back for after a restore; null if they do not.
  const std::string* held_by_restore(const AllocId& alloc) const;
  // An allocation has ended, is stopped or was confirmed.
  void on_change() { due_ = true; }

  // The allocations that may begin, and those that wait for something else than before.
  std::vector<Verdict> take_verdicts(const Runners& runners, const Assignments& assignments);

 private:
  struct Wait {
    AllocId blocker;  // on this node; looked at first, so that a check need not visit all allocations
    std::string text;
  };
  struct Pass;

  std::optional<Wait> wait_of(const AllocRunner& runner, const Wait& before, Pass& pass) const;
  std::optional<Wait> wait_for(const AllocRunner& other, const AllocRunner& runner, const Pass& pass) const;

  std::map<AllocId, Wait> waiting_;
  std::map<AllocId, model::Predecessor> predecessors_;  // by the servers
  bool due_ = false;
};

}  // namespace core::client
