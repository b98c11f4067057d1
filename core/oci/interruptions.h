// SPDX-License-Identifier: MPL-2.0
// The step function that ends commands in containers so that each process is reaped by its own parent. An
// orphan goes to the container's first process, and PostgreSQL takes one that a signal has killed for a
// crash. What is left after two seconds is killed in any order.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/base/time.h"

namespace core::oci {

class Interruptions {
 public:
  struct Process {
    int pid = 0;
    bool has_children = false, catches_interrupt = false, leads_group = false;
  };
  // The process and its descendants, each before its children; empty if it has ended.
  using TreeOf = std::function<std::vector<Process>(int pid)>;
  enum class Signal { interrupt, kill, kill_group };
  using Signals = std::vector<std::pair<int, Signal>>;

  // `relays`: it is a runtime, which passes signals on to the command.
  void begin(int pid, bool relays, Instant now);
  [[nodiscard]] Signals step(const TreeOf& tree_of, Instant now);
  std::optional<Instant> next_deadline() const {
    return commands_.empty() ? std::nullopt : std::optional(due_);
  }

 private:
  struct Command {
    Instant began;
    std::set<int> told = {}, groups = {};
  };
  std::map<int, Command> commands_;
  Instant due_ = {};
};

}  // namespace core::oci
