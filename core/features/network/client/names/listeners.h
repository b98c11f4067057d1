// SPDX-License-Identifier: MPL-2.0
// Finds out from a group's sockets why the ingress cannot connect to it: the group listens on another port,
// or only on loopback. A group that listens nowhere yet, or whose own checks do not pass, may be starting
// slowly. It watches groups that have a network of their own, from each start of a task until their ports are
// open, and for good if no check goes on connecting to them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/containers/deadlines.h"
#include "core/client/io.h"

namespace core::client::names {

// The TCP ports of a group.
struct Listeners {
  std::set<std::int64_t> open = {}, on_loopback = {};
};

class ListenerWatch {
 public:
  static bool concerns(const model::Allocation& alloc);

  // `alloc` is null if it stops or has ended.
  void see(const AllocId& id, const model::AllocPtr& alloc, const model::TaskStates& tasks, Instant now);
  // The groups whose sockets are to be read; judge() takes each answer.
  std::vector<AllocId> take_due(Instant now) { return looks_.take_due(now); }
  std::vector<ConditionChanged> judge(const AllocId& id, const Result<Listeners>& found, Instant now);
  std::optional<Instant> next_look() const { return looks_.next(); }

 private:
  struct Watched {
    std::map<std::int64_t, std::string> ports;  // the service of each port
    std::string task;                           // that has the condition
    std::uint64_t restarts = 0;                 // of all tasks
    Instant since = {};                         // the start, or the last look that found no fault
    bool for_good = false, checks_pass = false, was_open = false;
    std::optional<std::string> reported = {};  // the detail of the condition
  };
  std::map<AllocId, Watched> watched_;
  Deadlines<AllocId> looks_;
};

}  // namespace core::client::names
