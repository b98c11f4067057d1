// SPDX-License-Identifier: MPL-2.0
#include "core/oci/interruptions.h"

namespace core::oci {

void Interruptions::begin(int pid, bool relays, Instant now) {
  commands_[pid] = {now, relays ? std::set{pid} : std::set<int>()};
  due_ = now;
}

// A shell that catches SIGINT waits for its children, and then runs no further command.
Interruptions::Signals Interruptions::step(const TreeOf& tree_of, Instant now) {
  constexpr std::chrono::milliseconds kApart(20), kGentle(300), kOrderly(2000);
  Signals out;
  for (auto at = commands_.begin(); at != commands_.end();) {
    auto& [pid, command] = *at;
    const auto tree = tree_of(pid);
    const auto age = now - command.began;
    for (const auto& one : tree) {
      if (one.leads_group) command.groups.insert(one.pid);
      if (age >= (one.has_children ? kOrderly : kGentle) &&
          (command.told.contains(one.pid) || age >= kOrderly))
        out.emplace_back(one.pid, Signal::kill);
      else if ((!one.has_children || one.catches_interrupt) && command.told.insert(one.pid).second)
        out.emplace_back(one.pid, Signal::interrupt);
    }
    if (!tree.empty() && age < kOrderly) {
      ++at;
      continue;
    }
    for (const int group : command.groups) out.emplace_back(group, Signal::kill_group);
    at = commands_.erase(at);
  }
  due_ = now + kApart;
  return out;
}

}  // namespace core::oci
